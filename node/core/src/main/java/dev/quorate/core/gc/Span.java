package dev.quorate.core.gc;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.MerkleTree;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A range of leaves of the hash tree, both included, which belongs to one event loop on every node. */
record Span(int firstLeaf, int lastLeaf) implements Comparable<Span> {
    private static final Comparator<Span> ORDER =
            Comparator.comparingInt(Span::firstLeaf).thenComparingInt(Span::lastLeaf);

    /** The slot of the hash in a ring with so many slots. Where a slot may extend over several event loops, it is only a part of the slot. */
    static Span around(KeyHash hash, int log2Slots) {
        int leaves = LeafSums.LEAVES >> bitsOf(log2Slots);
        int first = MerkleTree.leafOf(hash) / leaves * leaves;
        return new Span(first, first + leaves - 1);
    }

    /** The narrowest span with these keys of one batch. */
    static Span of(List<KeyDigest> keys) {
        IntSummaryStatistics leaves =
                keys.stream().mapToInt(key -> MerkleTree.leafOf(key.hash())).summaryStatistics();
        return new Span(leaves.getMin(), leaves.getMax());
    }

    /** All spans of {@link #around} that belong to the event loop. */
    static Stream<Span> allOf(ShardRange range, int log2Slots) {
        int bits = bitsOf(log2Slots);
        return IntStream.range(range.firstSlot(bits), range.endSlot(bits))
                .mapToObj(part -> around(KeyHash.firstOf(part, bits), log2Slots));
    }

    private static int bitsOf(int log2Slots) {
        return Math.max(ShardRange.MAX_BITS, log2Slots);
    }

    KeyHash firstHash() {
        return KeyHash.firstOf(firstLeaf, LeafSums.DEPTH);
    }

    boolean contains(KeyHash hash) {
        int leaf = MerkleTree.leafOf(hash);
        return leaf >= firstLeaf && leaf <= lastLeaf;
    }

    @Override
    public int compareTo(Span other) {
        return ORDER.compare(this, other);
    }
}
