package dev.quorate.core.gc;

import dev.quorate.core.gc.ScanSchedule.ScanPlan;
import dev.quorate.core.gc.ScanSchedule.ScanResult;
import dev.quorate.core.gc.ScanSchedule.ScanScope;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.replica.Lifetimes;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.RecordWalk;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One scan of the expiry entries that are eligible. It drops or moves those that no longer hold, forgets what this node may forget alone, and gathers the
 * ended keys and the counters to fold for which it leads. Confined to the event loop.
 */
final class ExpiryScan {
    /** After an outage all owners may lead for all keys. If each took the oldest, they would do the same work. */
    private static final int MAX_KEYS_OF_OTHERS = 150_000;

    /** Leaders collect the oldest keys first. Once so many of theirs are still there, a second look-up of the younger ones would be in vain too. */
    private static final int MAX_VAIN_LOOKUPS = 256;

    private final LocalReplica local;
    private final NodeContext node;
    private final Lifetimes lifetimes;
    private final CounterFolding folding;
    private final Collector.TransactionSweep transactions;
    private final Collector.ExpiryReads expiryReads;
    // Of the present page.
    private final List<Key> expiredWithEntries = new ArrayList<>();
    private final CollectionPace pace;
    private final ScanPlan plan;
    private final LocalKeys localKeys;
    // Fixed for the run, so that its spans stay the same if the slots are split.
    private final int log2Slots;
    private final ChunkBuilder chunk;
    private final int chunkKeys;
    private long beganNanos;
    private DueTable.@Nullable Reminder position;
    private boolean complete;
    private boolean unreadable;
    private long lookUps;
    // Keys that it has gathered, and entries that it has dropped or moved.
    private long handled;
    private long waitingKeys;
    private int keysOfOthers;
    private long vainLookUps;
    private boolean askedForWatermark;
    // The oldest entries of keys that it should have gathered and could not, of those that a later scan must meet
    // again,
    // and of the removals that storage has refused.
    private int oldestLeftSeconds = DueTable.NEVER;
    private int oldestOpenSeconds = DueTable.NEVER;
    private int oldestRefusedSeconds = DueTable.NEVER;
    private long bytesForLinks;

    ExpiryScan(
            CollectionContext context,
            CounterFolding folding,
            Collector.TransactionSweep transactions,
            Collector.ExpiryReads expiryReads,
            ScanPlan plan) {
        this.expiryReads = expiryReads;
        this.transactions = transactions;
        this.local = context.members().local();
        this.node = local.node();
        this.lifetimes = local.lifetimes();
        this.folding = folding;
        this.pace = context.pace();
        this.plan = plan;
        this.localKeys = new LocalKeys(node.ring().state().buckets());
        this.log2Slots = node.table().log2Slots();
        this.chunk = new ChunkBuilder(log2Slots);
        this.chunkKeys = context.chunkKeys();
        this.beganNanos = node.clock().nanos();
        this.position = plan.fromSeconds() == 0 ? null : new DueTable.Reminder(plan.fromSeconds() - 1, KeyHash.HIGHEST);
        this.complete = plan.fromSeconds() >= plan.eligibleBeforeSeconds();
    }

    ScanPlan plan() {
        return plan;
    }

    LocalKeys localKeys() {
        return localKeys;
    }

    /** The spans in which it may find keys, apart from those of hints and of slots that have moved. */
    List<Span> ownedSpans() {
        return Span.allOf(local.range(), log2Slots)
                .filter(span -> node.table().owns(node.self(), local.ownership().slot(span.firstHash())))
                .toList();
    }

    /** Its time ends only once it has passed all entries of its first second, so that the next scan gets further. */
    boolean hasEnded() {
        return !hasEntriesAhead()
                || stoppedSeconds() > plan.fromSeconds()
                        && hasLasted(lifetimes.config().maxScan());
    }

    /** Whether its time has run out on keys that wait for a member or a link. */
    boolean hasPassedOver() {
        return hasEntriesAhead() && handled < Math.min(waitingKeys, chunkKeys);
    }

