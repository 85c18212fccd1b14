package dev.quorate.core.ring;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The numbers of replicas that an operator has staged. They have no effect until a plan is committed.
 *
 * @param ring the width of the rows; 0 if it stays
 * @param buckets N by bucket id
 */
public record StagedReplicas(int ring, SortedMap<Integer, Integer> buckets) {
    public static final StagedReplicas NONE = new StagedReplicas(0, Collections.emptySortedMap());

    public StagedReplicas {
        buckets = Collections.unmodifiableSortedMap(new TreeMap<>(buckets));
    }

    public int size() {
        return Integer.signum(ring) + buckets.size();
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    /** @param n 0 removes the bucket's entry */
    public StagedReplicas withBucket(int id, int n) {
        SortedMap<Integer, Integer> changed = new TreeMap<>(buckets);
        changed.compute(id, (same, former) -> n == 0 ? null : n);
        return new StagedReplicas(ring, changed);
    }

    StagedReplicas withoutDropped(BucketCatalog catalog) {
        SortedMap<Integer, Integer> left = new TreeMap<>(buckets);
        left.keySet().removeIf(catalog::isDropped);
        return new StagedReplicas(ring, left);
    }
}
