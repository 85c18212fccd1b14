package dev.quorate.benchmarks.load;

import dev.quorate.benchmarks.load.Work.Step;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Operations begin at a given rate whether or not earlier ones were answered, as with independent users. Response time counts from the intended
 * start, so a stall also counts for the operations that were due during it.
 */
public final class OpenLoop implements Load {
    /** Above this, the system is overloaded, and more waiting operations would only fill the memory of the generator. */
    private static final String TOO_MANY_WAITING = "NOT_STARTED_TOO_MANY_WAITING";

    private static final int MOST_IN_FLIGHT = 20_000;
    private static final long LAST_ANSWERS_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    /** While operations are dropped, the pacer wakes this seldom. Else it would take processor time from the nodes for nothing. */
    private static final long DROPPING_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Target target;
    private final Work work;
    private final DoubleUnaryOperator rateAtSecond;
    private final int mostInFlight;
    private final Recording recording = new Recording();
    private final Thread pacer = new Thread(this::pace, "bench-pacer");
    private long shortestWaitNanos;
    private volatile boolean stopping;

    public OpenLoop(Target target, Work work, double operationsPerSecond) {
        this(target, work, operationsPerSecond, MOST_IN_FLIGHT);
    }

    /** @param mostInFlight operations that would begin above it are counted as {@link #TOO_MANY_WAITING} and left out */
    public OpenLoop(Target target, Work work, double operationsPerSecond, int mostInFlight) {
        this(target, work, second -> operationsPerSecond, mostInFlight);
    }

    /** @param rateAtSecond operations per second, by the time since the start */
    public OpenLoop(Target target, Work work, DoubleUnaryOperator rateAtSecond, int mostInFlight) {
        this.target = target;
        this.work = work;
        this.mostInFlight = mostInFlight;
        this.rateAtSecond = rateAtSecond;
        pacer.setDaemon(true);
    }

    /** The reason under which a {@link Recording} counts operations that were dropped because too many were in flight. */
    public static String droppedReason() {
        return TOO_MANY_WAITING;
    }

    public static int usualMostInFlight() {
        return MOST_IN_FLIGHT;
    }

    /** Starts what is due once in a millisecond, which is late, but leaves the cores to the nodes. Call before the start. */
    public OpenLoop inBatches() {
        shortestWaitNanos = TimeUnit.MILLISECONDS.toNanos(1);
        return this;
    }

    @Override
    public void start() {
        pacer.start();
    }

    @Override
    public Recording recording() {
        return recording;
    }

    private void pace() {
        long beginNanos = System.nanoTime();
        for (double second = 0; !stopping; second += 1 / rateAtSecond.applyAsDouble(second)) {
            long intendedNanos = beginNanos + (long) (second * NANOS_PER_SECOND);
            long waitNanos = intendedNanos - System.nanoTime();
            while (waitNanos > 0 && !stopping) {
                LockSupport.parkNanos(
                        Math.max(waitNanos, recording.inFlight() >= mostInFlight ? DROPPING_NANOS : shortestWaitNanos));
                waitNanos = intendedNanos - System.nanoTime();
            }
            if (waitNanos > 0) {
                // Stopped before the operation was due. Its response time could be negative.
                return;
            }
            if (recording.inFlight() >= mostInFlight) {
                recording.notStarted(TOO_MANY_WAITING);
                continue;
            }
            @Nullable Step step = work.next();
            if (step == null) {
                return;
            }
            long startNanos = System.nanoTime();
            recording.start();
            target.start(step.operation(), BenchKey.of(step.key()), failure -> {
                if (failure == null) {
                    recording.success(intendedNanos, startNanos, System.nanoTime());
                } else {
                    recording.failure(failure);
                }
            });
        }
    }

    @Override
    public void stop() throws InterruptedException {
        stopping = true;
        LockSupport.unpark(pacer);
        awaitEnd();
    }

    /** Waits until no work is left, and then for the last answers. */
    public void awaitEnd() throws InterruptedException {
        pacer.join();
        long giveUpAtNanos = System.nanoTime() + LAST_ANSWERS_NANOS;
        while (recording.inFlight() > 0 && System.nanoTime() < giveUpAtNanos) {
            Thread.sleep(10);
        }
    }
}
