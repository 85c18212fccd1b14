package dev.quorate.core.changelog;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.ChangeLog;
import dev.quorate.core.replica.Lifetimes;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.RecordWalk;
import dev.quorate.core.replica.SweepPace;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.util.List;

/**
 * One pass through all records of a shard after an existing bucket got a feed (changes.md X10). It adds reminders for the expiries of earlier values, and logs
 * what this node stored before the news of the feed reached it. Confined to the event loop.
 */
final class FeedBackfill {
    private static final Bytes KEY = Bytes.utf8("changes-backfill");

    /**
     * Feeds are named by the ring since which they exist.
     *
     * @param reached the latest feed that needs no pass any more
     * @param goal the latest feed of the present pass
     * @param position the last hash that it has passed; empty at its start
     */
    private record BackfillState(long reached, long goal, Bytes position) {
        static BackfillState decode(Bytes stored) {
            ByteReader in = new ByteReader(stored);
            return new BackfillState(in.varint(), in.varint(), in.sized("position"));
        }

        Bytes encode() {
            ByteWriter out = new ByteWriter(48);
            out.varint(reached);
            out.varint(goal);
            out.sized(position);
            return out.bytes();
        }
    }

    private final LocalReplica local;
    private final NodeContext node;
    private final ChangeLog log;
    private final BackgroundThrottle throttle;
    private BackfillState state = new BackfillState(0, 0, Bytes.EMPTY);
    // Also until the stored state is read.
    private boolean running = true;
    private boolean repeatsPage;

    FeedBackfill(LocalReplica local, BackgroundThrottle throttle) {
        this.local = local;
        this.node = local.node();
        this.log = local.changes();
        this.throttle = throttle;
        node.metrics()
                .gauge(
                        "changes_backfill_running",
                        "Event loops that still look for expiries from before a change feed",
                        () -> state.reached() < wanted() ? 1 : 0);
    }

    /** With another number of loops, a pass that was under way begins again. */
    static void divide(ShardEntries entries) {
        List<Bytes> former = entries.take(KEY);
        if (former.size() == entries.formerLoops()) {
            long reached = former.stream()
                    .mapToLong(stored -> BackfillState.decode(stored).reached())
                    .min()
                    .orElseThrow();
            for (ShardRange range : entries.ranges()) {
                entries.put(
                        range,
                        KEY,
                        former.size() == range.loops()
                                ? former.get(range.loop())
                                : new BackfillState(reached, reached, Bytes.EMPTY).encode());
            }
        }
    }

    void load() {
        Watched.whenComplete(node.storage().get(Table.META, KEY), node.loop(), (stored, failure) -> {
            state = stored == null ? state : BackfillState.decode(stored);
            running = false;
        });
    }

    void tick() {
        if (!running) {
            nextPage();
        }
    }

    /** A backup saves the expiries with the values, and scans after its first cursor. So a feed that is only held needs no pass. */
    private long wanted() {
        return local.keyspace().buckets().stream()
                .map(Bucket::feed)
                .filter(feed -> feed.isSet() && feed.sinceSeconds() != 0)
                .mapToLong(ChangeFeed::sinceRing)
                .max()
                .orElse(0);
    }

    private void nextPage() {
        long wanted = wanted();
        running = state.reached() < wanted;
        if (!running) {
            return;
        }
        if (state.goal() < wanted) {
            state = new BackfillState(state.reached(), wanted, Bytes.EMPTY);
        }
        Storage.KeyRange rest =
                state.position().isEmpty() ? Storage.KeyRange.ALL : Storage.KeyRange.ALL.after(state.position());
        Watched.whenComplete(node.storage().scan(Table.DATA, rest, SweepPace.PAGE), node.loop(), (page, failure) -> {
            if (page == null) {
                running = false;
                return;
            }
            List<KeyHash> hashes = page.entries().stream()
                    .filter(this::needsLook)
                    .map(entry -> KeyHash.fromBytes(entry.key()))
                    .toList();
            repeatsPage = false;
            RecordWalk.over(local, hashes, (index, lookup) -> meet(hashes.get(index), lookup), () -> passed(page));
        });
    }

    private boolean needsLook(Storage.Entry entry) {
        StoredRecord record = local.records().decode(entry);
        return record != null
                && log.feedOf(record).sinceRing() > state.reached()
                && (ChangeLog.nextExpiry(record) != DueTable.NEVER || wasMissed(record));
    }

    /** A restart moves the hybrid time ahead, so the wall time of the context is the better one. Linearizable keys have none. */
    private static int writtenSeconds(VersionedObject object) {
        return Ballots.areIn(object)
                ? object.siblings().stream()
                        .mapToInt(Lifetimes::writtenSeconds)
                        .max()
                        .orElse(0)
                : object.context().latestSeconds();
    }

    private boolean wasMissed(StoredRecord record) {
        ChangeFeed feed = log.feedOf(record);
        return feed.isOn() && record.changedSeconds() == 0 && writtenSeconds(record.object()) > feed.sinceSeconds();
    }

    private boolean mayWrite() {
        return node.storage().refusal(Storage.WriteKind.BACKGROUND) == null;
    }

    private void meet(KeyHash hash, Lookup lookup) {
        if (lookup instanceof Lookup.Damaged || !mayWrite()) {
            repeatsPage = true;
        } else if (lookup instanceof Lookup.Found found) {
            WriteBatch batch = new WriteBatch();
            int expiry = ChangeLog.nextExpiry(found.record());
            if (wasMissed(found.record())) {
                log.logAgain(batch, hash, found.record());
            } else if (expiry != DueTable.NEVER) {
                log.expiries().add(batch, expiry, hash);
                node.commitWithoutWaiting(batch);
            }
        }
    }

    private void passed(Storage.Page page) {
        if (repeatsPage || !mayWrite()) {
            running = false;
            return;
        }
        Bytes last = page.resumeAfter();
        state = last == null
                ? new BackfillState(state.goal(), state.goal(), Bytes.EMPTY)
                : new BackfillState(state.reached(), state.goal(), last);
        node.commitWithoutWaiting(WriteBatch.put(Table.META, KEY, state.encode()));
        SweepPace.after(page, throttle, this::nextPage);
    }
}
