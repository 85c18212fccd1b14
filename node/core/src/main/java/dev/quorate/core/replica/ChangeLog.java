package dev.quorate.core.replica;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.ChangeTable;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.storage.ExpiryTable;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.CounterBase;
import dev.quorate.core.version.CounterState;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.Tally;
import dev.quorate.core.version.VersionedObject;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decides what one shard writes to its change log: changes, copies, expiries and locks (changes.md X1, X5, X7 and X13). Confined to the event loop. */
public final class ChangeLog {
    /** The age of a record that has not changed since its feed was turned on. */
    private static final int LONG_AGO = 1;

    /** If the time goes back by at most this much, the feeds only wait for it to catch up. */
    private static final int LONGEST_STANDSTILL_SECONDS = 10;

    private final LocalReplica local;
    private final NodeContext node;
    private final Lifetimes lifetimes;
    private final HybridClock clock;
    private final ChangeTable table;
    private final ExpiryTable expiries;
    private final LoggedKeys loggedKeys = new LoggedKeys();
    // Apart from the changes, since consumers skip the entry of a lock.
    private final LoggedKeys loggedLocks = new LoggedKeys();
    private final Metrics.Counter logged;
    private final Metrics.Counter locksLogged;
    private int loggedKeysSinceSeconds;
    private boolean suspended;
    private Runnable onGrowth = () -> {};
    private Consumer<ChangeTable.LogEntry> onEntry = entry -> {};

    ChangeLog(LocalReplica local) {
        this.local = local;
        this.node = local.node();
        this.lifetimes = local.lifetimes();
        this.clock = local.hybridClock();
        this.table = new ChangeTable(node.storage());
        this.expiries = new ExpiryTable(node.storage());
        this.logged = node.metrics().counter("changes_logged_total", "Entries added to the change log");
        this.locksLogged = node.metrics().counter("changes_locks_total", "Locks of transactions logged for backups");
        node.metrics().gauge("changes_log_bytes", "Size of the change log", table::bytes);
        followRing();
        node.ring().onChange((before, now) -> {
            if (!before.buckets().equals(now.buckets())) {
                // The entries of a feed that is turned off go, and no longer stand for later changes.
                forgetLoggedKeys();
            }
            followRing();
        });
    }

    private void followRing() {
        local.records().logTo(hasFeeds() ? this::note : null);
    }

    public boolean hasFeeds() {
        return local.keyspace().buckets().stream()
                .anyMatch(bucket -> bucket.feed().isOn());
    }

    public ChangeTable table() {
        return table;
    }

    public ExpiryTable expiries() {
        return expiries;
    }

    /** The listener runs after each new entry, before its batch is committed. */
    public void onGrowth(Runnable listener) {
        onGrowth = listener;
    }

    /** As {@link #onGrowth}, for the wake-ups. */
    void onEntry(Consumer<ChangeTable.LogEntry> listener) {
        onEntry = listener;
    }

    /** The second by which feeds judge expiry. It stands still while the time is a little behind it, since an expiry is logged only once (clocks.md Z5). */
    public int nowSeconds() {
        return local.clockMark().advanceFeeds(node.time().isKnown() ? lifetimes.nowSeconds() : LONG_AGO);
    }

    private int longestStandstillSeconds() {
        return Math.min(LONGEST_STANDSTILL_SECONDS, lifetimes.marginSeconds());
    }

    /** Whether the feeds have gone by a time that is too far ahead of the present one to wait for it. */
    public boolean isAhead() {
        int feedSeconds = local.clockMark().feedSeconds();
        return feedSeconds != 0 && feedSeconds - longestStandstillSeconds() > lifetimes.nowSeconds();
    }

    /** While the log is suspended, it takes entries but serves no pages. */
    public void suspend(boolean suspends) {
        suspended = suspends;
        forgetLoggedKeys();
    }

    /** Whether a page may end at that stamp. One from a time that has been taken back would put the reader ahead of all entries to come. */
    boolean servesUpTo(long stamp) {
        return node.time().isKnown() && !suspended && !isAhead() && !clock.isFarAhead(stamp);
    }

    /** A record as a scan gets it. A coordinator with a slower clock must not show a value whose expiry was logged before the consumer's cursor (X11). */
    VersionedObject toScan(StoredRecord record) {
        boolean hides = feedOf(record).isOn() && !Ballots.areIn(record.object());
        return hides ? Lifetimes.shownAt(record.object(), nowSeconds()) : record.object();
    }

    /** A record as an exchange sends it. */
    public Compared.KeyedObject toExchange(StoredRecord record) {
        return new Compared.KeyedObject(
                record.key(), record.object(), feedOf(record).isOn() ? changedSeconds(record) : 0);
    }

