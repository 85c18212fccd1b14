package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.HashRange;

/** The hashes whose first {@code 2 * depth} bits are the prefix. */
public record RangeId(int depth, long prefix) {
    public static final int QUARTERS = 4;
    public static final int DEEPEST = 24;
    public static final RangeId ROOT = new RangeId(0, 0);
    /** The place of the value files. It spans all hashes, and lies outside the tree. */
    public static final RangeId VALUES = new RangeId(-1, 0);

    /** The range of that depth with the hashes that begin with these 64 bits. */
    public static RangeId of(long high, int depth) {
        return new RangeId(depth, prefixOf(high, depth));
    }

    private static long prefixOf(long high, int depth) {
        return depth <= 0 ? 0 : high >>> (Long.SIZE - 2 * depth);
    }

    public boolean contains(long high) {
        return prefixOf(high, depth) == prefix;
    }

    public RangeId quarter(int number) {
        return new RangeId(depth + 1, (prefix << 2) | number);
    }

    /** The number of the quarter with a hash of this range. */
    public int quarterOf(long high) {
        return (int) prefixOf(high, depth + 1) & (QUARTERS - 1);
    }

    public HashRange hashes() {
        return new HashRange(first(), last());
    }

    public KeyHash first() {
        return new KeyHash(depth <= 0 ? 0 : prefix << (Long.SIZE - 2 * depth), 0);
    }

    /** Inclusive. */
    public KeyHash last() {
        return first().lastOfSlot(2 * Math.max(0, depth));
    }
}
