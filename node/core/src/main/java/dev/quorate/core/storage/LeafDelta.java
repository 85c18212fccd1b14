package dev.quorate.core.storage;

import dev.quorate.core.model.BigEndian;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import org.jspecify.annotations.Nullable;

/**
 * The change of one leaf of the hash tree by a batch. A leaf itself has the same form: the sum of all its changes.
 *
 * @param leaf the first {@link LeafSums#DEPTH} bits of the hashes of its keys
 * @param xor of the digests of its records
 * @param count of its records; wraps around, so that additions and removals commute
 */
public record LeafDelta(int leaf, long xor, int count) {
    private static final int VALUE_LENGTH = Long.BYTES + Integer.BYTES;

    public LeafDelta {
        Check.argument(leaf >= 0 && leaf < LeafSums.LEAVES, "leaf %s of %s", leaf, LeafSums.LEAVES);
    }

    public static LeafDelta of(Bytes key, Bytes value) {
        return new LeafDelta(leafOf(key), xorOf(value), countOf(value));
    }

    public static int leafOf(Bytes key) {
        return BigEndian.intAt(key.unsafeArray(), 0);
    }

    public static long xorOf(Bytes value) {
        return BigEndian.longAt(value.unsafeArray(), 0);
    }

    public static int countOf(Bytes value) {
        return BigEndian.intAt(value.unsafeArray(), Long.BYTES);
    }

    /** Big-endian, so that leaves are in the order of their hashes. */
    public Bytes key() {
        return keyOf(leaf);
    }

    public static Bytes keyOf(int leaf) {
        byte[] key = new byte[Integer.BYTES];
        BigEndian.putInt(key, 0, leaf);
        return Bytes.owning(key);
    }

    public Bytes value() {
        return valueOf(xor, count);
    }

    public static Bytes valueOf(long xor, int count) {
        byte[] value = new byte[VALUE_LENGTH];
        BigEndian.putLong(value, 0, xor);
        BigEndian.putInt(value, Long.BYTES, count);
        return Bytes.owning(value);
    }

    /** Whether this is a valid change of {@link Table#MERKLE}. */
    static boolean isDelta(Bytes key, @Nullable Bytes value) {
        if (key.length() != Integer.BYTES || value == null || value.length() != VALUE_LENGTH) {
            return false;
        }
        int leaf = leafOf(key);
        return leaf >= 0 && leaf < LeafSums.LEAVES;
    }

    /** The leaf after {@code delta} is added to {@code before}; null if it is empty. */
    public static @Nullable Bytes combine(@Nullable Bytes before, Bytes delta) {
        long xor = xorOf(delta) ^ (before == null ? 0 : xorOf(before));
        int count = countOf(delta) + (before == null ? 0 : countOf(before));
        return xor == 0 && count == 0 ? null : valueOf(xor, count);
    }
}
