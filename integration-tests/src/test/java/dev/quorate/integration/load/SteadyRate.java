package dev.quorate.integration.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Work;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleUnaryOperator;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs a test's own operations in the {@link OpenLoop} of the benchmarks. It keeps their exceptions, to judge them. An operation
 * without room waits and is not dropped, so a slow machine only delays it.
 */
public final class SteadyRate {
    /** Each operation chooses its own call and key. */
    private static final Work.Step ANY = new Work.Step(Target.Operation.PUT, 0);

    private final int mostInFlight;
    private final Semaphore room;
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final LongAdder ended = new LongAdder();
    private final OpenLoop loop;
    private volatile @Nullable Throwable defect;

    /**
     * @param rate operations a second, by the seconds since the start
     * @param operation is called on one thread, with the numbers from 0 on
     */
    public SteadyRate(DoubleUnaryOperator rate, int mostInFlight, LongFunction<CompletableFuture<?>> operation) {
        this.mostInFlight = mostInFlight;
        room = new Semaphore(mostInFlight);
        loop = new OpenLoop(new Numbered(operation), this::awaitRoom, rate, Integer.MAX_VALUE).inBatches();
    }

    public void start() {
        loop.start();
    }

    private Work.@Nullable Step awaitRoom() {
        if (defect != null) {
            return null;
        }
        room.acquireUninterruptibly();
        return ANY;
    }

    /** The latencies since the last call. */
    public Recording.Interval take() {
        return loop.recording().take();
    }

    /** In the order in which they occurred. */
    public List<Throwable> failures() {
        return List.copyOf(failures);
    }

    /** Only {@link Starvation} may have failed operations so far, and no more than their {@link Budget} allows. */
    public void judge(String what) {
        assertThat(failures()).as("failures of %s", what).allMatch(Starvation::explains);
        Budget.judgeShare(what, failures.size(), ended.sum());
    }

    /** Waits for the last answers. Fails if an operation could not even begin. */
    public void stop() {
        try {
            loop.stop();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
        await("the last answers").until(() -> room.availablePermits() == mostInFlight);
        if (defect != null) {
            throw new AssertionError("an operation could not begin", defect);
        }
    }

    private final class Numbered implements Target {
        private final LongFunction<CompletableFuture<?>> operation;
        private long next;

        Numbered(LongFunction<CompletableFuture<?>> operation) {
            this.operation = operation;
        }

        @Override
        public void start(Target.Operation ignored, byte[] key, Completion completion) {
            try {
                var unused = operation.apply(next++).whenComplete((answer, failure) -> ended(failure, completion));
            } catch (RuntimeException | AssertionError thrown) {
                defect = thrown;
                ended(thrown, completion);
            }
        }

        private void ended(@Nullable Throwable failure, Completion completion) {
            if (failure != null) {
                failures.add(failure instanceof CompletionException ? failure.getCause() : failure);
            }
            ended.increment();
            completion.completed(failure == null ? null : "FAILED");
            room.release();
        }

        @Override
        public void close() {}
    }
}
