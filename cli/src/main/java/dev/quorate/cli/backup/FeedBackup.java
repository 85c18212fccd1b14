package dev.quorate.cli.backup;

import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.FeedFailures;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.backup.v1.Feed;
import dev.quorate.proto.backup.v1.Manifest;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a backup does with change feeds over one connection: it takes their cursors before it scans, and writes their changes.
 *
 * @param whole whether the backup has to hold whole transactions
 */
record FeedBackup(RotatingConnection cluster, boolean allowMissingNodes, boolean whole, Consumer<String> messages) {
    /** How a pass over a feed has ended. */
    enum PassEnd {
        CAUGHT_UP,
        /** Its time is over. The next pass goes on from there. */
        BEHIND,
        /** The feed no longer has all changes. */
        EXPIRED
    }

    /**
     * Where a new backup begins in the feed of each bucket that has one.
     *
     * @param parent null for a full backup
     */
    List<Feed> begin(Manifest fresh, @Nullable Manifest parent) throws InterruptedException {
        List<Feed> feeds = new ArrayList<>();
        for (Bucket bucket : fresh.getBucketsList()) {
            // The cursor of a backup that has not read the locks may have passed one whose transaction it holds in
            // part.
            boolean lacksLocks = parent != null && withLocks(bucket) && !Backup.holdsWholeTransactions(parent);
            Feed feed = parent == null || lacksLocks ? null : inherited(bucket, parent);
            if (feed == null) {
                // Other users do not see the settings, and have to try.
                feed = fresh.getByAdmin() && !bucket.getSettings().hasChanges() ? null : fromNow(bucket);
                if (parent != null) {
                    sayInFull(
                            bucket,
                            feed,
                            lacksLocks
                                    ? "the earlier backup may hold a part of a transaction"
                                    : "the earlier backup has no cursor for it");
                }
            }
            if (feed != null) {
                feeds.add(feed);
            }
        }
        return feeds;
    }

    private static @Nullable Feed inherited(Bucket bucket, Manifest parent) {
        return parent.getFeedsList().stream()
                .filter(feed -> feed.getBucket().equals(bucket.getName())
                        && bucketOf(feed, parent).getId() == bucket.getId())
                .map(feed -> feed.toBuilder()
                        .setIncremental(true)
                        .clearMissingNodes()
                        .build())
                .findFirst()
                .orElse(null);
    }

    private static Bucket bucketOf(Feed feed, Manifest manifest) {
        return manifest.getBucketsList().stream()
                .filter(bucket -> bucket.getName().equals(feed.getBucket()))
                .findFirst()
                .orElseThrow();
    }

    /** Null if the bucket has no feed. */
    private @Nullable Feed fromNow(Bucket bucket) throws InterruptedException {
        try {
            ChangesResponse first = cluster.changes(
                    ChangesRequest.newBuilder().setBucket(bucket.getName()).build());
            return Feed.newBuilder()
                    .setBucket(bucket.getName())
                    .setCursor(first.getCursor())
                    .build();
        } catch (CommandFailure failure) {
            if (FeedFailures.isOff(failure)) {
                return null;
            }
            throw failure;
        }
    }

    /** The first cursor of a feed that this backup has just begun to hold. A node that does not know that yet is asked again. */
    Feed heldFromNow(String bucket) throws InterruptedException {
        ChangesRequest request =
                ChangesRequest.newBuilder().setBucket(bucket).setWithLocks(true).build();
        ChangesResponse first = cluster.patiently(connection -> {
            try {
                return connection.call(Effect.READS, stubs -> stubs.kv().changes(request));
            } catch (CommandFailure failure) {
                throw FeedFailures.isOff(failure)
                        ? new CommandFailure(ExitCode.UNAVAILABLE, failure.text(), null, failure)
                        : failure;
            }
        });
        return Feed.newBuilder().setBucket(bucket).setCursor(first.getCursor()).build();
    }

