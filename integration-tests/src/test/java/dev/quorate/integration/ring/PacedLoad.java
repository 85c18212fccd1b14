package dev.quorate.integration.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Sibling;
import dev.quorate.testing.Patience;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleUnaryOperator;

/** Half reads and half writes at a rate that may change with time, however fast the answers come, as long as a thread is free. */
final class PacedLoad implements AutoCloseable {
    private static final int THREADS = 32;
    private static final int KEYS_PER_READ = 500;

    private final QuorateClient client;
    private final Bucket<String> bucket;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final Queue<String> written = new ConcurrentLinkedQueue<>();
    private final List<QuorateException> failures = new CopyOnWriteArrayList<>();
    private final DoubleUnaryOperator rate;
    private final boolean hasHotKey;
    private final long beganNanos = System.nanoTime();

    private long nextNanos = beganNanos;
    private long operations;

    /**
     * @param rate operations a second, by the seconds since the start
     * @param hasHotKey whether all reads are of one key
     */
    PacedLoad(String seeds, String bucketName, DoubleUnaryOperator rate, boolean hasHotKey) {
        this.client = QuorateClient.builder()
                .seeds(seeds)
                .requestTimeout(Trial.TIMEOUT)
                .build();
        this.bucket = client.bucket(bucketName, Codec.utf8());
        this.rate = rate;
        this.hasHotKey = hasHotKey;
        for (int i = 0; i < THREADS; i++) {
            threads.execute(this::work);
        }
    }

    private record Turn(long number, long dueNanos) {}

    private synchronized Turn nextTurn() {
        nextNanos += (long) (1e9 / rate.applyAsDouble((nextNanos - beganNanos) / 1e9));
        return new Turn(operations++, nextNanos);
    }

    private void work() {
        while (!threads.isShutdown()) {
            Turn turn = nextTurn();
            LockSupport.parkNanos(turn.dueNanos() - System.nanoTime());
            String key = "k" + turn.number() / 2;
            try {
                if (turn.number() % 2 == 0) {
                    bucket.put(key, key);
                    written.add(key);
                } else {
                    bucket.get(hasHotKey ? "k0" : "k" + turn.number() / 4);
                }
            } catch (QuorateException failure) {
                failures.add(failure);
            }
        }
    }

    /** Ends the load, and checks that only a busy machine has failed operations, and that every write is there. */
    void judge() throws InterruptedException {
        threads.shutdown();
        assertThat(threads.awaitTermination(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        List<String> keys = List.copyOf(written);
        System.out.println(keys.size() + " writes, " + failures.size() + " failed operations");
        for (int from = 0; from < keys.size(); from += KEYS_PER_READ) {
            List<String> some = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_READ));
            assertThat(bucket.multiGet(some, ReadOptions.DEFAULT))
                    .hasSameSizeAs(some)
                    .allSatisfy((key, found) -> assertThat(found.orElseThrow().siblings())
                            .extracting(Sibling::value)
                            .containsOnly(key));
        }
        assertThat(failures).allMatch(Starvation::explains);
    }

    @Override
    public void close() {
        threads.shutdown();
        client.close();
    }
}
