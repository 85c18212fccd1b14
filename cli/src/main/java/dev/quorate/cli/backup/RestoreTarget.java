package dev.quorate.cli.backup;

import com.google.protobuf.ByteString;
import dev.quorate.cli.bucket.FirstVersions;
import dev.quorate.cli.bulk.BulkBucket;
import dev.quorate.cli.bulk.BulkTarget;
import dev.quorate.cli.bulk.OtherValues;
import dev.quorate.cli.bulk.WritersOption;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.cli.terminal.Separator;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketSettings;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Topology;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One bucket of a backup and the bucket that it goes into.
 *
 * @param saved as in the backup
 * @param present null if the cluster has no bucket of this name
 */
record RestoreTarget(Bucket saved, String name, @Nullable Bucket present, FirstVersions versions) {
    /** Counts for a refusal no longer than this. */
    private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(10);

    boolean isEmpty(RotatingConnection cluster) throws InterruptedException {
        ScanRequest.Builder request = ScanRequest.newBuilder().setBucket(name).setKeysOnly(true);
        do {
            ScanResponse page = cluster.scan(request.build());
            if (page.getEntriesCount() > 0) {
                return false;
            }
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return true;
    }

    void requireEmpty(RotatingConnection cluster) throws InterruptedException {
        ScanRequest.Builder request = ScanRequest.newBuilder().setBucket(name).setKeysOnly(true);
        long startNanos = System.nanoTime();
        long keys = 0;
        do {
            ScanResponse page = cluster.scan(request.build());
            keys += page.getEntriesCount();
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty() && (keys == 0 || System.nanoTime() - startNanos < COUNT_NANOS));
        if (keys > 0) {
            throw CommandFailure.precondition(
                    name + " has " + (request.getPageToken().isEmpty() ? "" : "at least ")
                            + Quantities.count(keys, "key") + "; nothing was written",
                    "restore it under another name with --bucket " + saved.getName()
                            + " --as NAME; or add --resume, if these keys are from an" + " interrupted restore");
        }
    }

    /**
     * @param bucket from {@link #prepare}
     * @param changed whether the chain has changes for it. An interrupted run may have applied some, so other values are then no reason to leave a key
     */
    BulkTarget forWrites(TimedTopology cluster, Bucket bucket, boolean changed) {
        Topology.Bucket quorums = Topology.Bucket.newBuilder()
                .setName(name)
                .setType(saved.getType())
                .setN(bucket.getN())
                .setW(bucket.getSettings().getW())
                .build();
        return BulkTarget.ofRestore(cluster, new BulkBucket(quorums), policy(changed));
    }

    private static OtherValues policy(boolean changed) {
        return changed ? OtherValues.MIRROR : OtherValues.KEEP;
    }

    /**
     * Clients that wait for a missing bucket write as soon as it has its former name again.
     *
     * @param changed as for {@link #forWrites}
     */
    void requireSafeBesideWriters(WritersOption writers, Topology cluster, boolean changed) {
        if (present != null || name.equals(saved.getName())) {
            writers.requireSafe(cluster, name, type(), policy(changed));
        }
    }

    private TypeName type() {
        return TypeName.of(saved.getType());
    }

    void requireType() {
        if (present == null) {
            return;
        }
        String advice =
                "drop " + name + ", so that the restore creates it; or restore it under another name with --bucket "
                        + saved.getName() + " --as NAME";
        if (TypeName.of(present.getType()) != type()) {
            throw CommandFailure.precondition(
                    name + " has the type " + TypeName.of(present.getType()) + ", and " + type()
                            + " in the backup; nothing was written",
                    advice);
        }
        if (!saved.getSeparator().isEmpty() && !saved.getSeparator().equals(present.getSeparator())) {
            throw CommandFailure.precondition(
                    name + " has " + Separator.words(present.getSeparator()) + ", and "
                            + Separator.words(saved.getSeparator()) + " in the backup; nothing was written",
                    advice);
        }
        if (type() == TypeName.linearizable && !versions.allows(present.getFirstVersion())) {
            throw CommandFailure.precondition(
                    "the versions in " + name
                            + " are not above those of the backup, so fencing numbers could go back; nothing was written",
                    advice);
        }
    }

    /** A link could carry the keys of a local bucket out of their region, and nothing calls them back. */
    void requireLocal() {
        if (present != null
                && saved.getSettings().getLocal()
                && !present.getSettings().getLocal()) {
            throw CommandFailure.precondition(
                    name + " is local in the backup, but not here, so links could carry its keys; nothing was written",
                    "run 'kvctl bucket set " + name
                            + " --local' first; or add --keep-settings to let links carry them");
        }
    }

    /**
     * Keys that were saved without a separator may go into a bucket with one, if they all fit it. Long sort keys need a level.
     *
     * @param level of the cluster that is restored
     */
    void requireKey(ByteString key, int level) {
        Separator separator = Separator.of((present == null ? saved : present).getSeparator());
        String objection = separator == null ? null : separator.objectionTo(key, level);
        if (objection != null) {
            throw CommandFailure.precondition(
                    name + " has the separator " + separator + ", and cannot take the key " + new Key(key)
                            + " of the backup: " + objection + "; nothing was written",
                    saved.getSeparator().isEmpty()
                            ? "restore it under another name with --bucket " + saved.getName() + " --as NAME"
                            : "upgrade all nodes, and run: kvctl cluster upgrade");
        }
    }

    /** @param longestSeconds the longest remaining life of a value in the backup; the largest long if one does not expire */
    void requireFit(long longestSeconds) {
        long limit = present == null ? 0 : present.getLongestLife().getSeconds();
        if (limit != 0 && longestSeconds > limit) {
            throw CommandFailure.precondition(
                    "values in " + name + " live at most " + limit + " s, and the backup has one that "
                            + (longestSeconds == Long.MAX_VALUE
                                    ? "does not expire"
                                    : "lives for " + longestSeconds + " s")
                            + "; nothing was written",
                    "restore it under another name with --bucket " + saved.getName() + " --as NAME");
        }
    }

    /**
     * Creates the bucket if it is missing.
     *
     * @param formerReplicas of the cluster that was backed up
     * @param keepSettings whether a bucket that exists keeps its own
     * @return the bucket with the settings that it gets at the end
     */
    Bucket prepare(AdminConnection admin, int formerReplicas, boolean keepSettings, Consumer<String> messages) {
        Bucket bucket = present == null ? create(admin, formerReplicas) : present;
        BucketSettings.Builder settings = saved.getSettings().toBuilder().clearLocal();
        if (bucket.getN() != saved.getN()) {
            settings.clearR().clearW();
            if (saved.getN() != 0) {
                messages.accept(name + " has N=" + bucket.getN() + ", not " + saved.getN()
                        + " as in the backup, and keeps its own R and W");
            }
        }
        if (saved.getCompressed() && !bucket.getCompressed()) {
            messages.accept(name + " is not compressed: "
                    + (present != null
                            ? "it exists without a dictionary"
                            : saved.getDictionary().isEmpty()
                                    ? "the backup lacks its dictionary"
                                    : "the cluster has no room for its dictionary"));
        }
        if (keepSettings && present != null) {
            return bucket;
        }
        BucketSettings.Builder last = bucket.getSettings().toBuilder().mergeFrom(settings.build());
        // Only a backup by an administrator has all settings, and then says also that there is no default expiry.
        if (saved.getSettings().getBlindWritesValue() != 0) {
            last.setExpireAfter(saved.getSettings().getExpireAfter());
        }
        Bucket wanted = bucket.toBuilder().setSettings(last).build();
        if (present != null) {
            announce(present, wanted, messages);
        }
        return wanted;
    }

    private void announce(Bucket before, Bucket after, Consumer<String> messages) {
        SettingsChange change = new SettingsChange(before.getSettings(), after.getSettings());
        if (!change.isEmpty()) {
            messages.accept("warning: " + name + " exists, and gets the settings of the backup: " + change.text()
                    + ". To undo that after the restore: kvctl bucket set " + name + " " + change.undoOptions()
                    + ". A restore with --keep-settings changes none");
        }
    }

    /** A local bucket is local from the start, so that no key leaves the cluster. The indexes come after the last key. */
    private Bucket create(AdminConnection admin, int formerReplicas) {
        Bucket.Builder wanted = BucketChanges.fitted(
                        saved, formerReplicas, admin.topology().getRowWidth())
                .toBuilder()
                .setName(name)
                .clearId()
                .clearIndexes()
                .clearSettings();
        if (type() == TypeName.linearizable) {
            wanted.setFirstVersion(versions.ofCopy(admin.topology().getEpoch()));
        }
        if (saved.getSettings().getLocal()) {
            wanted.getSettingsBuilder().setLocal(true);
        }
        if (!saved.getDictionary().isEmpty()) {
            try {
                return BucketChanges.create(admin, wanted.build());
            } catch (CommandFailure refused) {
                // Founding files can hold more dictionaries than a ring, and the values do not need theirs.
                if (refused.exitCode() != ExitCode.PRECONDITION) {
                    throw refused;
                }
            }
        }
        return BucketChanges.create(admin, wanted.clearDictionary().build());
    }

    /**
     * Returns when all reachable nodes know the bucket, and the W with which it is filled.
     *
     * @param bucket from {@link #prepare}
     */
    static void open(AdminConnection admin, Bucket bucket, Duration patience) throws InterruptedException {
        int w = bucket.getSettings().getW();
        // The R that the bucket gets at the end may count on a W above a majority.
        Bucket filled = w > bucket.getN() / 2 + 1
                ? BucketChanges.update(
                        admin,
                        bucket.getName(),
                        BucketSettings.newBuilder().setW(w).build())
                : BucketChanges.named(admin, bucket.getName());
        List<String> late = BucketChanges.awaitNodes(admin, filled, patience);
        if (!late.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE,
                    String.join(", ", late) + " did not confirm the bucket " + bucket.getName() + " in time",
                    null);
        }
    }
}
