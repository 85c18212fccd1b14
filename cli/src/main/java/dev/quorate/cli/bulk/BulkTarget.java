package dev.quorate.cli.bulk;

import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.cli.terminal.TypeName;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** A bucket that one command writes, with the rules of that command. Its factories are the only place where imports, copies and restores differ. */
public final class BulkTarget {
    private final TimedTopology cluster;
    private final BulkBucket bucket;
    private final OtherValues policy;
    private final CopyWrites writes;
    private final Comparison comparison;
    private final AtomicLong checkedLifeSeconds = new AtomicLong();

    private BulkTarget(
            TimedTopology cluster,
            BulkBucket bucket,
            OtherValues policy,
            CopyWrites.LongLife longLife,
            boolean permanent) {
        this.cluster = cluster;
        this.bucket = bucket;
        this.policy = policy;
        this.writes = new CopyWrites(bucket, longLife, permanent);
        this.comparison = new Comparison(
                bucket.type() == TypeName.linearizable ? 1 : 1000,
                policy == OtherValues.KEEP && !permanent && bucket.expiresByDefault());
    }

    /** For imports, and for deletes of many keys. */
    static BulkTarget ofImport(TimedTopology cluster, BulkBucket bucket) {
        return new BulkTarget(cluster, bucket, OtherValues.MIRROR, CopyWrites.LongLife.CUT, false);
    }

    /** {@link OtherValues#FILL} brings deleted keys back as they were, so it gives no value the default TTL. */
    public static BulkTarget ofCopy(TimedTopology cluster, BulkBucket bucket, OtherValues policy) {
        return new BulkTarget(cluster, bucket, policy, CopyWrites.LongLife.REFUSED, policy == OtherValues.FILL);
    }

    /** The caller has checked that all values fit the bucket's longest life. */
    public static BulkTarget ofRestore(TimedTopology cluster, BulkBucket bucket, OtherValues policy) {
        return new BulkTarget(cluster, bucket, policy, CopyWrites.LongLife.CUT, true);
    }

    BulkBucket bucket() {
        return bucket;
    }

    OtherValues policy() {
        return policy;
    }

    CopyWrites writes() {
        return writes;
    }

    Comparison comparison() {
        return comparison;
    }

    /** Whether the owners recognise a repetition, so that no write in doubt needs to be made anew over what another client has written since. */
    boolean storesWritesOnce() {
        return Levels.storeWritesOnce(cluster.topology());
    }

    /** By the cluster's time. */
    Instant now() {
        return cluster.now();
    }

    /** Whether nodes may have cut this life without an error, and it is the first or over a minute longer than all that were asked about before. */
    boolean needsCheckOfLife(long lifeSeconds) {
        long checked = checkedLifeSeconds.get();
        return writes.longLife() == CopyWrites.LongLife.CUT
                && !writes.permanent()
                && (checked == 0 || lifeSeconds > checked + 60)
                && checkedLifeSeconds.compareAndSet(checked, lifeSeconds);
    }
}
