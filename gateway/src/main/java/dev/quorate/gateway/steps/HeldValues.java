package dev.quorate.gateway.steps;

/**
 * Bounds the memory of the values that running steps have read. A value's size is known only once it is there, so the number of keys that are read at once follows the size of
 * recent values. A step whose value still finds no room gives its units back, and reads again later. Confined to the loop.
 */
final class HeldValues {
    private static final int MAX_KEYS = 1024;
    private static final int MIN_KEYS = 4;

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

    int mostKeys() {
        return (int) Math.max(MIN_KEYS, Math.min(MAX_KEYS, limitBytes / (COPIES * averageBytes + 1)));
    }

    /**
     * @param ownBytes of the values that the same step holds
     * @return false if there is no room; the values of a single step always have room
     */
    boolean hold(int valueBytes, long ownBytes) {
        averageBytes += (valueBytes - averageBytes) / RECENT_VALUES;
        if (heldBytes > COPIES * ownBytes && heldBytes + (long) COPIES * valueBytes > limitBytes) {
            return false;
        }
        heldBytes += (long) COPIES * valueBytes;
        return true;
    }

    void release(long valueBytes) {
        heldBytes -= COPIES * valueBytes;
    }

    long heldBytes() {
        return heldBytes;
    }
}
