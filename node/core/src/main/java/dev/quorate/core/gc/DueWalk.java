package dev.quorate.core.gc;

import dev.quorate.core.gc.WalkHistory.WalkPlan;
import dev.quorate.core.gc.WalkHistory.WalkResult;
import dev.quorate.core.gc.WalkHistory.WalkScope;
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
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One walk through the reminders that are due. It drops or moves those that no longer hold, forgets what this node may forget alone, and gathers the
 * ended keys and the counters to fold for which it leads. Confined to the event loop.
 */
final class DueWalk {
    /** After an outage all owners may lead for all keys. If each took the oldest, they would do the same work. */
    private static final int MAX_KEYS_OF_OTHERS = 150_000;

    /** Leaders collect the oldest keys first. Once so many of theirs are still there, a second look at the younger ones would be in vain too. */
    private static final int MAX_VAIN_LOOKS = 256;

    private final LocalReplica local;
    private final NodeContext node;
    private final Lifetimes lifetimes;
    private final Folding folding;
    private final Collector.TransactionSweep transactions;
    private final CollectionPace pace;
    private final WalkPlan plan;
    private final HomeKeys home;
    private final Candidates candidates;
    private final int portionKeys;
    private final long beganNanos;
    private DueTable.@Nullable Reminder position;
    private boolean complete;
    private boolean unreadable;
    private long lookUps;
    // Keys that it has gathered, and reminders that it has dropped or moved.
    private long handled;
    private long waitingKeys;
    private int keysOfOthers;
    private long vainLooks;
    private boolean askedForFloor;
    private int oldestLeftSeconds = DueTable.NEVER;
    private int oldestOpenSeconds = DueTable.NEVER;
    private int oldestRefusedSeconds = DueTable.NEVER;
    private long bytesForLinks;

    DueWalk(
            LocalReplica local,
            Folding folding,
            Collector.TransactionSweep transactions,
            CollectionPace pace,
            WalkPlan plan) {
        this.transactions = transactions;
        this.local = local;
        this.node = local.node();
        this.lifetimes = local.lifetimes();
        this.folding = folding;
        this.pace = pace;
        this.plan = plan;
        this.home = new HomeKeys(node.ring().state().buckets());
        this.candidates = new Candidates(node.table().log2Slots());
        this.portionKeys = local.range().share(lifetimes.config().portionKeys());
        this.beganNanos = node.clock().nanos();
        this.position = plan.fromSeconds() == 0 ? null : new DueTable.Reminder(plan.fromSeconds() - 1, KeyHash.HIGHEST);
        this.complete = plan.fromSeconds() >= plan.ripeSeconds();
    }

    WalkPlan plan() {
        return plan;
    }

    HomeKeys home() {
        return home;
    }

    /** Its time ends only once it has passed all reminders of its first second, so that the next walk gets further. */
    boolean hasEnded() {
        return !hasRemindersAhead()
                || stoppedSeconds() > plan.fromSeconds()
                        && hasLasted(lifetimes.config().longestWalk());
    }

    /** Whether its time has run out on keys that wait for a member or a link. */
    boolean hasPassedOver() {
        return hasRemindersAhead() && handled < Math.min(waitingKeys, portionKeys);
    }

    /** Whether more work was due than it could do. */
    boolean hasWorkAhead() {
        return hasRemindersAhead() && !hasPassedOver();
    }

    boolean hasRemindersAhead() {
        return !complete && !unreadable;
    }

    boolean isLong() {
        return lookUps >= portionKeys;
    }

    boolean hasLasted(Duration time) {
        return node.clock().nanos() - beganNanos >= time.toNanos();
    }

    private int stoppedSeconds() {
        return Math.max(plan.fromSeconds(), position == null ? 0 : position.seconds());
    }

    WalkResult result() {
        int stopped = stoppedSeconds();
        int reached = complete ? plan.ripeSeconds() : stopped;
        int oldest = complete || stopped == 0 ? oldestLeftSeconds : Math.min(oldestLeftSeconds, stopped);
        if (plan.scope() == WalkScope.NONE) {
            // No later walk of this scope would go back to the removals that storage has refused.
            reached = Math.min(reached, oldestRefusedSeconds);
        }
        return new WalkResult(reached, hasRemindersAhead(), oldest, oldestOpenSeconds, bytesForLinks);
    }

    /** Walks on until it has a portion or {@link #hasEnded}. */
    void gather(Consumer<List<KeyBatch>> then) {
        if (hasEnded() || candidates.size() >= portionKeys) {
            then.accept(candidates.take());
        } else {
            pace.beforeWriting(() -> readPage(() -> gather(then)));
        }
    }

