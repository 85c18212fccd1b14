package dev.quorate.sdk;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.sdk.transport.ClientLoop;
import dev.quorate.sdk.transport.ClientTime;
import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.awaitility.core.ConditionFactory;

/**
 * A time that stands still until a test moves it, so that no timeout of a client passes by accident. The network stays real, and takes no time on this clock.
 * A test therefore awaits what is on its way before it moves the clock.
 */
final class ManualTime implements ClientTime {
    private static final Duration UPKEEP = Duration.ofNanos(Cluster.UPKEEP_NANOS);
    private static final long BETWEEN_LOOKS_NANOS = MILLISECONDS.toNanos(10);

    private static final Executor BETWEEN_POLLS = CompletableFuture.delayedExecutor(200, MICROSECONDS, Runnable::run);

    /** @param loop null if any thread may run it */
    private record Timer(long dueNanos, long number, ClientLoop loop, Runnable task) {}

    private final Queue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::number));
    private final Collection<Long> limitsOfWaits = new ConcurrentLinkedQueue<>();
    private final Collection<BooleanSupplier> holds = new ConcurrentLinkedQueue<>();
    private long timersSet;

    /** Pauses have exactly their length, unless a test sets this. */
    volatile double random;

    private volatile Duration suspended = Duration.ZERO;

    /** Not 0, which the client takes for never. */
    private volatile long nowNanos = Duration.ofDays(1).toNanos();

    /** The condition is asked on a client's loop before each timer, and must become false by itself. */
    void standStillWhile(BooleanSupplier condition) {
        holds.add(condition);
    }

    /** Returns when the loops have run the tasks that they had, and then each timer at its time. */
    void advance(Duration duration) {
        advanceUntil(() -> false, duration);
    }

    /** As {@link #advance}, but stops at the timer that makes the condition true. The condition must not depend on the network, and runs on a client's loop. */
    void advanceUntil(BooleanSupplier condition, Duration atMost) {
        for (ClientLoop loop : loops()) {
            CompletableFuture<Void> reached = new CompletableFuture<>();
            onLoopUnlessClosed(loop, () -> reached.complete(null));
            join(reached);
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        runTimers(condition, nowNanos + atMost.toNanos(), ended);
        join(ended);
    }

    /** Moves the clock, and fails unless the condition becomes true in the last millisecond. */
    void assertHappensAfter(Duration duration, BooleanSupplier condition) {
        advance(duration.minusMillis(1));
        assertThat(condition.getAsBoolean())
                .as("it has happened before %s", duration)
                .isFalse();
        advance(Duration.ofMillis(1));
        assertThat(condition.getAsBoolean())
                .as("it has happened after %s", duration)
                .isTrue();
    }

    /** Moves the clock by one upkeep of the clients between polls, for what they do sooner or later. */
    ConditionFactory passes() {
        return passesBy(UPKEEP);
    }

    /** The polls become rarer, so that even the slowest machine gets to connect or answer between two steps. */
    ConditionFactory passesBy(Duration step) {
        return await().pollInSameThread().pollInterval((polls, before) -> {
            advance(step);
            return Duration.ofMillis(1 + (long) polls * polls / 200);
        });
    }

    /** Moves the clock and runs no timer, as while a client's loop is blocked. */
    void stall(Duration duration) {
        moveTo(nowNanos + duration.toNanos());
    }

    /** Moves only the wall clock, as while the machine sleeps. */
    synchronized void suspend(Duration duration) {
        suspended = suspended.plus(duration);
    }

    /** Returns once a thread is blocked in a client, and will give up after exactly this time. */
    void awaitWaitOf(Duration left) {
        await("a wait of " + left).until(() -> limitsOfWaits.contains(nowNanos + left.toNanos()));
    }

    CompletableFuture<Void> after(Duration delay) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        scheduleOffLoop(() -> due.complete(null), delay.toNanos());
        return due;
    }

    /** Moves the clock to the next timer, unless that is due after the limit, and lets it run. */
    void runNextTimer(long limitNanos) {
        Timer next = takeTimer(limitNanos);
        if (next == null) {
            return;
        }
        if (next.loop == null || next.loop.isCurrentThread()) {
            next.task.run();
        } else {
            try {
                next.loop.execute(next.task);
            } catch (RejectedExecutionException closed) {
                // Timers end with their client.
            }
        }
    }

    // The steps follow each other in the loop's queue, so what one timer has queued runs before the clock moves again.
    private void runTimers(BooleanSupplier stop, long limitNanos, CompletableFuture<Void> ended) {
        Timer next = nextTimer(limitNanos);
        if (stop.getAsBoolean()) {
            ended.complete(null);
        } else if (next == null) {
            moveTo(limitNanos);
            ended.complete(null);
        } else {
            onLoopUnlessClosed(next.loop, () -> {
                try {
                    if (holds.stream().anyMatch(BooleanSupplier::getAsBoolean)) {
                        // By way of another thread, so that the loop reads its sockets meanwhile.
                        BETWEEN_POLLS.execute(
                                () -> onLoopUnlessClosed(next.loop, () -> runTimers(stop, limitNanos, ended)));
                        return;
                    }
                    runNextTimer(limitNanos);
                    onLoopUnlessClosed(next.loop, () -> runTimers(stop, limitNanos, ended));
                } catch (RuntimeException | Error thrown) {
                    ended.completeExceptionally(thrown);
                }
            });
        }
    }

    private static void onLoopUnlessClosed(ClientLoop loop, Runnable step) {
        try {
            if (loop != null) {
                loop.execute(step);
                return;
            }
        } catch (RejectedExecutionException closed) {
            // This thread goes on in its place.
        }
        step.run();
    }

    private static void join(CompletableFuture<Void> step) {
        step.orTimeout(Patience.LIMIT.toMillis(), MILLISECONDS).join();
    }

    private synchronized List<ClientLoop> loops() {
        return timers.stream()
                .map(Timer::loop)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private synchronized Timer nextTimer(long limitNanos) {
        return timers.isEmpty() || timers.peek().dueNanos > limitNanos ? null : timers.peek();
    }

    private synchronized Timer takeTimer(long limitNanos) {
        Timer next = nextTimer(limitNanos);
        if (next != null) {
            moveTo(timers.remove().dueNanos);
        }
        return next;
    }

    private synchronized void moveTo(long nanos) {
        nowNanos = Math.max(nowNanos, nanos);
    }

    private synchronized void setTimer(ClientLoop loop, Runnable task, long delayNanos) {
        timers.add(new Timer(nowNanos + delayNanos, timersSet++, loop, task));
    }

    @Override
    public long nanos() {
        return nowNanos;
    }

    @Override
    public double random() {
        return random;
    }

    @Override
    public long wallMillis() {
        return nowNanos / 1_000_000 + suspended.toMillis();
    }

    @Override
    public void schedule(ClientLoop loop, Runnable task, long delayNanos) {
        if (!loop.isCurrentThread()) {
            loop.execute(() -> {}); // throws if the loop is closed
        }
        setTimer(loop, task, delayNanos);
    }

    @Override
    public void scheduleOffLoop(Runnable task, long delayNanos) {
        setTimer(null, task, delayNanos);
    }

    @Override
    public <E extends Exception> boolean waitUntil(long limitNanos, TimedWait<E> wait) throws InterruptedException, E {
        limitsOfWaits.add(limitNanos);
        try {
            while (nowNanos < limitNanos) {
                if (wait.endsWithin(BETWEEN_LOOKS_NANOS)) {
                    return true;
                }
            }
            return wait.endsWithin(0);
        } finally {
            limitsOfWaits.remove(limitNanos);
        }
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        if (nanos > 0) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            advance(Duration.ofNanos(nanos));
        }
    }
}
