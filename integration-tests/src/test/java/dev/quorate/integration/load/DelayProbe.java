package dev.quorate.integration.load;

import static org.awaitility.Awaitility.await;

import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A sequential client with the default timeout, which measures how long a key stays unavailable. Each step reads and writes a new key, and repeats that until
 * both succeed. The {@link Budget} bounds the time of a step, and not its attempts. The clients of {@link Load} cannot show a slow failover, since they wait ten seconds.
 */
final class DelayProbe implements AutoCloseable {
    /** A fault that hits a fifth of all keys misses so many once in 7,000 times. */
    private static final int STEPS_TO_BE_SERVED = 40;

    /** Before a step is repeated, and between two steps while no service is demanded. */
    private static final long PAUSE_MILLIS = 100;

    /** Keeps the keys of probes apart that use one cluster. */
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private final String seeds;
    private final Budget budget;
    private final Thread thread = new Thread(this::run, "delay-probe");
    private volatile UnaryOperator<QuorateClient.Builder> credentials;
    private volatile int steps;
    private volatile int demandedSteps;
    private volatile boolean stopped;
    private volatile @Nullable Throwable defect;

    private DelayProbe(String seeds, UnaryOperator<QuorateClient.Builder> credentials, Budget budget) {
        this.seeds = seeds;
        this.credentials = credentials;
        this.budget = budget;
    }

    static DelayProbe start(String seeds, UnaryOperator<QuorateClient.Builder> credentials, Budget budget) {
        DelayProbe probe = new DelayProbe(seeds, credentials, budget);
        probe.thread.start();
        return probe;
    }

    /** Waits for steps that begin after this call. Fails as soon as a budget is exceeded. */
    void awaitService() {
        demandedSteps = steps + 1 + STEPS_TO_BE_SERVED;
        await("the client with the default timeout is served")
                .until(() -> steps >= demandedSteps || !thread.isAlive() || budget.isExceeded());
        check();
    }

    /** Returns when the former connections are closed. */
    void reconnect(UnaryOperator<QuorateClient.Builder> with) {
        credentials = with::apply;
        awaitService();
    }

    /** Waits until the last step has succeeded, so that no write follows. */
    void stop() {
        stopped = true;
        await("the last step of the client with the default timeout")
                .until(() -> !thread.isAlive() || budget.isExceeded());
        check();
    }

    private void check() {
        budget.check();
        if (defect != null) {
            throw new AssertionError("the client with the default timeout ended with " + defect, defect);
        }
    }

    private void run() {
        try {
            while (!stopped) {
                probeWith(credentials);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error ended) {
            defect = ended;
        }
    }

    private void probeWith(UnaryOperator<QuorateClient.Builder> inUse) throws InterruptedException {
        try (QuorateClient client =
                inUse.apply(QuorateClient.builder().seeds(seeds)).build()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            for (int done = steps; !stopped && inUse == credentials; steps = ++done) {
                step(bucket, "probe" + NUMBERS.incrementAndGet());
                if (done >= demandedSteps) {
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        }
    }

    private void step(Bucket<String> bucket, String key) throws InterruptedException {
        long beganNanos = System.nanoTime();
        QuorateException lastFailure = null;
        while (true) {
            QuorateException failure = failureOfAttempt(bucket, key);
            lastFailure = failure == null ? lastFailure : failure;
            List<String> owners = bucket.owners(key);
            budget.waited(
                    Duration.ofNanos(System.nanoTime() - beganNanos),
                    "the key %s, whose first owner is %s, after %s"
                            .formatted(key, owners.isEmpty() ? "unknown" : owners.get(0), lastFailure));
            if (failure == null) {
                return;
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    /** {@link Load} checks the values that reads return, and the reasons of failures. */
    private static @Nullable QuorateException failureOfAttempt(Bucket<String> bucket, String key) {
        try {
            // The context of the read replaces what a failed attempt has written, so a long outage adds no siblings.
            bucket.put(key, bucket.get(key).with(key));
            return null;
        } catch (QuorateException failure) {
            return failure;
        }
    }

    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
        await("the end of the client with the default timeout").until(() -> !thread.isAlive());
    }
}
