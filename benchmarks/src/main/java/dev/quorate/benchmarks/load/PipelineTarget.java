package dev.quorate.benchmarks.load;

import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Transaction;
import dev.quorate.sdk.Transport;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Nodes, through the Java SDK as applications use it: requests go to owners, in a pipeline, and writes carry the context of the last one. */
public final class PipelineTarget implements Target {
    /** Below this, the client refuses nothing itself, so that every refusal comes from a node. */
    private static final int MOST_IN_FLIGHT = 1 << 16;

    /** Values never change here. With a copy of each, the generator would spend an overload collecting garbage. */
    private static final Codec<byte[]> UNCOPIED = Codec.of(value -> value, bytes -> bytes);

    private final QuorateClient client;
    private final Bucket<byte[]> bucket;
    private final UnaryOperator<byte[]> values;
    private final boolean missingIsFailure;
    private final ReadOptions reads;
    private final WriteOptions writes;
    private WriteCall writeCall = WriteCall.put;
    // Empty if an add takes the value of its key.
    private List<byte[]> items = List.of();
    private final AtomicInteger adds = new AtomicInteger();

    public static int mostInFlight() {
        return MOST_IN_FLIGHT;
    }

    /** For the default bucket, with its R and W. */
    public static PipelineTarget plain(ClientAccess nodes, Duration timeout, byte[] value, boolean missingIsFailure) {
        return plain(nodes, timeout, "default", value, missingIsFailure);
    }

    public static PipelineTarget plain(
            ClientAccess nodes, Duration timeout, String bucket, byte[] value, boolean missingIsFailure) {
        return new PipelineTarget(
                nodes.sdk(),
                timeout,
                bucket,
                key -> value,
                missingIsFailure,
                ReadOptions.DEFAULT,
                WriteOptions.DEFAULT);
    }

    /** @param values the value for a key; called for every put, so it has to be fast */
    public PipelineTarget(
            QuorateClient.Builder cluster,
            Duration timeout,
            String bucketName,
            UnaryOperator<byte[]> values,
            boolean missingIsFailure,
            ReadOptions reads,
            WriteOptions writes) {
        client = cluster.requestTimeout(bounded(timeout))
                .transport(Transport.PIPELINE)
                .maxInFlight(MOST_IN_FLIGHT)
                .maxInFlightBytes(Integer.MAX_VALUE)
                .build();
        bucket = client.bucket(bucketName, UNCOPIED);
        this.values = values;
        this.missingIsFailure = missingIsFailure;
        this.reads = reads;
        this.writes = writes;
    }

    private PipelineTarget(PipelineTarget original, Bucket<byte[]> bucket, ReadOptions reads) {
        this.client = original.client;
        this.bucket = bucket;
        this.values = original.values;
        this.missingIsFailure = original.missingIsFailure;
        this.reads = reads;
        this.writes = original.writes;
        this.writeCall = original.writeCall;
    }

    /** The same client with other reads. A second one would send contexts that the writes of the first have outdated. Closing either closes both. */
    public PipelineTarget reading(ReadOptions other) {
        return new PipelineTarget(this, bucket, other);
    }

    /** The same client for another bucket. Closing either closes both. */
    public PipelineTarget in(String bucketName) {
        return new PipelineTarget(this, client.bucket(bucketName, UNCOPIED), reads);
    }

    /** For the calls that are no {@link Operation}. */
    public Bucket<byte[]> bucket() {
        return bucket;
    }

    /** kvctl takes longer timeouts than the SDK does. */
    public static Duration bounded(Duration timeout) {
        return timeout.compareTo(QuorateClient.LONGEST_TIMEOUT) > 0 ? QuorateClient.LONGEST_TIMEOUT : timeout;
    }

    /** Call it before the first operation. */
    public PipelineTarget writing(WriteCall call) {
        writeCall = call;
        return this;
    }

    /** Adds take so many different items in turn. Call it before the first operation. */
    public PipelineTarget addingInTurn(int count) {
        items = IntStream.range(0, count)
                .mapToObj(item -> ("item " + item).getBytes(StandardCharsets.UTF_8))
                .toList();
        return this;
    }

    @Override
    public void start(Operation operation, byte[] key, Completion completion) {
        CompletableFuture<?> answer = switch (operation) {
            case GET -> bucket.getAsync(key, reads);
            case PUT -> write(key);
            case DELETE -> bucket.deleteAsync(key, writes);
        };
        boolean mustBePresent = missingIsFailure && operation == Operation.GET;
        CompletableFuture<Void> counted = answer.handle((found, failure) -> {
            completion.completed(failure == null ? problem(found, mustBePresent) : reason(failure));
            return null;
        });
        if (counted.isCompletedExceptionally()) {
            throw new IllegalStateException("counting an answer failed");
        }
    }

    /** Puts these keys in one transaction. */
    public void putAll(List<byte[]> keys, Completion completion) {
        Transaction transaction = client.transaction();
        keys.forEach(key -> transaction.put(bucket.item(key), values.apply(key)));
        var unused = transaction
                .commitAsync()
                .whenComplete((results, failure) -> completion.completed(failure == null ? null : reason(failure)));
    }

    private CompletableFuture<?> write(byte[] key) {
        return switch (writeCall) {
            case put -> bucket.putAsync(key, values.apply(key), writes);
            case increment -> bucket.incrementAsync(key, 1, writes);
            case add -> bucket.updateSetAsync(key, List.of(nextItem(key)), List.of(), writes);
        };
    }

    private byte[] nextItem(byte[] key) {
        return items.isEmpty() ? values.apply(key) : items.get(Math.floorMod(adds.getAndIncrement(), items.size()));
    }

    private static @Nullable String problem(Object answer, boolean mustBePresent) {
        return mustBePresent && answer instanceof Versioned<?> found && !found.isPresent() ? "MISSING" : null;
    }

    public static String reason(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        if (failure instanceof QuorateException known) {
            return known.reason().name();
        }
        return cause instanceof QuorateException known
                ? known.reason().name()
                : failure.getClass().getSimpleName();
    }

    @Override
    public long retries() {
        return client.counters().retries();
    }

    @Override
    public void close() {
        client.close();
    }
}
