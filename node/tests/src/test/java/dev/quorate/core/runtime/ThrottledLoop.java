package dev.quorate.core.runtime;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** A throttle on manual time, with the load that a test sets. */
final class ThrottledLoop implements Metrics {
    private final Map<String, Long> counts = new HashMap<>();
    private final Map<String, LongSupplier> gauges = new HashMap<>();
    private double operations;

    int queuePercent;
    boolean flushing;
    int operationsPerSecond;

    /** Applies only to the timers that measure it, so that the delays of steps stay exact. */
    int lagMillis;

    final ManualTime time = new ManualTime();
    final Capacity capacity = new Capacity(100, 100, time);
    final DeadlineWheel timers = new DeadlineWheel(time, new EventLoop() {
        @Override
        public Timer after(Duration delay, Runnable task) {
            return time.after(delay.plusMillis(lagMillis), task);
        }

        @Override
        public void execute(Runnable task) {
            time.execute(task);
        }
    });
    final BackgroundThrottle throttle = new BackgroundThrottle(
            time,
            time,
            timers,
            capacity,
            () -> new BackgroundThrottle.StorageLoad(queuePercent, flushing),
            () -> (long) operations,
            this);

    void pass(int millis) {
        for (int passed = 0; passed < millis; passed++) {
            operations += operationsPerSecond / 1000.0;
            time.pass(Duration.ofMillis(1));
        }
    }

    /** Lets the throttle measure the present load until its averages have forgotten the former one. */
    void settle() {
        for (int step = 0; step < 50; step++) {
            throttle.pressure();
            throttle.hasClients();
            pass(100);
        }
    }

    /** Of a step that no earlier one holds up. */
    long delayMillis(BackgroundActivity activity, int keys, long bytes) {
        long beganNanos = time.nanos();
        long[] ranNanos = {0};
        throttle.after(activity, keys, bytes, () -> ranNanos[0] = time.nanos());
        while (ranNanos[0] == 0) {
            pass(1);
        }
        return Math.round((ranNanos[0] - beganNanos) / 1e6);
    }

    long metric(String name) {
        return gauges.getOrDefault(name, () -> counts.get(name)).getAsLong();
    }

    @Override
    public Counter counter(String name, String help) {
        counts.put(name, 0L);
        return amount -> counts.merge(name, amount, Long::sum);
    }

    @Override
    public void gauge(String name, String help, LongSupplier value) {
        gauges.put(name, value);
    }

    @Override
    public Histogram histogram(String name, String help) {
        return time.histogram(name, help);
    }
}
