package dev.quorate.core.changelog;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.Lifetimes;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.ChangeTable;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.WriteBatch;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Removes the entries of the change log that are too old or have no feed any more, and the oldest ones when the log is full (changes.md X9). It is not
 * throttled, since it has to keep up with the writes. Confined to the event loop.
 */
final class ChangeTrim {
    private static final int DEFAULT_PART_OF_STORAGE = 20;

    /** The storage shrinks to the size of the data when another program fills the disk. */
    private static final long SMALLEST_DEFAULT_BYTES = 4 << 20;

    /** A log may grow to this size even on a full disk, so that consumers that keep up see the deletes. */
    private static final long SMALLEST_LIMIT_BYTES = 1 << 20;

    /** A bucket loses entries that are so much newer than the oldest of another one. An exact order would take a read for each entry. */
    private static final long ORDER_TOLERANCE = HybridClock.ofMillis(1000);

    /** Trimming for size begins this far below the limit, or a sixteenth of it, and ends twice as far below. */
    private static final long LARGEST_SLACK_BYTES = 4 << 20;

    /** After about a page of entries, unless the log is full. */
    private static final Duration PAUSE = Duration.ofMillis(2);

    private static final int ENTRIES_BETWEEN_PAUSES = 512;
    private static final Duration EVICTION_SHOWN = Duration.ofMinutes(10);
    private static final long HIGHEST_STAMP = Long.MAX_VALUE - 1;

    private final LocalReplica local;
    private final NodeContext node;
    private final ChangeTable table;
    private final Metrics.Counter evicted;
    // By bucket, a stamp up to which it has no entries.
    private final SortedMap<Integer, Long> emptyTo = new TreeMap<>();
    private long limitBytes = Long.MAX_VALUE;
    // The size of the log when the disk became full.
    private long fullDiskBytes = Long.MAX_VALUE;
    private int entriesSincePause;
    private long evictsUntilNanos;
    private boolean running;
    // Runs when the whole log has been removed; null unless that is wanted.
    private @Nullable Runnable whenWiped;
    // The present pass goes up to this stamp. The size is that of the entries up to there.
    private long passEnd;
    private long passBytes;

    ChangeTrim(LocalReplica local) {
        this.local = local;
        this.node = local.node();
        this.table = local.changes().table();
        this.evictsUntilNanos = node.clock().nanos();
        this.evicted = node.metrics()
                .counter("changes_evicted_total", "Entries of the change log removed early for lack of room");
        local.changes().onGrowth(() -> {
            if (!running && exceeds(1)) {
                running = true;
                node.loop().after(Duration.ZERO, this::beginPass);
            }
        });
    }

    void tick() {
        long configured = local.lifetimes().config().maxChangeLogBytes();
        long ofNode = configured != 0
                ? configured
                : Math.max(SMALLEST_DEFAULT_BYTES, node.storage().space().limitBytes() / DEFAULT_PART_OF_STORAGE);
        long usual = ChangeTable.shareOf(ofNode, local.range());
        boolean full = node.storage().refusal(Storage.WriteKind.BACKGROUND) == Storage.Pressure.STORAGE_FULL;
        if (!full) {
            fullDiskBytes = Long.MAX_VALUE;
        } else if (fullDiskBytes == Long.MAX_VALUE) {
            fullDiskBytes = Math.max(SMALLEST_LIMIT_BYTES, table.bytes());
        }
        limitBytes = Math.min(usual, fullDiskBytes);
        if (!running && mayWrite()) {
            WriteBatch batch = new WriteBatch();
            table.saveSize(batch);
            if (!batch.changes().isEmpty()) {
                node.commitWithoutWaiting(batch);
            }
            beginPass();
        }
    }

    /** Removes all entries, also those with stamps in the future, beginning with the next pass. A later call takes the place of this one. */
    void wipe(Runnable then) {
        whenWiped = then;
    }

    private void wipe(List<Integer> buckets, long after, Runnable then) {
        if (buckets.isEmpty()) {
            emptyTo.clear();
            running = false;
            if (whenWiped == then) {
                whenWiped = null;
                then.run();
            }
            return;
        }
        int bucketId = buckets.get(0);
        Watched.whenComplete(table.page(bucketId, after, HIGHEST_STAMP), node.loop(), (page, failure) -> {
            if (page == null || !mayWrite()) {
                running = false;
                return;
            }
            WriteBatch batch = new WriteBatch();
            table.removeDamaged(batch, bucketId, page);
            page.entries().forEach(entry -> table.remove(batch, entry));
            table.forgetTrimming(bucketId);
            table.saveTrimmed(batch);
            node.commitWithoutWaiting(batch);

            boolean ended = page.coveredTo() == HIGHEST_STAMP;
            List<Integer> left = buckets.subList(ended ? 1 : 0, buckets.size());
            node.loop().after(PAUSE, () -> wipe(left, ended ? 0 : page.coveredTo(), then));
        });
    }