    private void readPage(Runnable next) {
        long pageBeganNanos = node.clock().nanos();
        Watched.whenComplete(
                local.records().due().page(position, plan.ripeSeconds(), portionKeys), node.loop(), (page, failure) -> {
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
        List<DueTable.Reminder> reminders =
                page.reminders().stream().filter(this::isWorthALook).toList();
        position = page.last();
        complete = position == null;
        lookUps += reminders.size();
        if (isLong()) {
            pace.hurry();
        }
        RecordWalk.jointly(
                local,
                reminders.stream().map(DueTable.Reminder::hash).toList(),
                (index, lookup) -> meet(reminders.get(index), lookup),
                next);
    }

    private boolean isWorthALook(DueTable.Reminder reminder) {
        return plan.scope() != WalkScope.ALL
                || vainLooks < MAX_VAIN_LOOKS
                || reminder.seconds() >= plan.knownBeforeSeconds()
                || leads(reminder);
    }

    private void meet(DueTable.Reminder reminder, Lookup lookup) {
        if (lookup instanceof Lookup.Damaged) {
            leaveOpen(reminder);
            return;
        }
        StoredRecord record = lookup instanceof Lookup.Found found ? found.record() : null;
        if (record != null && lifetimes.isForgettable(record.key(), record.object())) {
            forget(reminder, record);
        } else if (record != null && lifetimes.isUnsettled(record) && transactions.sweeps(record, plan.ripeSeconds())) {
            // Any owner does that, also while a member is down.
            leaveOpen(reminder);
        } else if (record != null
                && lifetimes.endSeconds(record.object()) < plan.ripeSeconds()
                && !isForgottenLater(record)
                && !lifetimes.isKeptForFeed(record)) {
            if (takes(reminder, record)) {
                add(
                        reminder,
                        record,
                        new KeyDigest(reminder.hash(), local.tree().digest(reminder.hash(), record.object())));
            } else if (waitsForALink(record) && reminder.seconds() >= plan.knownBeforeSeconds()) {
                bytesForLinks += record.size();
            }
        } else if (record == null || !folding.isNeeded(record)) {
            replace(reminder, record);
        } else if (takes(reminder, record)) {
            gatherForFolding(reminder, record);
        }
    }

    private void forget(DueTable.Reminder reminder, StoredRecord record) {
        if (local.erase(reminder.hash(), record, reminder.seconds())) {
            handled++;
        } else {
            leaveOpen(reminder);
            oldestRefusedSeconds = Math.min(oldestRefusedSeconds, reminder.seconds());
            oldestLeftSeconds = Math.min(oldestLeftSeconds, reminder.seconds());
        }
    }

    private void add(DueTable.Reminder reminder, StoredRecord record, KeyDigest key) {
        handled++;
        // Storage may refuse the removal, and a tombstone's reminder outlives it.
        leaveOpen(reminder);
        candidates.add(key, reminder.seconds(), !home.contains(record));
    }

    private void gatherForFolding(DueTable.Reminder reminder, StoredRecord record) {
        KeyDigest proposal = folding.propose(reminder.hash(), record);
        if (proposal != null) {
            add(reminder, record, proposal);
            return;
        }
        leaveOpen(reminder);
        if (!askedForFloor) {
            askedForFloor = true;
            local.whole().report(new MoveReport.FloorWanted(node.asOf()), outcome -> {});
        }
    }

    private boolean isForgottenLater(StoredRecord record) {
        Bucket bucket = local.keyspace().bucketOf(record.key());
        return bucket != null && bucket.longestLifeSeconds() != 0;
    }

    /** As urgent as a removal. Otherwise the reminders of removed keys would pile up for as long as clients keep storage busy. */
    private void replace(DueTable.Reminder reminder, @Nullable StoredRecord record) {
        if (node.storage().refusal(Storage.WriteKind.CLIENT_DELETE) == null) {
            handled++;
            local.records().replaceReminder(reminder, record);
        } else {
            leaveOpen(reminder);
        }
    }

    private void leaveOpen(DueTable.Reminder reminder) {
        oldestOpenSeconds = Math.min(oldestOpenSeconds, reminder.seconds());
    }

    private boolean waitsForALink(StoredRecord record) {
        return plan.scope() == WalkScope.HOME && !home.contains(record);
    }

    /** Whether this node is the key's first owner with a disk. */
    private boolean leads(DueTable.Reminder reminder) {
        for (NodeId owner : node.table().owners(local.ownership().slot(reminder.hash()))) {
            if (!node.ring().state().isVacant(owner)) {
                return owner.equals(node.self());
            }
        }
        return false;
    }

    /** Whether this walk gathers the key. If it should but cannot, it notes how long the key has waited. */
    private boolean takes(DueTable.Reminder reminder, StoredRecord record) {
        boolean possible = plan.scope() != WalkScope.NONE && !waitsForALink(record);
        boolean own = leads(reminder);
        if (own
                || reminder.seconds()
                        < plan.ripeSeconds() - lifetimes.config().takeOver().toSeconds()) {
            if (possible && (own || keysOfOthers < local.range().share(MAX_KEYS_OF_OTHERS))) {
                keysOfOthers += own ? 0 : 1;
                return true;
            }
            oldestLeftSeconds = Math.min(oldestLeftSeconds, reminder.seconds());
        }
        if (possible) {
            leaveOpen(reminder);
        } else {
            waitingKeys++;
        }
        vainLooks++;
        return false;
    }
}