    /** Whether more work was due than it could do. */
    boolean hasWorkAhead() {
        return hasEntriesAhead() && !hasPassedOver();
    }

    boolean hasEntriesAhead() {
        return !complete && !unreadable;
    }

    boolean isLong() {
        return lookUps >= chunkKeys;
    }

    boolean hasLasted(Duration time) {
        return node.clock().nanos() - beganNanos >= time.toNanos();
    }

    void disregardTimeSince(long nanos) {
        beganNanos += node.clock().nanos() - nanos;
    }

    private int stoppedSeconds() {
        return Math.max(plan.fromSeconds(), position == null ? 0 : position.seconds());
    }

    ScanResult result() {
        int stopped = stoppedSeconds();
        int reached = complete ? plan.eligibleBeforeSeconds() : stopped;
        int oldest = complete || stopped == 0 ? oldestLeftSeconds : Math.min(oldestLeftSeconds, stopped);
        if (plan.scope() == ScanScope.NONE) {
            // No later scan of this scope would go back to the removals that storage has refused.
            reached = Math.min(reached, oldestRefusedSeconds);
        }
        return new ScanResult(reached, hasEntriesAhead(), oldest, oldestOpenSeconds, bytesForLinks);
    }

    /** Goes on until it has a chunk or {@link #hasEnded}. */
    void gather(Consumer<List<KeyBatch>> then) {
        if (hasEnded() || chunk.size() >= chunkKeys) {
            then.accept(chunk.take());
        } else {
            pace.beforeWriting(() -> readPage(() -> gather(then)));
        }
    }

    private void readPage(Runnable next) {
        long pageBeganNanos = node.clock().nanos();
        Watched.whenComplete(
                local.records().due().page(position, plan.eligibleBeforeSeconds(), chunkKeys),
                node.loop(),
                (page, failure) -> {
                    if (page == null) {
                        unreadable = true;
                        next.run();
                    } else {
                        meetAll(
                                page,
                                page.last() == null
                                        ? next
                                        : () -> pace.after(page.reminders().size(), pageBeganNanos, next));
                    }
                });
    }

    private void meetAll(DueTable.DuePage page, Runnable next) {
        List<DueTable.Reminder> entries =
                page.reminders().stream().filter(this::isWorthALookUp).toList();
        position = page.last();
        complete = position == null;
        lookUps += entries.size();
        if (isLong()) {
            pace.hurry();
        }
        RecordWalk.jointly(
                local,
                entries.stream().map(DueTable.Reminder::hash).toList(),
                (index, lookup) -> meet(entries.get(index), lookup),
                () -> {
                    List<Key> expired = List.copyOf(expiredWithEntries);
                    expiredWithEntries.clear();
                    // A fixed number of reads for each run would be a rate above which the disk fills.
                    expiryReads.read(expired, next);
                });
    }

    private boolean isWorthALookUp(DueTable.Reminder entry) {
        return plan.scope() != ScanScope.ALL
                || vainLookUps < MAX_VAIN_LOOKUPS
                || entry.seconds() >= plan.seenBeforeSeconds()
                || leads(entry);
    }

    private void meet(DueTable.Reminder entry, Lookup lookup) {
        if (lookup instanceof Lookup.Damaged) {
            leaveOpen(entry);
            return;
        }
        StoredRecord record = lookup instanceof Lookup.Found found ? found.record() : null;
        if (record != null && lifetimes.isForgettable(record.key(), record.object())) {
            forget(entry, record);
        } else if (record != null
                && lifetimes.isUnsettled(record)
                && transactions.sweeps(record, plan.eligibleBeforeSeconds())) {
            // Any owner does that, also while a member is down.
            leaveOpen(entry);
        } else if (record != null
                && lifetimes.endSeconds(record.object()) < plan.eligibleBeforeSeconds()
                && !isForgottenLater(record)
                && !lifetimes.isKeptForFeed(record)) {
            if (takes(entry, record)) {
                gatherEnded(entry, record);
            } else if (waitsForALink(record) && entry.seconds() >= plan.seenBeforeSeconds()) {
                bytesForLinks += record.size();
            }
        } else if (record == null || !folding.isNeeded(record)) {
            replace(entry, record);
        } else if (takes(entry, record)) {
            gatherForFolding(entry, record);
        }
    }

