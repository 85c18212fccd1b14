package dev.quorate.core.replica;

import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.ring.TransactionBuckets;

/**
 * The number above which the terms of a linearizable bucket begin under a ring. It grows with the ring, so the versions of a key keep growing after its
 * record has been collected (consensus.md P11).
 */
public final class TermBase {
    private static final int BITS_PER_EPOCH = 32;

    private TermBase() {}

    /** {@link Long#MAX_VALUE} if the bucket has no versions left under that ring. */
    public static long of(Bucket bucket, long ringVersion) {
        return of(bucket.firstVersion(), ringVersion);
    }

    /** The number above which the runs of transactions begin under a ring. It goes by that ring's own generation, since the floor may have an earlier one. */
    public static long ofRuns(long ringVersion) {
        return of(TransactionBuckets.firstVersion(ringVersion / RingVersion.EPOCHS), ringVersion);
    }

    private static long of(long firstVersion, long ringVersion) {
        long epoch = ringVersion % RingVersion.EPOCHS;
        boolean fits = epoch <= (Long.MAX_VALUE - firstVersion) >> BITS_PER_EPOCH;
        return fits ? firstVersion + (epoch << BITS_PER_EPOCH) : Long.MAX_VALUE;
    }
}