    /**
     * Whether a record that this node lacks keeps its age. An ordinary repair counts as a change, since the scan with which a consumer began may have
     * missed a write that few owners had.
     */
    boolean isCopy(PeerRequest.Replicate request, KeyHash hash) {
        return request.changedSeconds() != 0
                && (request.moveAttempt() != null
                        || local.recovering().mayLack(hash)
                        || local.ownership().isAddedOwner(request.key(), hash));
    }

    /** Only a copy and an expiry arrive here with a time. */
    private StoredRecord note(
            WriteBatch batch, KeyHash hash, @Nullable StoredRecord held, StoredRecord record, boolean digestChanged) {
        ChangeFeed feed = feedOf(record);
        if (!feed.isOn()) {
            return record;
        }
        if (LockCounts.locksForWrite(held, record)) {
            logLock(batch, record.key(), hash);
        }
        if (!digestChanged || !isChange(held, record)) {
            StoredRecord same =
                    held == null || record.changedSeconds() != 0 ? record : record.changedAt(held.changedSeconds());
            // A locked value does not expire, so its entry for that may have been dropped meanwhile.
            if (held != null && RegisterState.isLocked(held.object())) {
                expiries.add(batch, nextExpiry(same), hash);
            }
            return same;
        }
        int nowSeconds = nowSeconds();
        local.clockMark().coverFeedsIn(batch, 0);
        int copiedSeconds = held == null ? record.changedSeconds() : 0;
        if (copiedSeconds == 0) {
            logChange(batch, hash, record, nowSeconds);
        } else if (copiedSeconds >= nowSeconds - lifetimes.keptSeconds(feed)) {
            // The copy may be the only trace of a change that a consumer has not read (changes.md X5).
            append(batch, record.key(), hash, copiedSeconds);
        }
        // A time that is ahead of this node's clock could hide an expiry that is still to come here.
        StoredRecord dated = record.changedAt(copiedSeconds == 0 ? nowSeconds : Math.min(copiedSeconds, nowSeconds));
        int expiry = nextExpiry(dated);
        if (expiry != DueTable.NEVER && (held == null || held.changedSeconds() == 0 || nextExpiry(held) > expiry)) {
            expiries.add(batch, expiry, hash);
        }
        return dated;
    }

    /** Whether a record with a new digest is logged, whoever sent it. Ballots and intents change nothing that a client sees (changes.md X1). */
    private static boolean isChange(@Nullable StoredRecord held, StoredRecord record) {
        if (!Ballots.areIn(record.object())) {
            return true;
        }
        RegisterState before = RegisterState.of(held == null ? null : held.object());
        RegisterState after = RegisterState.of(record.object());
        return before.version() != after.version() || before.expiryMillis() != after.expiryMillis();
    }

    /** Logs a record that stays as it is, and commits the batch. Call it inside an update of the key. */
    public void logAgain(WriteBatch batch, KeyHash hash, StoredRecord held) {
        StoredRecord dated = held.changedAt(nowSeconds());
        local.clockMark().coverFeedsIn(batch, 0);
        logChange(batch, hash, dated, dated.changedSeconds());
        expiries.add(batch, nextExpiry(dated), hash);
        var unused = local.records().commit(hash, held, dated, batch);
    }

    /**
     * Stores the time by which a record counts as long ended. If that time is wrong, the expiry may not have been logged yet, and never will be. The stored
     * time lets this process or the next one notice that, and make the cursors expire (clocks.md Z5).
     */
    public void beforeRemovalOf(StoredRecord record) {
        if (feedOf(record).isOn() && node.time().isKnown()) {
            coverFeeds(new WriteBatch());
        }
    }

    private void logChange(WriteBatch batch, KeyHash hash, StoredRecord record, int nowSeconds) {
        forgetOldKeys(nowSeconds);
        if (loggedKeys.add(hash)) {
            append(batch, record.key(), hash, 0);
        }
    }

    private void logLock(WriteBatch batch, Key key, KeyHash hash) {
        if (node.ring().state().allows(Feature.WHOLE_BACKUPS)) {
            forgetOldKeys(nowSeconds());
            if (loggedLocks.add(hash)) {
                local.clockMark().coverFeedsIn(batch, 0);
                append(batch, key, hash, ChangeTable.LogEntry.LOCK);
            }
        }
    }

