package dev.quorate.benchmarks.load;

import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QueryOptions;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Transport;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Nodes, through the Java SDK, where a get reads the newest {@link KeyGroups#NEWEST} values of the key's group. It does so with a query, or as an
 * application without queries would: it reads a set of the group's keys, and then gets the highest ones together. Fewer values count as the failure
 * MISSING.
 */
public final class NewestTarget implements Target {
    private static final Codec<byte[]> UNCOPIED = Codec.of(value -> value, bytes -> bytes);
    private static final QueryOptions NEWEST =
            QueryOptions.DEFAULT.withReverse(true).withLimit(KeyGroups.NEWEST);

    private final QuorateClient client;
    private final Bucket<byte[]> values;
    private final @Nullable Bucket<byte[]> sets;
    private final KeyGroups groups;
    private final byte[] value;

    /** @param setBucket has a set of keys for each group; null for queries */
    public NewestTarget(
            ClientAccess nodes,
            Duration timeout,
            String bucket,
            @Nullable String setBucket,
            KeyGroups groups,
            byte[] value) {
        this.client = nodes.sdk()
                .requestTimeout(PipelineTarget.bounded(timeout))
                .transport(Transport.PIPELINE)
                .maxInFlight(PipelineTarget.mostInFlight())
                .build();
        this.values = client.bucket(bucket, UNCOPIED);
        this.sets = setBucket == null ? null : client.bucket(setBucket, UNCOPIED);
        this.groups = groups;
        this.value = value;
    }

    @Override
    public void start(Operation operation, byte[] key, Completion completion) {
        CompletableFuture<Boolean> complete = switch (operation) {
            case GET -> newest(groups.prefix(key)).thenApply(found -> found == KeyGroups.NEWEST);
            case PUT -> put(key).thenApply(written -> true);
            case DELETE -> throw new IllegalArgumentException("the keys of these groups are never deleted");
        };
        var unused = complete.whenComplete((whole, failure) ->
                completion.completed(failure != null ? PipelineTarget.reason(failure) : whole ? null : "MISSING"));
    }

    private CompletableFuture<?> put(byte[] numbered) {
        byte[] key = groups.key(numbered);
        CompletableFuture<?> put = values.putAsync(key, value, WriteOptions.DEFAULT);
        return sets == null
                ? put
                : CompletableFuture.allOf(
                        put,
                        sets.updateSetAsync(groups.prefix(numbered), List.of(key), List.of(), WriteOptions.DEFAULT));
    }

    /** Returns how many values it has read. */
    private CompletableFuture<Integer> newest(byte[] prefix) {
        return sets == null
                ? values.queryAsync(prefix, NEWEST).thenApply(List::size)
                : sets.itemsAsync(prefix, ReadOptions.DEFAULT).thenCompose(this::getHighest);
    }

    private CompletableFuture<Integer> getHighest(List<byte[]> keys) {
        List<CompletableFuture<Versioned<byte[]>>> gets = keys.stream()
                .sorted((one, other) -> Arrays.compareUnsigned(other, one))
                .limit(KeyGroups.NEWEST)
                .map(key -> values.getAsync(key, ReadOptions.DEFAULT))
                .toList();
        return CompletableFuture.allOf(gets.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> (int)
                        gets.stream().filter(get -> get.join().isPresent()).count());
    }

    @Override
    public void close() {
        client.close();
    }
}
