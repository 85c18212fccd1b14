package dev.quorate.core.ring;

import dev.quorate.core.model.Check;

/** N, R and W of a bucket. */
public record Quorums(int n, int r, int w) {
    public static final int MAX_REPLICAS = 16;

    public Quorums {
        Check.argument(
                n <= MAX_REPLICAS && r >= 1 && r <= n && w >= 1 && w <= n,
                "n %d, r %d and w %d do not fit together",
                n,
                r,
                w);
    }

    public static Quorums of(Bucket bucket) {
        return new Quorums(bucket.n(), bucket.r(), bucket.w());
    }

    /**
     * Returns the quorums with the same meaning among more replicas. A majority stays a majority, otherwise all stays all, and other numbers
     * stay. W rises further if reads would no longer overlap with writes.
     */
    public Quorums raisedTo(int replicas) {
        int reads = raised(r, replicas);
        int writes = raised(w, replicas);
        return new Quorums(replicas, reads, r + w > n ? Math.max(writes, replicas - reads + 1) : writes);
    }

    private int raised(int quorum, int replicas) {
        if (quorum == n / 2 + 1) {
            return replicas / 2 + 1;
        }
        return quorum == n ? replicas : quorum;
    }

    public Bucket applyTo(Bucket bucket) {
        return bucket.withQuorums(n, r, w);
    }
}
