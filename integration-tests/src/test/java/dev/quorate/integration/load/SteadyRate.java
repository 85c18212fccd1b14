package dev.quorate.integration.load;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleUnaryOperator;
import java.util.function.LongFunction;

/** Begins numbered operations at a rate. The open loop of the benchmarks drops those for which it has no room; here they wait, so a slow machine only delays them. */
public final class SteadyRate {
    private final int mostInFlight;
    private final Semaphore room;
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private CompletableFuture<Void> pacing = CompletableFuture.completedFuture(null);
    private volatile boolean stopping;

    public SteadyRate(int mostInFlight) {
        this.mostInFlight = mostInFlight;
        room = new Semaphore(mostInFlight);
    }

    /**
     * @param rate operations a second, by the seconds since the start
     * @param shortestPause operations that become due within it begin together, which costs less processor time
     * @param operation is called on one thread
     */
    public void start(DoubleUnaryOperator rate, Duration shortestPause, LongFunction<CompletableFuture<?>> operation) {
        pacing = CompletableFuture.runAsync(
                () -> pace(rate, shortestPause, operation), task -> new Thread(task, "steady-rate").start());
    }

    private void pace(DoubleUnaryOperator rate, Duration shortestPause, LongFunction<CompletableFuture<?>> operation) {
        long beganNanos = System.nanoTime();
        double dueSecond = 0;
        for (long number = 0; !stopping; number++) {
            room.acquireUninterruptibly();
            var unused = operation.apply(number).whenComplete((answer, failure) -> {
                if (failure != null) {
                    failures.add(failure instanceof CompletionException ? failure.getCause() : failure);
                }
                room.release();
            });
            dueSecond += 1 / rate.applyAsDouble(dueSecond);
            long earlyNanos = beganNanos + (long) (dueSecond * 1e9) - System.nanoTime();
            if (earlyNanos > 0) {
                LockSupport.parkNanos(Math.max(earlyNanos, shortestPause.toNanos()));
            }
        }
    }

    /** In the order in which they occurred. */
    public List<Throwable> failures() {
        return List.copyOf(failures);
    }

    /** Waits for the last answers. Fails if an operation could not even begin. */
    public void stop() {
        stopping = true;
        await("the end of the load").until(pacing::isDone);
        pacing.join();
        await("the last answers").until(() -> room.availablePermits() == mostInFlight);
    }
}
