package dev.quorate.core.model;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The 128-bit position of a key on the ring; {@code high} decides the slot. Ordered as unsigned big-endian bytes. */
public record KeyHash(long high, long low) implements Comparable<KeyHash> {
    public static final int LENGTH = 16;
    public static final KeyHash LOWEST = new KeyHash(0, 0);
    public static final KeyHash HIGHEST = new KeyHash(-1, -1);

    /**
     * The bits of {@code high} that the keys of a group share. They decide slot, leaf and event loop. A Bloom filter chooses its line by the other
     * half, so a large group would fill one line if it shared those too.
     */
    private static final long GROUP_BITS = -1L << Integer.SIZE;

    /** The key under which storage keeps the record: 16 bytes, big-endian, so a slot is one contiguous range. */
    public Bytes toBytes() {
        byte[] array = new byte[LENGTH];
        BigEndian.putLong(array, 0, high);
        BigEndian.putLong(array, Long.BYTES, low);
        return Bytes.owning(array);
    }

    public static KeyHash fromBytes(Bytes bytes) {
        Check.argument(bytes.length() == LENGTH, "a key hash has %d bytes, not %d", LENGTH, bytes.length());
        byte[] array = bytes.unsafeArray();
        return new KeyHash(BigEndian.longAt(array, 0), BigEndian.longAt(array, Long.BYTES));
    }

    /** The lowest hash of a slot among {@code 2^log2Slots}. */
    public static KeyHash firstOf(int slot, int log2Slots) {
        return new KeyHash(log2Slots == 0 ? 0 : (long) slot << Long.SIZE - log2Slots, 0);
    }

    /** The highest hash of this one's slot among {@code 2^log2Slots}. */
    public KeyHash lastOfSlot(int log2Slots) {
        return new KeyHash(high | -1L >>> log2Slots, -1);
    }

    /** This hash with the first four bytes of a group's hash, which puts a key beside the others of its group (groups.md Q1). */
    public KeyHash inGroup(KeyHash group) {
        return new KeyHash(group.high & GROUP_BITS | high & ~GROUP_BITS, low);
    }

    /** Not for {@link #HIGHEST}. */
    public KeyHash next() {
        return new KeyHash(low == -1 ? high + 1 : high, low + 1);
    }

    /** Not for {@link #LOWEST}. */
    public KeyHash previous() {
        return new KeyHash(low == 0 ? high - 1 : high, low - 1);
    }

    /** The slot among {@code 2^log2Slots}. */
    public int slot(int log2Slots) {
        return log2Slots == 0 ? 0 : (int) (high >>> (64 - log2Slots));
    }

    @Override
    public int compareTo(KeyHash other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    // Written out, as in NodeId.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyHash hash && high == hash.high && low == hash.low;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(high) + Long.hashCode(low);
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
