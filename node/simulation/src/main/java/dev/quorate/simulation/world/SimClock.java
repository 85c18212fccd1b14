package dev.quorate.simulation.world;

import dev.quorate.core.runtime.Clock;
import dev.quorate.core.version.Sibling;

/** The clocks of one machine: a wall clock with an offset that jumps, and an oscillator that drifts. */
public final class SimClock implements Clock {
    /** The wall clock of a machine without offset at the beginning: 2026-01-01. */
    private static final long EPOCH_MILLIS = 1_767_225_600_000L;

    private final SimWorld world;
    private final double rate;
    private long offsetMillis;
    private long errorMillis;
    private long highestMillis;
    private long stoodStillNanos;

    /** @param rate seconds on this machine per second of the world */
    public SimClock(SimWorld world, long offsetMillis, double rate) {
        this.world = world;
        this.offsetMillis = offsetMillis;
        this.rate = rate;
    }

    @Override
    public long nanos() {
        return rightNanos() - stoodStillNanos;
    }

    private long rightNanos() {
        return (long) (world.now() * rate);
    }

    /** Both clocks go back to that reading of the monotonic one, since which nothing has run on the machine. */
    void continueFrom(long nanos) {
        stoodStillNanos = rightNanos() - nanos;
    }

    long stoodStillNanos() {
        return stoodStillNanos;
    }

    @Override
    public long wallMillis() {
        return rightMillis() + errorMillis - stoodStillNanos / 1_000_000;
    }

    /** Without the error. */
    long rightMillis() {
        return EPOCH_MILLIS + offsetMillis + rightNanos() / 1_000_000;
    }

    /** The time that a clock without offset, drift or error shows. */
    public static long trueMillis(SimWorld world) {
        return EPOCH_MILLIS + world.now() / 1_000_000;
    }

    /** Makes the wall clock wrong by this much; 0 corrects it. The checks go on judging by the right one. */
    void setError(long millis) {
        highestMillis = Math.max(highestMillis, wallMillis());
        errorMillis = millis;
    }

    /** The latest second that the wall clock has shown, also by an error. */
    int latestSeconds() {
        return (int) (Math.max(highestMillis, Math.max(wallMillis(), rightMillis())) / 1000 - Sibling.EPOCH_SECONDS);
    }

    boolean isWrong() {
        return errorMillis != 0;
    }

    /** As expiries are counted, and without the error. */
    int nowSeconds() {
        return (int) (rightMillis() / 1000 - Sibling.EPOCH_SECONDS);
    }

    void jump(long millis) {
        offsetMillis += millis;
    }

    /** The duration in the world that lasts at least this long on this machine. */
    long worldNanos(long machineNanos) {
        // Rounded up by two, so that a timer never fires before this clock has reached its time.
        return (long) (machineNanos / rate) + 2;
    }
}
