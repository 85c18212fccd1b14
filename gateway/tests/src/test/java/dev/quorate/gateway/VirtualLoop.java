package dev.quorate.gateway;

import dev.quorate.gateway.steps.Loop;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/** A loop on virtual time, which runs in the test's thread. */
public final class VirtualLoop implements Loop {
    private static final long START_MILLIS = 1_800_000_000_000L;

    private record Task(long dueNanos, long number, Runnable action) {}

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::number));
    private long nowNanos;
    private long count;

    @Override
    public void execute(Runnable task) {
        after(0, task);
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        tasks.add(new Task(nowNanos + delayNanos, count++, task));
    }

    @Override
    public long nanos() {
        return nowNanos;
    }

    @Override
    public long wallMillis() {
        return START_MILLIS + nowNanos / 1_000_000;
    }

    public void runFor(Duration duration) {
        long endNanos = nowNanos + duration.toNanos();
        while (!tasks.isEmpty() && tasks.peek().dueNanos() <= endNanos) {
            Task task = tasks.remove();
            nowNanos = Math.max(nowNanos, task.dueNanos());
            task.action().run();
        }
        nowNanos = Math.max(nowNanos, endNanos);
    }

    /** Lets time pass in which no task runs, as during a computation or a pause of the process. */
    public void spend(Duration duration) {
        nowNanos += duration.toNanos();
    }
}