    private boolean mayWrite() {
        return node.storage().refusal(Storage.WriteKind.REPLICA_MERGE) == null;
    }

    private boolean exceeds(int slacks) {
        return table.bytes() > limitBytes - slacks * Math.min(limitBytes / 16, LARGEST_SLACK_BYTES);
    }

    private void beginPass() {
        running = true;
        passEnd = local.hybridClock().next();
        passBytes = table.bytes();
        step();
    }

    private void step() {
        if (whenWiped != null) {
            wipe(table.buckets(), 0, whenWiped);
            return;
        }
        List<Integer> oldestFirst = table.buckets().stream()
                .filter(id -> emptyTo(id) < passEnd)
                .sorted(Comparator.comparingLong(this::emptyTo))
                .toList();
        Integer outdated = oldestFirst.stream()
                .filter(id -> emptyTo(id) < outdatedTo(id))
                .findFirst()
                .orElse(null);
        if (outdated != null) {
            trim(outdated, 0);
        } else if (oldestFirst.isEmpty()) {
            table.correctSize(passBytes);
            running = false;
        } else if (exceeds(2)) {
            trim(oldestFirst.get(0), oldestFirst.size() == 1 ? passEnd : emptyTo(oldestFirst.get(1)) + ORDER_TOLERANCE);
        } else {
            running = false;
        }
    }

    private long emptyTo(int bucketId) {
        return emptyTo.getOrDefault(bucketId, 0L);
    }

    private long outdatedTo(int bucketId) {
        ChangeFeed feed = local.keyspace().feedOf(bucketId);
        return feed.isOn()
                ? Lifetimes.hybridTimeOf(local.nowSeconds() - local.lifetimes().keptSeconds(feed))
                : Long.MAX_VALUE;
    }

    /** @param evictableTo entries up to this stamp may go for lack of room */
    private void trim(int bucketId, long evictableTo) {
        // Without a feed, the bucket is forgotten after its last entry, which may be later than the pass.
        boolean off = !local.keyspace().feedOf(bucketId).isOn();
        long ring = node.asOf();
        long last = off ? local.hybridClock().next() : passEnd;
        Watched.whenComplete(table.page(bucketId, emptyTo(bucketId), last), node.loop(), (page, failure) -> {
            if (page == null || !mayWrite()) {
                running = false;
                return;
            }
            long before = table.bytes();
            WriteBatch batch = removals(bucketId, page, evictableTo);
            passBytes -= before - table.bytes();
            boolean gone = off && ring == node.asOf() && page.coveredTo() == last;
            if (gone) {
                table.forget(bucketId);
                emptyTo.remove(bucketId);
            }
            if (gone || !batch.changes().isEmpty()) {
                table.saveTrimmed(batch);
                node.commitWithoutWaiting(batch);
            }
            node.loop().after(exceeds(1) ? Duration.ZERO : pauseAfter(page), this::step);
        });
    }

    /** A page of storage has the entries of all loops. If those of the others counted, more loops would not trim more entries. */
    private Duration pauseAfter(ChangeTable.LogPage page) {
        entriesSincePause += page.entries().size();
        if (entriesSincePause < ENTRIES_BETWEEN_PAUSES) {
            return Duration.ZERO;
        }
        entriesSincePause = 0;
        return PAUSE;
    }

    /** Whether entries have gone for lack of room within the last minutes. */
    boolean evicts() {
        return node.clock().nanos() - evictsUntilNanos < 0;
    }

    private WriteBatch removals(int bucketId, ChangeTable.LogPage page, long evictableTo) {
        WriteBatch batch = new WriteBatch();
        table.removeDamaged(batch, bucketId, page);
        long outdatedTo = outdatedTo(bucketId);
        emptyTo.put(bucketId, page.coveredTo());
        for (ChangeTable.LogEntry entry : page.entries()) {
            if (entry.stamp() > outdatedTo) {
                if (entry.stamp() > evictableTo || !exceeds(2)) {
                    emptyTo.put(bucketId, entry.stamp() - 1);
                    break;
                }
                evicted.increment();
                evictsUntilNanos = node.clock().nanos() + EVICTION_SHOWN.toNanos();
            }
            table.remove(batch, entry);
        }
        return batch;
    }
}
