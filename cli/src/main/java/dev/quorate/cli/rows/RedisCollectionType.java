package dev.quorate.cli.rows;

import dev.quorate.redis.commands.ScoredMember;
import dev.quorate.redis.commands.ValueFormat;
import dev.quorate.redis.protocol.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.Response;
import redis.clients.jedis.resps.Tuple;

/** The types of Redis that the gateway stores as one value, with the commands that read them. */
enum RedisCollectionType {
    HASH("hash", "fields", 8),
    SORTED_SET("sorted set", "members", 12),
    LIST("list", "elements", 4);

    /**
     * @param stored in the format of the gateway
     * @param fields the names of a hash's fields, which may expire one by one
     */
    record Content(Bytes stored, List<Bytes> fields) {}

    final String noun;
    final String elements;

    /** What the gateway's format takes for each element besides its content. */
    final int elementBytes;

    RedisCollectionType(String noun, String elements, int elementBytes) {
        this.noun = noun;
        this.elements = elements;
        this.elementBytes = elementBytes;
    }

    /** @param type as {@code TYPE} answers it */
    static @Nullable RedisCollectionType named(String type) {
        return switch (type) {
            case "hash" -> HASH;
            case "zset" -> SORTED_SET;
            case "list" -> LIST;
            default -> null;
        };
    }

    Response<Long> count(Pipeline pipeline, byte[] key) {
        return switch (this) {
            case HASH -> pipeline.hlen(key);
            case SORTED_SET -> pipeline.zcard(key);
            case LIST -> pipeline.llen(key);
        };
    }

    /** Once the pipeline has ended, the supplier gives the content; or null if the key has ended since the scan. */
    Supplier<@Nullable Content> fetch(Pipeline pipeline, byte[] key) {
        return switch (this) {
            case HASH -> {
                // Jedis's own HGETALL would lose the order of the fields.
                Response<Object> namesAndValues = pipeline.sendCommand(Protocol.Command.HGETALL, key);
                yield () -> hash((List<?>) namesAndValues.get());
            }
            case SORTED_SET -> {
                Response<List<Tuple>> members = pipeline.zrangeWithScores(key, 0, -1);
                yield () -> sortedSet(members.get());
            }
            case LIST -> {
                Response<List<byte[]>> all = pipeline.lrange(key, 0, -1);
                yield () -> list(all.get());
            }
        };
    }

    private static @Nullable Content hash(List<?> namesAndValues) {
        Map<Bytes, Bytes> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            fields.put(Bytes.wrap((byte[]) namesAndValues.get(i)), Bytes.wrap((byte[]) namesAndValues.get(i + 1)));
        }
        return fields.isEmpty() ? null : new Content(ValueFormat.ofHash(fields), List.copyOf(fields.keySet()));
    }

    private static @Nullable Content sortedSet(List<Tuple> tuples) {
        List<ScoredMember> members = tuples.stream()
                .map(tuple -> new ScoredMember(tuple.getScore(), Bytes.wrap(tuple.getBinaryElement())))
                .sorted()
                .toList();
        return members.isEmpty() ? null : new Content(ValueFormat.ofSortedSet(members), List.of());
    }

    private static @Nullable Content list(List<byte[]> all) {
        return all.isEmpty()
                ? null
                : new Content(ValueFormat.ofList(all.stream().map(Bytes::wrap).toList()), List.of());
    }
}
