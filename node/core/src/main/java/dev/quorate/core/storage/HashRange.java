package dev.quorate.core.storage;

import dev.quorate.core.model.KeyHash;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The hashes from {@code first} to {@code last}, both included. */
public record HashRange(KeyHash first, KeyHash last) {
    private static final int MOST_TAKEN_ALONG = 64;

    private static final long SMALLEST = 1L << 32;

    private static final int SHIFT = Long.SIZE - LeafSums.DEPTH;

    public static HashRange ofLeaves(int firstLeaf, int lastLeaf) {
        long high = (long) lastLeaf << SHIFT | (1L << SHIFT) - 1;
        return new HashRange(new KeyHash((long) firstLeaf << SHIFT, 0), new KeyHash(high, -1));
    }

    /**
     * Ranges that contain these leaves. Leaves between two of them are included while they hold few records: some more
     * digests cost less than a round trip, and with fewer keys than leaves every range would otherwise be a single key.
     */
    public static List<HashRange> ofLeaves(List<Integer> ascending, MerkleTree tree) {
        List<HashRange> ranges = new ArrayList<>();
        int from = 0;
        for (int i = 1; i <= ascending.size(); i++) {
            boolean ends = i == ascending.size()
                    || tree.root(ascending.get(i - 1) + 1, ascending.get(i)).count() > MOST_TAKEN_ALONG;
            if (ends) {
                ranges.add(ofLeaves(ascending.get(from), ascending.get(i - 1)));
                from = i;
            }
        }
        return ranges;
    }

    public static HashRange ofSlot(int slot, int log2Slots) {
        KeyHash first = KeyHash.firstOf(slot, log2Slots);
        return new HashRange(first, first.lastOfSlot(log2Slots));
    }

    /** The hashes that the keys of a group can have. */
    public static HashRange ofGroup(KeyHash group) {
        return new HashRange(KeyHash.LOWEST.inGroup(group), KeyHash.HIGHEST.inGroup(group));
    }

    public static HashRange of(KeyHash hash) {
        return new HashRange(hash, hash);
    }

    public boolean meets(HashRange other) {
        return first.compareTo(other.last) <= 0 && other.first.compareTo(last) <= 0;
    }

    /**
     * The last hash of the first half; null if the range is so small that it seldom holds more than one record.
     *
     * @param withGroups whether keys may share their first 32 bits, so that only the next 32 tell them apart
     */
    @Nullable
    public KeyHash middle(boolean withGroups) {
        long width = last.high() - first.high();
        return Long.compareUnsigned(width, withGroups ? 0 : SMALLEST) <= 0
                ? null
                : new KeyHash(first.high() + (width >>> 1), -1);
    }

    public Storage.KeyRange keys() {
        return new Storage.KeyRange(
                first.toBytes(), Storage.KeyRange.ALL.after(last.toBytes()).from());
    }

    public HashRange until(KeyHash newLast) {
        return new HashRange(first, newLast);
    }

    /** The rest of the range after {@code covered}, which is not its last hash. */
    public HashRange after(KeyHash covered) {
        return new HashRange(covered.next(), last);
    }
}