    /** Writes the changes of an increment. If the feed no longer has them all, the bucket is left to the scans. */
    void write(Feed start, UnfinishedBackup unfinished, PageWriter pages) throws IOException, InterruptedException {
        if (catchUp(start, unfinished, pages, () -> false, missing -> {}) == PassEnd.EXPIRED) {
            Bucket bucket = bucketOf(start, unfinished.soFar().manifest());
            Feed fresh = fromNow(bucket);
            unfinished.saveInFull(bucket, fresh);
            sayInFull(bucket, fresh, "the cursor of the earlier backup has expired");
        }
    }

    /**
     * Writes the changes up to the present.
     *
     * @param unread gets the nodes that its last page lacks
     */
    PassEnd catchUp(
            Feed start,
            UnfinishedBackup unfinished,
            PageWriter pages,
            BooleanSupplier isLate,
            Consumer<List<String>> unread)
            throws IOException, InterruptedException {
        Bucket bucket = bucketOf(start, unfinished.soFar().manifest());
        try {
            Feed feed = start;
            for (boolean finished = false; !finished; ) {
                try (PartWriter part = unfinished.nextChanges(bucket)) {
                    do {
                        ChangesResponse page = pageAfter(feed, bucket);
                        pages.write(page.getEntriesList(), part);
                        feed = start.toBuilder()
                                .setCursor(page.getCursor())
                                .clearMissingNodes()
                                .addAllMissingNodes(withLocks(bucket) ? List.of() : page.getMissingNodesList())
                                .build();
                        finished = page.getComplete() || endsWithoutNodes(page);
                        if (finished) {
                            unread.accept(page.getMissingNodesList());
                        }
                    } while (!finished && pages.hasRoom(part) && !isLate.getAsBoolean());
                    unfinished.recordChanges(feed, part.finish(), finished);
                }
                if (!finished && isLate.getAsBoolean()) {
                    return PassEnd.BEHIND;
                }
            }
            return PassEnd.CAUGHT_UP;
        } catch (CommandFailure failure) {
            if (!FeedFailures.isExpired(failure) && !FeedFailures.isOff(failure)) {
                throw failure;
            }
            return PassEnd.EXPIRED;
        }
    }

    private boolean withLocks(Bucket bucket) {
        return whole && Backup.isLinearizable(bucket);
    }

    /** Waits for missing nodes as long as for any other that does not answer. */
    private ChangesResponse pageAfter(Feed feed, Bucket bucket) throws InterruptedException {
        ChangesRequest request = ChangesRequest.newBuilder()
                .setBucket(feed.getBucket())
                .setCursor(feed.getCursor())
                .setWithLocks(withLocks(bucket))
                .build();
        int tolerated = Math.min(1, bucket.getN() / 2);
        return cluster.patiently(connection -> {
            ChangesResponse page =
                    connection.call(Effect.READS, stubs -> stubs.kv().changes(request));
            // Each lock and each change of a linearizable key is in the logs of a majority of its owners.
            boolean suffices = withLocks(bucket) ? page.getMissingNodesCount() <= tolerated : allowMissingNodes;
            if (endsWithoutNodes(page) && !suffices) {
                throw new CommandFailure(
                        ExitCode.UNAVAILABLE,
                        "cannot read the changes of " + feed.getBucket() + " from "
                                + String.join(", ", page.getMissingNodesList())
                                + (withLocks(bucket)
                                        ? "; whole transactions need all but " + Quantities.count(tolerated, "node")
                                        : "; --allow-missing-nodes accepts those of the other nodes"),
                        null);
            }
            return page;
        });
    }

    private static boolean endsWithoutNodes(ChangesResponse page) {
        return page.getCaughtUp() && page.getMissingNodesCount() > 0;
    }

    private void sayInFull(Bucket bucket, @Nullable Feed feed, String cause) {
        messages.accept(bucket.getName() + " is saved in full: "
                + (feed == null
                        ? "it has no change feed; 'kvctl bucket set " + bucket.getName() + " --changes 3d' turns one on"
                        : cause));
    }
}
