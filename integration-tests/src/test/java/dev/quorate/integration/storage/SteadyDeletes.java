package dev.quorate.integration.storage;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.load.SteadyRate;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.WriteOptions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Writes new keys at a fixed rate, and deletes each as soon as it is written. */
final class SteadyDeletes implements AutoCloseable {
    private static final String VALUE = "v".repeat(100);

    private final QuorateClient client;
    private final Bucket<String> bucket;
    private final SteadyRate operations;
    private final AtomicLong deleted = new AtomicLong();

    SteadyDeletes(Cluster cluster, int perSecond, int mostInFlight) {
        // With five attempts, a stall of a second would fail all that are in flight.
        client = cluster.patientBuilder().requestTimeout(Trial.TIMEOUT).build();
        bucket = client.bucket("default", Codec.utf8());
        operations = new SteadyRate(second -> perSecond, mostInFlight, this::writeAndDelete);
        operations.start();
    }

    private CompletableFuture<?> writeAndDelete(long number) {
        byte[] key = ("key-" + number).getBytes(StandardCharsets.UTF_8);
        return bucket.putAsync(key, VALUE)
                .thenCompose(written -> bucket.deleteAsync(key, written, WriteOptions.DEFAULT))
                .thenRun(deleted::incrementAndGet);
    }

    long deleted() {
        return deleted.get();
    }

    /** Each of these keys may have kept its value. */
    int failed() {
        return operations.failures().size();
    }

    void judge() {
        operations.judge("the steady deletes");
    }

    @Override
    public String toString() {
        List<Throwable> failures = operations.failures();
        return "%,d deleted, %d failed%s"
                .formatted(
                        deleted(),
                        failures.size(),
                        failures.isEmpty() ? "" : " (" + failures.get(failures.size() - 1) + ")");
    }

    @Override
    public void close() {
        try (client) {
            // A key that was written must also be deleted.
            operations.stop();
        }
    }
}
