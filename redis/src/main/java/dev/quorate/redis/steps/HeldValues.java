package dev.quorate.redis.steps;

/**
 * Bounds the memory of the values that running steps have read. A value's size is known only once it is there, so the number of steps follows the size of
 * recent values. A step whose value still finds no room gives its units back, and reads again later. Confined to the loop.
 */
final class HeldValues {
    private static final int MOST_STEPS = 1024;
    private static final int FEWEST_STEPS = 4;

    /** A step holds the node's answer, the value itself, and the value that it writes. */
    private static final int COPIES = 3;

    /** The average follows about this many values. */
    private static final int RECENT_VALUES = 16;

    private final long limitBytes;
    private long heldBytes;
    private double averageBytes = 256 << 10;

    HeldValues(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    int mostSteps() {
        return (int) Math.max(FEWEST_STEPS, Math.min(MOST_STEPS, limitBytes / (COPIES * averageBytes + 1)));
    }

    /** @return false if there is no room; a single value always has room */
    boolean hold(int valueBytes) {
        averageBytes += (valueBytes - averageBytes) / RECENT_VALUES;
        if (heldBytes > 0 && heldBytes + (long) COPIES * valueBytes > limitBytes) {
            return false;
        }
        heldBytes += (long) COPIES * valueBytes;
        return true;
    }

    void release(int valueBytes) {
        heldBytes -= (long) COPIES * valueBytes;
    }

    long limitBytes() {
        return limitBytes;
    }

    long heldBytes() {
        return heldBytes;
    }
}
