package dev.quorate.cli.rows;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.Batches;
import dev.quorate.redis.commands.ValueFormat;
import dev.quorate.redis.protocol.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Reads hashes from Redis, each as one value in the format of the gateway. A hash may have gigabytes, and no command gives its size in that format. So the
 * number of its fields and its memory decide whether it is fetched at all, and the cluster's exact limit is checked later, as for every row.
 */
final class RedisHashes {
    /** Each field takes at least the eight bytes of its two lengths. */
    private static final int MOST_FIELDS = RedisSource.LARGEST_VALUE_BYTES / 8;
    /** Redis needs up to about a hundred bytes for each field besides its content. */
    private static final int MOST_MEMORY_BYTES = 16 * RedisSource.LARGEST_VALUE_BYTES;

    private final RedisConnection redis;
    private final Row.Origin origin;
    private final RowSink sink;
    private final BiConsumer<ByteString, String> reject;

    private record Asked<K, A>(K about, A answer) {}

    private record Content(Response<Object> namesAndValues, Response<Long> ttlMillis) {}

    private record Hash(ByteString key, Map<Bytes, Bytes> fields, long ttlMillis) {
        byte[][] names() {
            return fields.keySet().stream().map(Bytes::array).toArray(byte[][]::new);
        }
    }

    /** @param reject gets a key and why it is not imported */
    RedisHashes(RedisConnection redis, Row.Origin origin, RowSink sink, BiConsumer<ByteString, String> reject) {
        this.redis = redis;
        this.origin = origin;
        this.sink = sink;
        this.reject = reject;
    }

    void read(List<ByteString> keys) throws InterruptedException {
        for (List<Asked<ByteString, Integer>> batch : Batches.of(measured(withFewFields(keys)), Asked::answer)) {
            List<Hash> hashes = fetch(batch.stream().map(Asked::about).toList());
            pass(hashes, sink.clock().instant());
        }
    }

    private List<ByteString> withFewFields(List<ByteString> keys) {
        List<ByteString> few = new ArrayList<>();
        for (var asked : ask(keys, (pipeline, key) -> pipeline.hlen(key.toByteArray()))) {
            long fields = orElse(asked.answer(), 0L);
            if (fields > MOST_FIELDS) {
                reject.accept(asked.about(), tooLarge("has " + fields + " fields"));
            } else {
                few.add(asked.about());
            }
        }
        return few;
    }

    /** A hash whose memory the server does not tell counts as large, so it is fetched alone. */
    private List<Asked<ByteString, Integer>> measured(List<ByteString> keys) {
        List<Asked<ByteString, Integer>> sizes = new ArrayList<>();
        for (var asked : ask(keys, (pipeline, key) -> pipeline.memoryUsage(key.toByteArray(), 0))) {
            long bytes = orElse(asked.answer(), (long) MOST_MEMORY_BYTES);
            if (bytes > MOST_MEMORY_BYTES) {
                reject.accept(asked.about(), tooLarge("takes " + bytes + " bytes in Redis"));
            } else {
                sizes.add(new Asked<>(asked.about(), (int) bytes));
            }
        }
        return sizes;
    }

    private List<Hash> fetch(List<ByteString> keys) {
        // Jedis's own HGETALL would lose the order of the fields.
        BiFunction<Pipeline, ByteString, Content> question = (pipeline, key) -> new Content(
                pipeline.sendCommand(Protocol.Command.HGETALL, key.toByteArray()), pipeline.pttl(key.toByteArray()));
        List<Hash> hashes = new ArrayList<>();
        for (var asked : ask(keys, question)) {
            try {
                Map<Bytes, Bytes> fields =
                        fields((List<?>) asked.answer().namesAndValues().get());
                long ttlMillis = asked.answer().ttlMillis().get();
                // Otherwise the key has ended since the scan.
                if (!fields.isEmpty() && ttlMillis >= RedisSource.NO_TTL) {
                    hashes.add(new Hash(asked.about(), fields, ttlMillis));
                }
            } catch (JedisDataException refused) {
                reject.accept(asked.about(), String.valueOf(refused.getMessage()));
            }
        }
        return hashes;
    }

    private static Map<Bytes, Bytes> fields(List<?> namesAndValues) {
        Map<Bytes, Bytes> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            fields.put(Bytes.wrap((byte[]) namesAndValues.get(i)), Bytes.wrap((byte[]) namesAndValues.get(i + 1)));
        }
        return fields;
    }

    /** Single fields can expire from Redis 7.4 and Valkey 9 on. Earlier servers refuse the question. */
    private void pass(List<Hash> hashes, Instant fetched) throws InterruptedException {
        for (var asked :
                ask(hashes, (pipeline, hash) -> pipeline.hpttl(hash.key().toByteArray(), hash.names()))) {
            Hash hash = asked.about();
            if (orElse(asked.answer(), List.<Long>of()).stream().anyMatch(ttlMillis -> ttlMillis >= 0)) {
                reject.accept(
                        hash.key(), "a field of the hash has a TTL of its own, and only whole keys can expire here");
            } else {
                sink.accept(Row.of(
                        origin,
                        hash.key(),
                        ByteString.copyFrom(ValueFormat.ofHash(hash.fields()).array()),
                        RedisSource.expiry(fetched, hash.ttlMillis())));
            }
        }
    }

    /** Asks about all in one round trip. */
    private <K, A> List<Asked<K, A>> ask(List<K> all, BiFunction<Pipeline, K, A> question) {
        if (all.isEmpty()) {
            return List.of();
        }
        return redis.read(open -> {
            try (Pipeline pipeline = open.pipelined()) {
                return all.stream()
                        .map(about -> new Asked<>(about, question.apply(pipeline, about)))
                        .toList();
            }
        });
    }

    private static <T> T orElse(Response<T> answer, T ifRefusedOrAbsent) {
        try {
            return Objects.requireNonNullElse(answer.get(), ifRefusedOrAbsent);
        } catch (JedisDataException refused) {
            return ifRefusedOrAbsent;
        }
    }

    private static String tooLarge(String fact) {
        return "the hash " + fact + ", and no node accepts a value of more than " + RedisSource.LARGEST_VALUE_BYTES
                + " bytes";
    }
}
