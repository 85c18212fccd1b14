package dev.quorate.core.storage;

import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The share of each leaf that comes from narrow buckets, which have fewer replicas than the ring. Anti-entropy subtracts what a peer does not own, so
 * that owners with the same common records have equal trees (rules.md A20).
 *
 * <p>The sums are not stored. They follow all changes since the start, and {@link LeafRebuild} completes a leaf when an exchange finds it
 * different. They take at most 768 KiB for each N below that of the ring. Confined to the event loop.
 */
public final class NarrowSums {
    private SortedMap<Integer, Integer> replicasByBucket = new TreeMap<>();
    private final TreeMap<Integer, LeafSums> byReplicas = new TreeMap<>();
    private final BitSet counted = new BitSet();

    /** @param narrow by bucket id, the number of owners that store its keys */
    public void follow(SortedMap<Integer, Integer> narrow) {
        if (!narrow.entrySet().containsAll(replicasByBucket.entrySet())) {
            // The sums could hide records from an owner that needs them now.
            byReplicas.clear();
        }
        if (!narrow.equals(replicasByBucket)) {
            counted.clear();
        }
        replicasByBucket = narrow;
    }

    /** The ids of the narrow buckets; a copy. */
    Set<Integer> buckets() {
        return new TreeSet<>(replicasByBucket.keySet());
    }

    /** Whether the owner at this position of a row, from 0, lacks any bucket. */
    public boolean hidesFrom(int position) {
        return replicasByBucket.values().stream().anyMatch(replicas -> replicas <= position);
    }

    /** Whether the leaf's share was computed from its records since the narrow buckets last changed. */
    public boolean isCounted(int leaf) {
        return counted.get(leaf);
    }

    void add(int bucketId, int leaf, long xor, int count) {
        Integer replicas = replicasByBucket.isEmpty() ? null : replicasByBucket.get(bucketId);
        if (replicas != null) {
            byReplicas.computeIfAbsent(replicas, none -> new LeafSums()).add(leaf, xor, count);
        }
    }

    /** @param byBucket the sums over all present records of the leaf */
    void replace(int leaf, Map<Integer, MerkleTree.Root> byBucket) {
        counted.set(leaf);
        byReplicas.values().forEach(sums -> sums.add(leaf, sums.xor(leaf), -sums.count(leaf)));
        byBucket.forEach((bucketId, sum) -> add(bucketId, leaf, sum.xor(), (int) sum.count()));
    }

    /** Passes leaves on without the records that the owner at this position of a row, from 0, does not store. A negative position gets all. */
    public LeafSums.Visitor asSeenFrom(int position, LeafSums.Visitor visitor) {
        LeafSums[] hidden = byReplicas.headMap(position, true).values().toArray(LeafSums[]::new);
        return (leaf, wholeXor, wholeCount) -> {
            long xor = wholeXor;
            int count = wholeCount;
            for (LeafSums sums : hidden) {
                xor ^= sums.xor(leaf);
                count -= sums.count(leaf);
            }
            if (xor != 0 || count != 0) {
                // After damage, the sums may count more records than the leaf does.
                visitor.leaf(leaf, xor, Math.max(0, count));
            }
        };
    }
}
