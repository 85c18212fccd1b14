package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.ShardRange;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * For each of 4096 ranges of hashes, the number that its last removal has in a {@link RemovalLog}. A range belongs to one shard, so the numbers of several
 * shards fit side by side. Immutable.
 */
public final class LastRemovals {
    /** Of a range about which nothing is known. It lies after every count. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    private static final int RANGES = 1 << RemovalLog.RANGE_BITS;

    private final long[] byRange;

    LastRemovals(long[] byRange) {
        this.byRange = Arrays.copyOf(byRange, RANGES);
    }

    /** Whether a record of these leaves, both included, may have been removed since the count of its shard was that number. */
    public boolean anySince(long formerCount, int firstLeaf, int lastLeaf) {
        return anySince(byRange, formerCount, firstLeaf, lastLeaf);
    }

    static boolean anySince(long[] byRange, long formerCount, int firstLeaf, int lastLeaf) {
        int shift = LeafSums.DEPTH - RemovalLog.RANGE_BITS;
        return Arrays.stream(byRange, firstLeaf >> shift, (lastLeaf >> shift) + 1)
                .anyMatch(last -> last > formerCount);
    }

    /** Knows nothing outside of this shard. */
    public LastRemovals within(ShardRange shard) {
        long[] own = new long[RANGES];
        Arrays.setAll(own, range -> shard.contains(range, RemovalLog.RANGE_BITS) ? byRange[range] : UNKNOWN);
        return new LastRemovals(own);
    }

    /** Knows what either knows. They are of different shards of one process. */
    public LastRemovals beside(LastRemovals other) {
        long[] both = new long[RANGES];
        Arrays.setAll(both, range -> Math.min(byRange[range], other.byRange[range]));
        return new LastRemovals(both);
    }

    /** For each stretch of equal numbers, the first range after it and the number: at most 40 KiB. */
    public Bytes encode() {
        ByteBuffer out = ByteBuffer.allocate(RANGES * (Short.BYTES + Long.BYTES));
        for (int end = 1; end <= RANGES; end++) {
            if (end == RANGES || byRange[end] != byRange[end - 1]) {
                out.putShort((short) end).putLong(byRange[end - 1]);
            }
        }
        return Bytes.owning(Arrays.copyOf(out.array(), out.position()));
    }

    /** Reads to the end of the buffer, or as far as it makes sense. The ranges after that are unknown. */
    public static LastRemovals decode(ByteBuffer in) {
        long[] byRange = new long[RANGES];
        Arrays.fill(byRange, UNKNOWN);
        int first = 0;
        while (in.remaining() >= Short.BYTES + Long.BYTES) {
            int end = in.getShort();
            if (end <= first || end > RANGES) {
                break;
            }
            Arrays.fill(byRange, first, end, in.getLong());
            first = end;
        }
        return new LastRemovals(byRange);
    }
}