    private void forget(DueTable.Reminder entry, StoredRecord record) {
        if (local.erase(entry.hash(), record, entry.seconds())) {
            handled++;
        } else {
            leaveOpen(entry);
            oldestRefusedSeconds = Math.min(oldestRefusedSeconds, entry.seconds());
            oldestLeftSeconds = Math.min(oldestLeftSeconds, entry.seconds());
        }
    }

    /** An expired value may still have entries in indexes. It is read first, and a later scan takes its tombstone (indexes.md IX7). */
    private void gatherEnded(DueTable.Reminder entry, StoredRecord record) {
        if (!local.keyspace().indexesOf(record.key().bucketId()).isEmpty()
                && RegisterState.of(record.object()).isPresent()) {
            handled++;
            leaveOpen(entry);
            expiredWithEntries.add(record.key());
        } else {
            add(entry, record, new KeyDigest(entry.hash(), local.tree().digest(entry.hash(), record.object())));
        }
    }

    private void add(DueTable.Reminder entry, StoredRecord record, KeyDigest key) {
        handled++;
        // Storage may refuse the removal, and a tombstone's entry outlives it.
        leaveOpen(entry);
        chunk.add(key, entry.seconds(), !localKeys.contains(record));
    }

    private void gatherForFolding(DueTable.Reminder entry, StoredRecord record) {
        KeyDigest proposal = folding.propose(entry.hash(), record);
        if (proposal != null) {
            add(entry, record, proposal);
            return;
        }
        leaveOpen(entry);
        if (!askedForWatermark) {
            askedForWatermark = true;
            local.whole().report(new MoveReport.FloorWanted(node.asOf()), outcome -> {});
        }
    }

    private boolean isForgottenLater(StoredRecord record) {
        Bucket bucket = local.keyspace().bucketOf(record.key());
        return bucket != null && bucket.longestLifeSeconds() != 0;
    }

    /** As urgent as a removal. Otherwise the entries of removed keys would pile up for as long as clients keep storage busy. */
    private void replace(DueTable.Reminder entry, @Nullable StoredRecord record) {
        if (node.storage().refusal(Storage.WriteKind.CLIENT_DELETE) == null) {
            handled++;
            local.records().replaceReminder(entry, record);
        } else {
            leaveOpen(entry);
        }
    }

    private void leaveOpen(DueTable.Reminder entry) {
        oldestOpenSeconds = Math.min(oldestOpenSeconds, entry.seconds());
    }

    private boolean waitsForALink(StoredRecord record) {
        return plan.scope() == ScanScope.LOCAL && !localKeys.contains(record);
    }

    /** Whether this node is the key's first owner with a disk. */
    private boolean leads(DueTable.Reminder entry) {
        for (NodeId owner : node.table().owners(local.ownership().slot(entry.hash()))) {
            if (!node.ring().state().isVacant(owner)) {
                return owner.equals(node.self());
            }
        }
        return false;
    }

    /** Whether this scan gathers the key. If it should but cannot, it notes how long the key has waited. */
    private boolean takes(DueTable.Reminder entry, StoredRecord record) {
        boolean possible = plan.scope() != ScanScope.NONE && !waitsForALink(record);
        boolean own = leads(entry);
        if (own
                || entry.seconds()
                        < plan.eligibleBeforeSeconds()
                                - lifetimes.config().takeOver().toSeconds()) {
            if (possible && (own || keysOfOthers < local.range().share(MAX_KEYS_OF_OTHERS))) {
                keysOfOthers += own ? 0 : 1;
                return true;
            }
            oldestLeftSeconds = Math.min(oldestLeftSeconds, entry.seconds());
        }
        if (possible) {
            leaveOpen(entry);
        } else {
            waitingKeys++;
        }
        vainLookUps++;
        return false;
    }
}
