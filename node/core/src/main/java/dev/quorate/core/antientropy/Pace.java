package dev.quorate.core.antientropy;

import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.Clock;
import java.time.Duration;

/**
 * Spreads the work of all exchanges over time, within a common limit of keys and bytes per second. Confined to the
 * event loop.
 */
final class Pace {
    /**
     * Factor by which exchanges are faster while reads wait for them. A busy node counts each key as many times, and so
     * keeps its normal pace.
     */
    static final int HURRY = 4;

    private final Clock clock;
    private int keysPerSecond;
    private long bytesPerSecond;
    private long freeAtNanos;

    Pace(Clock clock, ShardRange range, AntiEntropyConfig config) {
        this.clock = clock;
        set(config.keysPerSecond(), config.bytesPerSecond(), range.loops());
        this.freeAtNanos = clock.nanos();
    }

    static Pace inAHurry(Clock clock, ShardRange range, AntiEntropyConfig config) {
        Pace pace = new Pace(clock, range, config);
        pace.set(HURRY * config.keysPerSecond(), HURRY * config.bytesPerSecond(), range.loops());
        return pace;
    }

    /** Sets new limits of the node, which so many shards may use at a time. */
    void set(int newKeysPerSecond, long newBytesPerSecond, int shards) {
        keysPerSecond = -Math.floorDiv(-newKeysPerSecond, shards);
        bytesPerSecond = -Math.floorDiv(-newBytesPerSecond, shards);
    }

    /** The pause that a task has to make after this much work. */
    Duration pauseAfter(int keys, long bytes) {
        long nowNanos = clock.nanos();
        double seconds = Math.max((double) keys / keysPerSecond, (double) bytes / bytesPerSecond);
        freeAtNanos = Math.max(nowNanos, freeAtNanos) + (long) (seconds * 1e9);
        return Duration.ofNanos(freeAtNanos - nowNanos);
    }
}
