package dev.quorate.core.link;

import dev.quorate.core.runtime.Clock;

/** A pause that doubles with each failure. */
final class Backoff {
    private final Clock clock;
    private final LinkConfig config;
    private long pauseNanos;
    private long endsAtNanos;

    Backoff(Clock clock, LinkConfig config) {
        this.clock = clock;
        this.config = config;
        reset();
    }

    void reset() {
        pauseNanos = config.retry().toNanos();
        endsAtNanos = clock.nanos();
    }

    void begin() {
        endsAtNanos = clock.nanos() + pauseNanos;
        pauseNanos = Math.min(2 * pauseNanos, config.longPause().toNanos());
    }

    boolean isOver() {
        return clock.nanos() - endsAtNanos >= 0;
    }
}
