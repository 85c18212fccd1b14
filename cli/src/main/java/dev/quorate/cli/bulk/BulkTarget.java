package dev.quorate.cli.bulk;

import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.cli.terminal.TypeName;
import java.time.Instant;

/** A bucket that one command writes, with the rules of that command. Its factories are the only place where imports, copies and restores differ. */
public final class BulkTarget {
    private final TimedTopology cluster;
    private final BulkBucket bucket;
    private final OtherValues policy;
    private final CopyWrites writes;
    private final Comparison comparison;

    private BulkTarget(
            TimedTopology cluster,
            BulkBucket bucket,
            OtherValues policy,
            CopyWrites.LongLife longLife,
            boolean permanent,
            boolean allowsOversize) {
        this.cluster = cluster;
        this.bucket = bucket;
        this.policy = policy;
        this.writes = new CopyWrites(
                bucket,
                longLife,
                permanent,
                needsBackfills(bucket.type(), policy) && Levels.allowBackfills(cluster.topology()),
                allowsOversize && Levels.allowOversizeCopies(cluster.topology()));
        this.comparison = new Comparison(
                bucket.type() == TypeName.linearizable ? 1 : 1000,
                policy == OtherValues.KEEP && !permanent && bucket.expiresByDefault());
    }

    /** Whether an ordinary put could replace a concurrent write that the policy has to keep. In the other types, its context prevents that. */
    static boolean needsBackfills(TypeName type, OtherValues policy) {
        return (type == TypeName.latest || type == TypeName.counter)
                && (policy == OtherValues.FILL || policy == OtherValues.KEEP);
    }

    /**
     * For imports, and for deletes of many keys.
     *
     * @param cutsLives whether a value may end earlier than its row says, at the bucket's maximum TTL
     */
    static BulkTarget ofImport(TimedTopology cluster, BulkBucket bucket, boolean cutsLives) {
        boolean refuses = !cutsLives && bucket.expiresByDefault();
        return new BulkTarget(
                cluster,
                bucket,
                OtherValues.MIRROR,
                refuses ? CopyWrites.LongLife.REFUSED : CopyWrites.LongLife.CUT,
                false,
                false);
    }

    /** {@link OtherValues#FILL} brings deleted keys back as they were, so it gives no value the default TTL. */
    public static BulkTarget ofCopy(TimedTopology cluster, BulkBucket bucket, OtherValues policy) {
        return new BulkTarget(cluster, bucket, policy, CopyWrites.LongLife.REFUSED, policy == OtherValues.FILL, true);
    }

    /** The caller has checked that all values fit the bucket's longest life. */
    public static BulkTarget ofRestore(TimedTopology cluster, BulkBucket bucket, OtherValues policy) {
        return new BulkTarget(cluster, bucket, policy, CopyWrites.LongLife.CUT, true, true);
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

    /** If so, a read must find even the put that failed on all owners but one, or the next put would add to it. */
    boolean addsUpPuts() {
        return bucket.type() == TypeName.counter && Levels.addUpPuts(cluster.topology());
    }

    /** By the cluster's time. */
    Instant now() {
        return cluster.now();
    }
}
