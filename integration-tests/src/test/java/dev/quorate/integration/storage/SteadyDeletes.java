package dev.quorate.integration.storage;

import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.WriteOptions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Writes new keys at a fixed rate, and deletes each as soon as it is written. It sends in bursts, which cost the least processor time. */
final class SteadyDeletes implements AutoCloseable {
    private static final int BURSTS_PER_SECOND = 5;
    private static final String VALUE = "v".repeat(100);

    private final QuorateClient client;
    private final Bucket<String> bucket;
    private final int mostInFlight;
    private final Semaphore room;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong deleted = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final Queue<Throwable> unexplained = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Throwable lastFailure;
    private long nextKey;

    SteadyDeletes(Cluster cluster, int perSecond, int mostInFlight) {
        this.mostInFlight = mostInFlight;
        room = new Semaphore(mostInFlight);
        client = QuorateClient.builder()
                .seeds(cluster.seeds())
                .requestTimeout(Trial.TIMEOUT)
                .build();
        bucket = client.bucket("default", Codec.utf8());
        var unused = timer.scheduleAtFixedRate(
                () -> burst(perSecond / BURSTS_PER_SECOND), 0, 1000 / BURSTS_PER_SECOND, TimeUnit.MILLISECONDS);
    }

    private void burst(int keys) {
        for (int i = 0; i < keys; i++) {
            byte[] key = ("key-" + nextKey++).getBytes(StandardCharsets.UTF_8);
            room.acquireUninterruptibly();
            var unused = bucket.putAsync(key, VALUE)
                    .thenCompose(written -> bucket.deleteAsync(key, written, WriteOptions.DEFAULT))
                    .whenComplete((answer, failure) -> {
                        if (failure == null) {
                            deleted.incrementAndGet();
                        } else {
                            failed.incrementAndGet();
                            if (!Starvation.explains(
                                    failure instanceof CompletionException ? failure.getCause() : failure)) {
                                unexplained.add(failure);
                            }
                            lastFailure = failure;
                        }
                        room.release();
                    });
        }
    }

    long deleted() {
        return deleted.get();
    }

    /** The failures that a busy machine does not explain. */
    List<Throwable> unexplainedFailures() {
        return List.copyOf(unexplained);
    }

    @Override
    public String toString() {
        return "%,d deleted, %d failed%s"
                .formatted(deleted(), failed.get(), lastFailure == null ? "" : " (" + lastFailure + ")");
    }

    @Override
    public void close() {
        timer.shutdownNow();
        try (client) {
            // A key that was written must also be deleted.
            await().until(() -> timer.isTerminated() && room.availablePermits() == mostInFlight);
        }
    }
}