    /** Usually adds nothing, since no reader has passed the entry of the stored intent. */
    void logLockAgain(Key key, KeyHash hash) {
        if (local.keyspace().feedOf(key.bucketId()).isOn()
                && node.storage().refusal(Storage.WriteKind.REPLICA_MERGE) == null) {
            WriteBatch batch = new WriteBatch();
            logLock(batch, key, hash);
            if (!batch.changes().isEmpty()) {
                node.commitWithoutWaiting(batch);
            }
        }
    }

    /** A reader that does not know this log begins at a time, so an entry must not stand for much later changes. */
    private void forgetOldKeys(int nowSeconds) {
        if (Math.abs(nowSeconds - loggedKeysSinceSeconds) > lifetimes.marginSeconds() / 10) {
            loggedKeysSinceSeconds = nowSeconds;
            forgetLoggedKeys();
        }
    }

    private void forgetLoggedKeys() {
        loggedKeys.clear();
        loggedLocks.clear();
    }

    private void append(WriteBatch batch, Key key, KeyHash hash, int copiedSeconds) {
        // Each loop has stamps of its own, so a page can end after any entry.
        long time = clock.next();
        long stamp =
                time + Math.floorMod(local.range().loop() - time, local.range().loops());
        clock.startAt(stamp);
        local.clockMark().coverIn(batch);
        // The stamp is this node's time, so a late write lands ahead of every reader (changes.md X1).
        ChangeTable.LogEntry entry = new ChangeTable.LogEntry(key, hash, stamp, copiedSeconds);
        table.add(batch, entry);
        (copiedSeconds == ChangeTable.LogEntry.LOCK ? locksLogged : logged).increment();
        onGrowth.run();
        onEntry.accept(entry);
    }

    /** After the next barrier of storage, no change is ever logged at or before this stamp (X2). */
    void closeAt(long stamp) {
        clock.startAt(stamp);
        // A reader may pass the present entries, so their keys must be logged again when they change (changes.md X1).
        forgetLoggedKeys();
        WriteBatch batch = new WriteBatch();
        local.clockMark().coverIn(batch);
        coverFeeds(batch);
    }

    /** Commits the batch with the feeds' present time, unless the stored one is close enough to show a step back. */
    private void coverFeeds(WriteBatch batch) {
        local.clockMark().advanceFeeds(lifetimes.nowSeconds());
        local.clockMark().coverFeedsIn(batch, longestStandstillSeconds());
        if (!batch.changes().isEmpty()) {
            node.commitWithoutWaiting(batch);
        }
    }

    /** Draws another id, so that readers take the log for an unknown one (X3). */
    void drawId() {
        WriteBatch batch = new WriteBatch();
        table.setLogId(batch, node.random().nextLong() | 1);
        node.commitWithoutWaiting(batch);
    }

    /** The disk is an older copy, so the positions in its log mean nothing any more. */
    public void recoverOldCopy() {
        if (table.logId() != 0) {
            drawId();
        }
    }

    /** Storage has dropped the log. Every position that a consumer can hold counts as trimmed, so its cursor expires instead of skipping changes. */
    void expireCursors(WriteBatch batch) {
        List<Integer> bucketIds = local.keyspace().buckets().stream()
                .filter(bucket -> bucket.feed().isOn())
                .map(Bucket::id)
                .toList();
        if (!bucketIds.isEmpty()) {
            // The clock has started at its stored mark, which no page of a former process has passed.
            clock.startAt(clock.last() + 1);
            local.clockMark().coverIn(batch);
            table.lostUpTo(batch, bucketIds, clock.last());
        }
    }

    public ChangeFeed feedOf(StoredRecord record) {
        return local.keyspace().feedOf(record.key().bucketId());
    }

    /** The first expiry of a value, an item, a share, a base or a scheduled delete after the record's last change; or {@link DueTable#NEVER}. */
    public static int nextExpiry(StoredRecord record) {
        int after = changedSeconds(record);
        int next = DueTable.NEVER;
        CounterState counter = record.object().counter();
        if (counter != null) {
            for (Tally.Share share : counter.added().shares()) {
                next = share.expirySeconds() > after ? Math.min(next, share.expirySeconds()) : next;
            }
            for (int scheduled : counter.scheduled().keySet()) {
                next = scheduled > after ? Math.min(next, scheduled) : next;
            }
            CounterBase base = counter.base();
            return base != null && base.expirySeconds() > after ? Math.min(next, base.expirySeconds()) : next;
        }
        for (Sibling sibling : record.object().siblings()) {
            next = sibling.expirySeconds() > after ? Math.min(next, sibling.expirySeconds()) : next;
        }
        return next;
    }

    private static int changedSeconds(StoredRecord record) {
        return Math.max(LONG_AGO, record.changedSeconds());
    }
}
