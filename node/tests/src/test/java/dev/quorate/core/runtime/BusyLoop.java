package dev.quorate.core.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.LongSupplier;

/** An event loop on virtual time that works in passes, as the server's does: it reads its sockets, and then runs the due timers and all tasks. */
final class BusyLoop implements Clock, EventLoop, Metrics {
    private record Due(long nanos, long number, Runnable task) {}

    private static final Comparator<Due> IN_ORDER =
            Comparator.comparingLong(Due::nanos).thenComparingLong(Due::number);

    private final PriorityQueue<Due> sockets = new PriorityQueue<>(IN_ORDER);
    private final PriorityQueue<Due> timers = new PriorityQueue<>(IN_ORDER);
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final Map<String, LongSupplier> gauges = new HashMap<>();
    private long nanos;
    private long numbers;

    final Capacity capacity = new Capacity(Capacity.DEFAULT_OPERATIONS, Capacity.DEFAULT_BYTES, this);
    final List<RuntimeException> defects = new ArrayList<>();
    final ClientTurns turns =
            new ClientTurns(this, this, capacity, Duration.ofSeconds(2), Duration.ofSeconds(30), defects::add, this);

    long longestPassNanos;

    /** Something reaches a socket after that time. */
    void arrive(Duration delay, Runnable read) {
        sockets.add(new Due(nanos + delay.toNanos(), numbers++, read));
    }

    void work(Duration time) {
        nanos += time.toNanos();
    }

    void run(Duration time) {
        long untilNanos = nanos + time.toNanos();
        while (nanos < untilNanos) {
            long beganNanos = nanos;
            while (!sockets.isEmpty() && sockets.peek().nanos <= beganNanos) {
                sockets.remove().task.run();
            }
            while (!timers.isEmpty() && timers.peek().nanos <= nanos) {
                tasks.add(timers.remove().task);
            }
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
            longestPassNanos = Math.max(longestPassNanos, nanos - beganNanos);
            nanos = Math.max(nanos, Math.min(untilNanos, Math.min(firstOf(sockets), firstOf(timers))));
        }
    }

    private static long firstOf(PriorityQueue<Due> queue) {
        return queue.isEmpty() ? Long.MAX_VALUE : queue.peek().nanos;
    }

    boolean isAsleep() {
        return timers.isEmpty() && tasks.isEmpty();
    }

    long metric(String name) {
        return gauges.get(name).getAsLong();
    }

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public long wallMillis() {
        return nanos / 1_000_000;
    }

    @Override
    public Timer after(Duration delay, Runnable task) {
        Due timer = new Due(nanos + delay.toNanos(), numbers++, task);
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public Counter counter(String name, String help) {
        return amount -> {};
    }

    @Override
    public void gauge(String name, String help, LongSupplier value) {
        gauges.put(name, value);
    }

    @Override
    public Histogram histogram(String name, String help) {
        return value -> {};
    }
}
