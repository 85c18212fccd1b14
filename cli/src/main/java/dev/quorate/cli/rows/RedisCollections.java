package dev.quorate.cli.rows;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.Batches;
import dev.quorate.redis.protocol.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Reads hashes, sorted sets and lists from Redis, each as one value in the format of the gateway. One of them may have gigabytes, and no command gives its size
 * in that format. So the number of its elements and its memory decide whether it is fetched at all, and the cluster's exact limit is checked later, as for
 * every row.
 */
final class RedisCollections {
    /** Redis needs up to about a hundred bytes for each element besides its content. */
    private static final int MOST_MEMORY_BYTES = 16 * RedisSource.LARGEST_VALUE_BYTES;

    private final RedisConnection redis;
    private final Row.Origin origin;
    private final RowSink sink;
    private final BiConsumer<ByteString, String> reject;

    record TypedKey(ByteString key, RedisCollectionType type) {}

    private record Asked<K, A>(K about, A answer) {}

    private record Answers(Supplier<RedisCollectionType.@Nullable Content> content, Response<Long> ttlMillis) {}

    private record Fetched(ByteString key, RedisCollectionType.Content content, long ttlMillis) {
        byte[][] fields() {
            return content.fields().stream().map(Bytes::array).toArray(byte[][]::new);
        }
    }

    /** @param reject gets a key and why it is not imported */
    RedisCollections(RedisConnection redis, Row.Origin origin, RowSink sink, BiConsumer<ByteString, String> reject) {
        this.redis = redis;
        this.origin = origin;
        this.sink = sink;
        this.reject = reject;
    }

    void read(List<TypedKey> keys) throws InterruptedException {
        for (List<Asked<TypedKey, Integer>> batch : Batches.of(measured(withFewElements(keys)), Asked::answer)) {
            List<Fetched> all = fetch(batch.stream().map(Asked::about).toList());
            pass(all, sink.clock().instant());
        }
    }

    private List<TypedKey> withFewElements(List<TypedKey> keys) {
        List<TypedKey> few = new ArrayList<>();
        for (var asked : ask(
                keys,
                (pipeline, typed) -> typed.type().count(pipeline, typed.key().toByteArray()))) {
            long count = orElse(asked.answer(), 0L);
            RedisCollectionType type = asked.about().type();
            if (count > RedisSource.LARGEST_VALUE_BYTES / type.elementBytes) {
                rejectAsTooLarge(asked.about(), "has " + count + " " + type.elements);
            } else {
                few.add(asked.about());
            }
        }
        return few;
    }

    /** A key whose memory the server does not tell counts as large, so it is fetched alone. */
    private List<Asked<TypedKey, Integer>> measured(List<TypedKey> keys) {
        List<Asked<TypedKey, Integer>> sizes = new ArrayList<>();
        for (var asked :
                ask(keys, (pipeline, typed) -> pipeline.memoryUsage(typed.key().toByteArray(), 0))) {
            long bytes = orElse(asked.answer(), (long) MOST_MEMORY_BYTES);
            if (bytes > MOST_MEMORY_BYTES) {
                rejectAsTooLarge(asked.about(), "takes " + bytes + " bytes in Redis");
            } else {
                sizes.add(new Asked<>(asked.about(), (int) bytes));
            }
        }
        return sizes;
    }

    private List<Fetched> fetch(List<TypedKey> keys) {
        BiFunction<Pipeline, TypedKey, Answers> question = (pipeline, typed) -> new Answers(
                typed.type().fetch(pipeline, typed.key().toByteArray()),
                pipeline.pttl(typed.key().toByteArray()));
        List<Fetched> all = new ArrayList<>();
        for (var asked : ask(keys, question)) {
            try {
                RedisCollectionType.Content content = asked.answer().content().get();
                long ttlMillis = asked.answer().ttlMillis().get();
                // Otherwise the key has ended since the scan.
                if (content != null && ttlMillis >= RedisSource.NO_TTL) {
                    all.add(new Fetched(asked.about().key(), content, ttlMillis));
                }
            } catch (JedisDataException refused) {
                reject.accept(asked.about().key(), String.valueOf(refused.getMessage()));
            }
        }
        return all;
    }

    private void pass(List<Fetched> all, Instant now) throws InterruptedException {
        List<ByteString> unfit = withExpiringFields(all);
        for (Fetched fetched : all) {
            if (unfit.contains(fetched.key())) {
                reject.accept(
                        fetched.key(), "a field of the hash has a TTL of its own, and only whole keys can expire here");
            } else {
                sink.accept(Row.of(
                        origin,
                        fetched.key(),
                        ByteString.copyFrom(fetched.content().stored().array()),
                        RedisSource.expiry(now, fetched.ttlMillis())));
            }
        }
    }

    /** Single fields can expire from Redis 7.4 and Valkey 9 on. Earlier servers refuse the question. */
    private List<ByteString> withExpiringFields(List<Fetched> all) {
        List<Fetched> hashes = all.stream()
                .filter(fetched -> !fetched.content().fields().isEmpty())
                .toList();
        return ask(hashes, (pipeline, hash) -> pipeline.hpttl(hash.key().toByteArray(), hash.fields())).stream()
                .filter(asked ->
                        orElse(asked.answer(), List.<Long>of()).stream().anyMatch(ttlMillis -> ttlMillis >= 0))
                .map(asked -> asked.about().key())
                .toList();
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

    private void rejectAsTooLarge(TypedKey typed, String fact) {
        reject.accept(
                typed.key(),
                "the " + typed.type().noun + " " + fact + ", and no node accepts a value of more than "
                        + RedisSource.LARGEST_VALUE_BYTES + " bytes");
    }
}
