package dev.quorate.cli.backup;

import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.FeedFailures;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.backup.v1.Feed;
import dev.quorate.proto.backup.v1.Manifest;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a backup does with change feeds over one connection: it takes their cursors before it scans, and writes the changes of an increment. */
record FeedBackup(RotatingConnection cluster, boolean allowMissingNodes, Consumer<String> messages) {
    /**
     * Where a new backup begins in the feed of each bucket that has one.
     *
     * @param parent null for a full backup
     */
    List<Feed> begin(Manifest fresh, @Nullable Manifest parent) throws InterruptedException {
        List<Feed> feeds = new ArrayList<>();
        for (Bucket bucket : fresh.getBucketsList()) {
            Feed feed = parent == null ? null : inherited(bucket, parent);
            if (feed == null) {
                // Other users do not see the settings, and have to try.
                feed = fresh.getByAdmin() && !bucket.getSettings().hasChanges() ? null : fromNow(bucket);
                if (parent != null) {
                    sayInFull(bucket, feed, "the earlier backup has no cursor for it");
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

    /** Writes the changes up to the present. If the feed no longer has them all, the bucket is left to the scans. */
    void write(Feed start, UnfinishedBackup unfinished, PageWriter pages) throws IOException, InterruptedException {
        Bucket bucket = bucketOf(start, unfinished.soFar().manifest());
        try {
            Feed feed = start;
            for (boolean finished = false; !finished; ) {
                try (PartWriter part = unfinished.nextChanges(bucket)) {
                    do {
                        ChangesResponse page = pageAfter(feed);
                        pages.write(page.getEntriesList(), part);
                        feed = start.toBuilder()
                                .setCursor(page.getCursor())
                                .clearMissingNodes()
                                .addAllMissingNodes(page.getMissingNodesList())
                                .build();
                        finished = page.getComplete() || endsWithoutNodes(page);
                    } while (!finished && pages.hasRoom(part));
                    unfinished.recordChanges(feed, part.finish(), finished);
                }
            }
        } catch (CommandFailure failure) {
            if (!FeedFailures.isExpired(failure) && !FeedFailures.isOff(failure)) {
                throw failure;
            }
            Feed fresh = fromNow(bucket);
            unfinished.saveInFull(bucket, fresh);
            sayInFull(bucket, fresh, "the cursor of the earlier backup has expired");
        }
    }

    /** Waits for missing nodes as long as for any other that does not answer. */
    private ChangesResponse pageAfter(Feed feed) throws InterruptedException {
        ChangesRequest request = ChangesRequest.newBuilder()
                .setBucket(feed.getBucket())
                .setCursor(feed.getCursor())
                .build();
        return cluster.patiently(connection -> {
            ChangesResponse page =
                    connection.call(Effect.READS, stubs -> stubs.kv().changes(request));
            if (endsWithoutNodes(page) && !allowMissingNodes) {
                throw new CommandFailure(
                        ExitCode.UNAVAILABLE,
                        "cannot read the changes of " + feed.getBucket() + " from "
                                + String.join(", ", page.getMissingNodesList())
                                + "; --allow-missing-nodes accepts those of the other nodes",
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
