package dev.quorate.core.runtime;

import java.time.Duration;

/**
 * The average time that work waits for the event loop, over about the last second. Background work slows down as it
 * grows, since a late loop is late for clients too. It is measured by a timer that should run on time, and only while
 * it is being used. Confined to the event loop.
 */
final class LoopLag {
    private static final Duration SAMPLE = Duration.ofMillis(20);
    private static final double AVERAGED_NANOS = 1e9;
    private static final long ASKED_FOR_NANOS = Duration.ofSeconds(3).toNanos();

    /** A timeout of the wheel may be this late on an idle loop. */
    private static final long ROUNDING_NANOS = 2 * DeadlineWheel.TICK_NANOS;

    private final Clock clock;
    private final DeadlineWheel wheel;
    private double averageNanos;
    private boolean measuring;
    private long askedAtNanos;
    private long sampledAtNanos;

    LoopLag(Clock clock, DeadlineWheel wheel, Metrics metrics) {
        this.clock = clock;
        this.wheel = wheel;
        metrics.gauge("loop_lag_micros", "Average wait for the event loop during background work", () ->
                (long) (averageNanos / 1000));
    }

    /** Returns 0 at the first call, when nothing is measured yet. */
    Duration average() {
        askedAtNanos = clock.nanos();
        if (!measuring) {
            measuring = true;
            averageNanos = 0;
            again();
        }
        return Duration.ofNanos((long) averageNanos);
    }

    private void again() {
        sampledAtNanos = clock.nanos();
        wheel.after(SAMPLE, this::sample);
    }

    private void sample() {
        long nowNanos = clock.nanos();
        long passed = nowNanos - sampledAtNanos;
        double late = Math.max(0, passed - SAMPLE.toNanos() - ROUNDING_NANOS);
        // A long pause is one sample, but it affected all requests that arrived during it.
        averageNanos += Math.min(1, passed / AVERAGED_NANOS) * (late - averageNanos);
        if (nowNanos - askedAtNanos > ASKED_FOR_NANOS) {
            measuring = false;
            averageNanos = 0;
        } else {
            again();
        }
    }
}
