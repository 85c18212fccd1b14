package dev.quorate.core.reclaim;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.reclaim.WaitingRecords.Prerequisite;
import dev.quorate.core.replica.Lifetimes;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.MovingSlots;
import dev.quorate.core.replica.RecordWalk;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how much of a shard's data only waits for its removal, with a bounded number of reads. It reads one page in each part of the shard's
 * hashes, which is all of a small shard and a random sample of a large one. A sample misses a few large values among many small ones, so the
 * records that have been due longest are read as well. Confined to the event loop.
 */
public final class WaitingSurvey {
    private static final int PARTS = 64;
    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(128, 256 << 10);
    private static final int MOST_DUE_RECORDS = 256;

    private final LocalReplica local;
    private final NodeContext node;
    private final Lifetimes lifetimes;
    private final Duration purgeDelay;
    private final Map<Prerequisite, WaitingRecords> found = new EnumMap<>(Prerequisite.class);
    private final CompletableFuture<List<WaitingRecords>> result = new CompletableFuture<>();
    private boolean readAll = true;
    private double allBytes;

    private WaitingSurvey(LocalReplica local, Duration purgeDelay) {
        this.local = local;
        this.node = local.node();
        this.lifetimes = local.lifetimes();
        this.purgeDelay = purgeDelay;
    }

    /** Completes with one entry for each cause that was found. What cannot be read is left out. */
    public static CompletionStage<List<WaitingRecords>> of(LocalReplica local, Duration purgeDelay) {
        WaitingSurvey survey = new WaitingSurvey(local, purgeDelay);
        survey.readFrom(local.range().firstSlot(LeafSums.DEPTH));
        return survey.result;
    }

    /** Completes with the part of the shard's bytes that waits for a collection by all members, from 0 to 1. */
    public static CompletionStage<Double> shareToCollect(LocalReplica local) {
        WaitingSurvey survey = new WaitingSurvey(local, Duration.ZERO);
        survey.readFrom(local.range().firstSlot(LeafSums.DEPTH));
        return survey.result.thenApply(all -> {
            WaitingRecords waiting = survey.found.get(Prerequisite.COLLECTION);
            return waiting == null ? 0 : Math.min(1, waiting.bytes() / Math.max(1, survey.allBytes));
        });
    }

    private void readFrom(int firstLeaf) {
        int endOfShard = local.range().endSlot(LeafSums.DEPTH);
        if (firstLeaf == endOfShard) {
            readDueRecords();
            return;
        }
        int leaves = endOfShard - local.range().firstSlot(LeafSums.DEPTH);
        int endLeaf = Math.min(endOfShard, firstLeaf + (leaves + PARTS - 1) / PARTS);
        Storage.KeyRange part = Storage.KeyRange.ofSlots(firstLeaf, endLeaf, LeafSums.DEPTH);
        Watched.whenComplete(node.storage().scan(Table.DATA, part, PAGE), node.loop(), (page, failure) -> {
            readAll &= page != null && page.resumeAfter() == null;
            if (page != null) {
                count(page, local.tree().root(firstLeaf, endLeaf).count());
            }
            node.loop().execute(() -> readFrom(endLeaf));
        });
    }

    private void count(Storage.Page page, long recordsOfPart) {
        Map<Prerequisite, WaitingRecords> ofPage = new EnumMap<>(Prerequisite.class);
        long pageBytes = 0;
        for (Storage.Entry entry : page.entries()) {
            StoredRecord record = local.records().decode(entry);
            if (record != null) {
                add(ofPage, KeyHash.fromBytes(entry.key()), record);
                pageBytes += record.size();
            }
        }
        double factor =
                Math.max(1, (double) recordsOfPart / Math.max(1, page.entries().size()));
        allBytes += page.resumeAfter() == null ? pageBytes : factor * pageBytes;
        ofPage.forEach((cause, read) ->
                found.merge(cause, page.resumeAfter() == null ? read : read.scaled(factor), WaitingRecords::plus));
    }

    private void readDueRecords() {
        if (readAll) {
            result.complete(List.copyOf(found.values()));
            return;
        }
        CompletionStage<DueTable.DuePage> due =
                local.records().due().page(null, lifetimes.nowSeconds() + 1, Integer.MAX_VALUE);
        Watched.whenComplete(due, node.loop(), (page, failure) -> {
            List<KeyHash> hashes = page == null
                    ? List.of()
                    : page.reminders().stream()
                            .map(DueTable.Reminder::hash)
                            .distinct()
                            .limit(MOST_DUE_RECORDS)
                            .toList();
            Map<Prerequisite, WaitingRecords> certain = new EnumMap<>(Prerequisite.class);
            RecordWalk.over(
                    local,
                    hashes,
                    (index, lookup) -> {
                        if (lookup instanceof Lookup.Found held) {
                            add(certain, hashes.get(index), held.record());
                        }
                    },
                    () -> completeWithAtLeast(certain));
        });
    }

    private void completeWithAtLeast(Map<Prerequisite, WaitingRecords> certain) {
        certain.forEach((cause, least) -> found.merge(
                cause, least, (sampled, counted) -> sampled.bytes() >= counted.bytes() ? sampled : counted));
        result.complete(found.values().stream().map(each -> each.scaled(1)).toList());
    }

    private void add(Map<Prerequisite, WaitingRecords> sums, KeyHash hash, StoredRecord record) {
        WaitingRecords waiting = judge(hash, record);
        if (waiting != null) {
            sums.merge(waiting.cause(), waiting, WaitingRecords::plus);
        }
    }

    /** Null for a record that clients can read. */
    private @Nullable WaitingRecords judge(KeyHash hash, StoredRecord record) {
        MovingSlots.Leftover leftover =
                local.moving().leftovers().get(local.ownership().slot(hash));
        if (leftover != null) {
            return one(
                    Prerequisite.PURGE,
                    record,
                    purgeDelay.minusNanos(node.clock().nanos() - leftover.sinceNanos()));
        }
        if (local.keyspace().isDropped(record.key())) {
            return one(Prerequisite.SWEEP, record, Duration.ZERO);
        }
        if (!lifetimes.hasEnded(record.object())) {
            return null;
        }
        // A tombstone has no expiry, and has ended when it was written.
        long dueSeconds = Math.max(
                lifetimes.keptUntilSeconds(record), record.object().context().latestSeconds());
        Bucket bucket = local.keyspace().bucketOf(record.key());
        boolean forgottenAlone = bucket != null && bucket.longestLifeSeconds() != 0;
        LifecycleConfig config = lifetimes.config();
        Duration removal = forgottenAlone ? config.ripening().plus(config.interval()) : config.longestCollection();
        Prerequisite cause = lifetimes.isKeptForFeed(record)
                ? Prerequisite.CHANGE_FEED
                : forgottenAlone ? Prerequisite.LONGEST_LIFE : Prerequisite.COLLECTION;
        return one(cause, record, removal.plusSeconds(dueSeconds - lifetimes.nowSeconds()));
    }

    private static WaitingRecords one(Prerequisite cause, StoredRecord record, Duration wait) {
        return new WaitingRecords(cause, 1, record.size(), false, wait.isNegative() ? Duration.ZERO : wait);
    }
}
