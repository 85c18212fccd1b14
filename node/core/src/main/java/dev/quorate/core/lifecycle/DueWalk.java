package dev.quorate.core.lifecycle;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.replica.Lifetimes;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.StoredRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One walk through the reminders that are due. It drops or moves those that no longer hold, forgets what this node may forget alone, and gathers the
 * ended keys and the counters to fold for which it leads. Confined to the event loop.
 */
final class DueWalk {
    /** Of a node: with runs of up to ten minutes, enough for 2500 deletes a second. */
    private static final int MAX_KEYS = 1_500_000;

    /** After an outage all owners may lead for all keys. If each took the oldest, they would do the same work. */
    private static final int MAX_KEYS_OF_OTHERS = MAX_KEYS / 10;

    private final LocalReplica local;
    private final NodeContext node;
    private final Lifetimes lifetimes;
    private final Vouching vouching;
    private final Folding folding;
    private final BackgroundThrottle throttle;
    private final boolean gathers;
    private final int ripeSeconds;
    private final Candidates candidates;
    private DueTable.@Nullable Reminder position;
    private int keysOfOthers;
    private boolean askedForFloor;
    private int oldestLeftSeconds = DueTable.NEVER;

    /**
     * @param gathers false if no run can succeed now
     * @param after where an earlier walk has ended; null to begin with the oldest
     */
    DueWalk(
            LocalReplica local,
            Vouching vouching,
            Folding folding,
            BackgroundThrottle throttle,
            boolean gathers,
            DueTable.@Nullable Reminder after) {
        this.local = local;
        this.node = local.node();
        this.lifetimes = local.lifetimes();
        this.vouching = vouching;
        this.folding = folding;
        this.throttle = throttle;
        this.gathers = gathers;
        this.candidates = new Candidates(node.table().log2Slots());
        this.position = after;
        this.ripeSeconds = (int) Math.max(
                0, lifetimes.nowSeconds() - lifetimes.config().ripening().toSeconds());
    }

    Candidates candidates() {
        return candidates;
    }

    /** Whether it has gathered as many keys as one run takes, so that more may be waiting. */
    boolean isFull() {
        return candidates.size() >= local.range().share(MAX_KEYS);
    }

    /** The last reminder that it met. */
    DueTable.@Nullable Reminder position() {
        return position;
    }

    /** When the oldest key ended for which this node should lead, and which it did not gather; {@link DueTable#NEVER} if there is none. */
    int oldestLeftSeconds() {
        return oldestLeftSeconds;
    }

    void run(Runnable done) {
        if (position != null && position.seconds() >= ripeSeconds) {
            // The clock was set back.
            done.run();
            return;
        }
        Watched.whenComplete(local.records().due().page(position, ripeSeconds), node.loop(), (page, failure) -> {
            if (page == null) {
                done.run();
                return;
            }
            List<DueTable.Reminder> reminders = page.reminders();
            RecordWalk.over(
                    local,
                    reminders.stream().map(DueTable.Reminder::hash).toList(),
                    (index, lookup) -> meet(reminders.get(index), lookup),
                    () -> {
                        if (page.last() != null || !reminders.isEmpty()) {
                            position = page.last() != null ? page.last() : reminders.get(reminders.size() - 1);
                        }
                        if (page.last() == null || isFull()) {
                            done.run();
                        } else {
                            throttle.after(BackgroundActivity.COLLECTION, reminders.size(), 0, () -> run(done));
                        }
                    });
        });
    }

    private void meet(DueTable.Reminder reminder, Lookup lookup) {
        if (lookup instanceof Lookup.Damaged) {
            return;
        }
        StoredRecord record = lookup instanceof Lookup.Found found ? found.record() : null;
        if (record != null && lifetimes.isForgettable(record.key(), record.object())) {
            if (vouching.erase(reminder.hash(), record)) {
                replace(reminder, null);
            }
        } else if (record != null
                && lifetimes.endSeconds(record.object()) < ripeSeconds
                && !isForgottenLater(record)
                && !lifetimes.isKeptForFeed(record)) {
            if (takes(reminder)) {
                candidates.add(
                        reminder,
                        new KeyDigest(reminder.hash(), local.tree().digest(reminder.hash(), record.object())),
                        !Ballots.areIn(record.object()));
            }
        } else if (record == null || !folding.isNeeded(record)) {
            replace(reminder, record);
        } else if (takes(reminder)) {
            gatherForFolding(reminder, record);
        }
    }

    private void gatherForFolding(DueTable.Reminder reminder, StoredRecord record) {
        KeyDigest proposal = folding.propose(reminder.hash(), record);
        if (proposal != null) {
            candidates.add(reminder, proposal, true);
        } else if (!askedForFloor) {
            askedForFloor = true;
            local.whole().report(new MoveReport.FloorWanted(node.asOf()), outcome -> {});
        }
    }

    private boolean isForgottenLater(StoredRecord record) {
        Bucket bucket = local.keyspace().bucketOf(record.key());
        return bucket != null && bucket.longestLifeSeconds() != 0;
    }

    /** Drops the reminder, and adds the one that the record needs now. */
    private void replace(DueTable.Reminder reminder, @Nullable StoredRecord record) {
        if (node.storage().refusal(Storage.WriteKind.BACKGROUND_DELETE) == null) {
            WriteBatch batch = new WriteBatch();
            local.records().due().delete(batch, reminder);
            if (record != null) {
                local.records().due().index(batch, reminder.hash(), null, record);
            }
            node.commitWithoutWaiting(batch);
        }
    }

    /** Whether this node is the slot's first owner with a disk. */
    private boolean leads(int slot) {
        for (NodeId owner : node.table().owners(slot)) {
            if (!node.ring().state().isVacant(owner)) {
                return owner.equals(node.self());
            }
        }
        return false;
    }

    /** Whether this walk gathers the key. If it should but cannot, it notes how long the key has waited. */
    private boolean takes(DueTable.Reminder reminder) {
        boolean own = leads(local.ownership().slot(reminder.hash()));
        if (!own
                && reminder.seconds()
                        >= ripeSeconds - lifetimes.config().takeOver().toSeconds()) {
            return false;
        }
        if (gathers && (own || keysOfOthers++ < local.range().share(MAX_KEYS_OF_OTHERS))) {
            return true;
        }
        oldestLeftSeconds = Math.min(oldestLeftSeconds, reminder.seconds());
        return false;
    }
}
