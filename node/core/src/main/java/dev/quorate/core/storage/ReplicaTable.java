package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.version.CorruptRecordException;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The records of this replica, decoded and checked. Confined to the event loop.
 *
 * <p>A read whose result decides a write uses {@link #update}: while one is under way for a key, later ones of that key
 * wait (rules.md A3). If two writes started from the same record, each would seem to have seen the other, and the
 * first, though acknowledged, would disappear on every replica.
 */
public final class ReplicaTable {
    /** Updates that may wait behind one read of one key. */
    static final int MAX_WAITING = 4096;

    private static final int CHANGE_COUNTS = 1 << 10;

    private static final Lookup ERASED = new Lookup.Damaged("it may have been in a damaged block");

    /** Logs changes for the change feeds. */
    public interface Journal {
        /** Adds the entries for a new record to its batch, and returns the record with the time of its last change. */
        StoredRecord note(
                WriteBatch batch,
                KeyHash hash,
                @Nullable StoredRecord held,
                StoredRecord record,
                boolean digestChanged);
    }

    private final Storage storage;
    private final EventLoop loop;
    private final JointCommit joint;
    private final HintTable hints;
    private final DueTable due;
    private final OrderTable order;
    private final RemovalLog removals = new RemovalLog();
    private final UnsyncedRegisters unsynced = new UnsyncedRegisters();
    private final RemovalLog damages = new RemovalLog();
    private final EmptyLeaves emptyLeaves;
    private final RecordCodec codec;
    private final MerkleTree tree;
    private final LeafRebuild rebuild;
    // Only used for look-ups: its order is never visible. Has a key only while a read of it is under way.
    private final Map<KeyHash, ArrayDeque<Update>> waiting = new HashMap<>();
    // How often the records were changed, by the last bits of their hashes.
    private final long[] changes = new long[CHANGE_COUNTS];
    private final Metrics.Counter queued;
    private final Metrics.Counter refused;
    private final Metrics.Counter damaged;
    // Usually null: set only while slots are transferred.
    private @Nullable ChangeForwarder forwarder;
    // Null while no bucket has a change feed.
    private @Nullable Journal journal;
    private SoleCopies soleCopies = SoleCopies.NONE;
    private Runnable afterRead = () -> {};
    private BiConsumer<@Nullable StoredRecord, StoredRecord> beforePut = (held, record) -> {};

    public ReplicaTable(
            Storage storage,
            EventLoop loop,
            RecordCodec codec,
            MerkleTree tree,
            LeafRebuild rebuild,
            DueTable.Schedule schedule,
            OrderTable.OrderKeys orderKeys,
            Metrics metrics) {
        this.due = new DueTable(storage, schedule);
        this.order = new OrderTable(storage, loop, orderKeys, metrics);
        this.storage = storage;
        this.loop = loop;
        this.joint = new JointCommit(storage, loop);
        this.codec = codec;
        this.tree = tree;
        this.rebuild = rebuild;
        this.emptyLeaves = new EmptyLeaves(storage, loop, metrics);
        this.hints = new HintTable(storage, loop, metrics);
        this.queued = metrics.counter("updates_queued_total", "Updates that waited behind a read");
        this.refused = metrics.counter("updates_refused_total", "Updates refused: too many");
        this.damaged = metrics.counter("records_damaged_total", "Reads that found a damaged record");
    }

    /** The listener is called when storage has been asked for a record, which may have held the loop up. */
    public void afterEachRead(Runnable listener) {
        afterRead = listener;
    }

    /** The listener receives the record that is replaced, or null, and the new one. */
    public void beforeEachPut(BiConsumer<@Nullable StoredRecord, StoredRecord> listener) {
        beforePut = listener;
    }

    /** The index of hints. Changes only by {@link #commit} and {@link #remove}. */
    public HintTable hints() {
        return hints;
    }

    public DueTable due() {
        return due;
    }

    /** The index of sort keys. It follows the records that this table stores and erases. */
    public OrderTable order() {
        return order;
    }

    public RemovalLog removals() {
        return removals;
    }

    public EmptyLeaves emptyLeaves() {
        return emptyLeaves;
    }

    /** From now on that journal sees every record before it is stored; null for none. */
    public void logTo(@Nullable Journal next) {
        journal = next;
    }

    /** From now on changes complete only when that forwarder allows it as well; null for none. */
    public void follow(@Nullable ChangeForwarder next) {
        forwarder = next;
    }

    /**
     * Completes when the present record with that hash may be acknowledged: for a write that changed nothing (rules.md
     * A4).
     */
    public CompletionStage<Storage.Durable> barrier(KeyHash hash) {
        CompletionStage<Storage.Durable> durable = storage.barrier();
        return forwarder == null ? durable : forwarder.unchanged(hash, durable);
    }

    /** Whether changes go on to the receiver of a slot, which the barrier of storage does not cover. */
    public boolean isForwarding() {
        return forwarder != null;
    }

    /** Whether the present record of a linearizable key needs no {@link #barrier}. */
    public boolean isRegisterSynced(KeyHash hash) {
        return forwarder == null && !unsynced.mayContain(hash);
    }

    public void consult(SoleCopies copies) {
        soleCopies = copies;
    }

    /** The keys whose records were found damaged, and the spans that were erased. */
    public RemovalLog damages() {
        return damages;
    }

    /** Looks up the record with this hash, whatever its key is. */
    public void read(KeyHash hash, Consumer<Lookup> reader) {
        new Update(null, hash, reader, false).start();
    }

    /** Looks up a key without making updates wait. */
    public void read(Key key, KeyHash hash, Consumer<Lookup> reader) {
        new Update(key, hash, reader, false).start();
    }

    /**
     * Looks up a key and runs {@code body} with the result, while other updates of the key wait: they see what it
     * commits before it returns. Two updates that read the same old record would lose one of their writes (rules.md A3).
     *
     * @return false if too many wait already; then the body never runs
     */
    public boolean update(Key key, KeyHash hash, Consumer<Lookup> body) {
        return update(new Update(key, hash, body, true), hash);
    }

    /** Changes whenever the record with that hash may have changed. */
    public long stampOf(KeyHash hash) {
        return changes[indexOf(hash)] + damages.count() + damages.spans();
    }

    private static int indexOf(KeyHash hash) {
        return (int) hash.low() & CHANGE_COUNTS - 1;
    }

    /** The same without a second read, unless the record has changed since an update found it with that {@link #stampOf stamp}. */
    public boolean update(Key key, KeyHash hash, Lookup found, long stamp, Consumer<Lookup> body) {
        if (stamp != stampOf(hash) || !waiting.isEmpty() && waiting.containsKey(hash)) {
            return update(key, hash, body);
        }
        body.accept(found);
        return true;
    }

    /** The same by hash, whatever the key is. */
    public boolean update(KeyHash hash, Consumer<Lookup> body) {
        return update(new Update(null, hash, body, true), hash);
    }

    /** The same without a second read, for an entry of a scan that began and ended in this task. Nothing may have changed its record since. */
    public boolean update(Storage.Entry scanned, Consumer<Lookup> body) {
        KeyHash hash = KeyHash.fromBytes(scanned.key());
        StoredRecord record = waiting.containsKey(hash) ? null : decode(scanned);
        if (record == null) {
            return update(hash, body);
        }
        body.accept(new Lookup.Found(record));
        return true;
    }

    private boolean update(Update update, KeyHash hash) {
        ArrayDeque<Update> ahead = waiting.isEmpty() ? null : waiting.get(hash);
        if (ahead == null) {
            update.start();
            return true;
        }
        if (ahead.size() >= MAX_WAITING) {
            refused.increment();
            return false;
        }
        queued.increment();
        ahead.add(update);
        return true;
    }

    /**
     * Runs updates of many keys, best in the order of their hashes. Those that find their record in memory share one batch of storage, which is committed
     * before this returns. Their bodies must commit only through this table.
     */
    public void together(Runnable updates) {
        joint.during(updates);
    }

    /**
     * Replaces the record. The new one is visible at once; the stage completes when it is durable here and, if the slot
     * is moving, on the receiver.
     *
     * @param held the record that the update found; null if none
     */
    public CompletionStage<Storage.Durable> commit(KeyHash hash, @Nullable StoredRecord held, StoredRecord record) {
        return commit(hash, held, record, new WriteBatch());
    }

    /** The same together with the changes that the batch has already. */
    public CompletionStage<Storage.Durable> commit(
            KeyHash hash, @Nullable StoredRecord held, StoredRecord next, WriteBatch batch) {
        LeafDelta delta = delta(hash, held, next);
        StoredRecord record = journal == null ? next : journal.note(batch, hash, held, next, delta != null);
        put(batch, hash, held, record);
        Check.state(held == null || held.key().equals(record.key()), "a record replaces that of another key");
        hints.index(batch, hash, held, record);
        due.index(batch, hash, held, record);
        order.index(batch, held, record);
        addToLeaf(batch, hash, held, record, delta);
        // A forwarder may complete the changes of clients, which must find this one in storage.
        CompletionStage<Storage.Durable> durable =
                forwarder == null ? joint.commit(hash, batch) : joint.commitAtOnce(batch);
        unsynced.committed(hash, record, durable);
        boolean sameObject = held != null && held.object() == record.object();
        return forwarder == null || sameObject ? durable : forwarder.changed(hash, record, durable);
    }

    /** Removes the record, with its own interval. {@code held} as in {@link #commit}. */
    public CompletionStage<Storage.Durable> remove(KeyHash hash, StoredRecord held) {
        removals.add(hash);
        return erase(hash, held);
    }

    /** The same for a record that no node needs any more. Those come by the million, and would flood the {@link RemovalLog}. */
    public CompletionStage<Storage.Durable> erase(KeyHash hash, StoredRecord held) {
        return erase(hash, held, DueTable.NEVER);
    }

    /** The same together with the record's reminder of that second, if it has one. */
    public CompletionStage<Storage.Durable> erase(KeyHash hash, StoredRecord held, int reminderSeconds) {
        WriteBatch batch = new WriteBatch().andDelete(Table.DATA, hash.toBytes());
        if (reminderSeconds != DueTable.NEVER) {
            due.delete(batch, new DueTable.Reminder(reminderSeconds, hash));
        }
        hints.index(batch, hash, held, null);
        changes[indexOf(hash)]++;
        order.changed(held.key());
        order.index(batch, held, null);
        addToLeaf(batch, hash, held, null, delta(hash, held, null));
        return joint.commit(hash, batch);
    }

    /** Drops the reminder, and adds the one that the record needs now. Call it within an update. A crash may undo it. */
    public void replaceReminder(DueTable.Reminder reminder, @Nullable StoredRecord held) {
        WriteBatch batch = new WriteBatch();
        due.delete(batch, reminder);
        if (held != null) {
            due.index(batch, reminder.hash(), null, held);
        }
        var unused = joint.commit(reminder.hash(), batch);
    }

    /**
     * Replaces, or with null removes, a record that cannot be read. Its share in its leaf is unknown, so the leaf has
     * to be computed again.
     */
    public CompletionStage<Storage.Durable> replaceDamaged(KeyHash hash, @Nullable StoredRecord next) {
        order.spans().forgetAll();
        WriteBatch batch = new WriteBatch();
        StoredRecord record = journal == null || next == null ? next : journal.note(batch, hash, null, next, true);
        if (record == null) {
            changes[indexOf(hash)]++;
            batch.andDelete(Table.DATA, hash.toBytes());
        } else {
            put(batch, hash, null, record);
        }
        hints.index(batch, hash, null, record);
        if (record != null) {
            due.index(batch, hash, null, record);
            order.index(batch, null, record);
        }
        removals.add(hash);
        addToLeaf(batch, hash, null, record, delta(hash, null, record));
        rebuild.mark(batch, MerkleTree.leafOf(hash));
        CompletionStage<Storage.Durable> durable = joint.commitAtOnce(batch);
        unsynced.committed(hash, record, durable);
        return forwarder == null || record == null ? durable : forwarder.changed(hash, record, durable);
    }

    private void put(WriteBatch batch, KeyHash hash, @Nullable StoredRecord held, StoredRecord record) {
        changes[indexOf(hash)]++;
        beforePut.accept(held, record);
        order.changed(record.key());
        emptyLeaves.stored(hash);
        batch.andPut(Table.DATA, hash.toBytes(), codec.encode(record));
    }

    private @Nullable LeafDelta delta(KeyHash hash, @Nullable StoredRecord before, @Nullable StoredRecord after) {
        return tree.delta(hash, before == null ? null : before.object(), after == null ? null : after.object());
    }

    private void addToLeaf(
            WriteBatch batch,
            KeyHash hash,
            @Nullable StoredRecord before,
            @Nullable StoredRecord after,
            @Nullable LeafDelta delta) {
        StoredRecord either = after == null ? before : after;
        if (delta != null && either != null) {
            tree.add(delta);
            tree.replaced(hash, before, after);
            tree.narrow().add(either.key().bucketId(), delta.leaf(), delta.xor(), delta.count());
            batch.andAdd(delta);
        }
    }

    /** Null for a record with a wrong checksum. For scans, which leave such records out. */
    public @Nullable StoredRecord decode(Storage.Entry entry) {
        try {
            return codec.decode(entry.value());
        } catch (CorruptRecordException unreadable) {
            KeyHash hash = KeyHash.fromBytes(entry.key());
            damages.add(hash);
            soleCopies.foundDamaged(null, hash);
            return null;
        }
    }

    private Lookup decode(@Nullable Key key, KeyHash hash, @Nullable Bytes bytes, @Nullable Throwable failure) {
        if (failure != null) {
            damaged.increment();
            return new Lookup.Damaged("read failed: " + failure);
        }
        if (bytes == null) {
            return key != null && soleCopies.mayBeLost(key, hash) ? ERASED : Lookup.Absent.INSTANCE;
        }
        try {
            StoredRecord record = codec.decode(bytes, key);
            if (key != null && !record.key().equals(key)) {
                damaged.increment();
                return new Lookup.Damaged("another key has the same 128-bit hash");
            }
            return new Lookup.Found(record);
        } catch (CorruptRecordException e) {
            damaged.increment();
            soleCopies.foundDamaged(key, hash);
            return new Lookup.Damaged(String.valueOf(e.getMessage()));
        }
    }

    /** Continues with updates that waited for a key. */
    private void resume(KeyHash hash) {
        ArrayDeque<Update> ahead = waiting.get(hash);
        while (ahead != null) {
            Update next = ahead.poll();
            if (next == null) {
                waiting.remove(hash);
                return;
            }
            if (!next.start()) {
                return;
            }
        }
    }

    /** One update: the read and what follows from it. */
    private final class Update implements BiConsumer<@Nullable Bytes, @Nullable Throwable> {
        private final @Nullable Key key;
        private final KeyHash hash;
        private final Consumer<Lookup> body;
        private final boolean exclusive;
        private long damagesBefore;
        private boolean overtaken;
        private boolean starting;
        private boolean finished;

        Update(@Nullable Key key, KeyHash hash, Consumer<Lookup> body, boolean exclusive) {
            this.key = key;
            this.hash = hash;
            this.body = body;
            this.exclusive = exclusive;
        }

        /** Returns true if it has completed at once, as it does if the record is in memory. */
        boolean start() {
            starting = true;
            fetch();
            starting = false;
            if (!finished && exclusive) {
                waiting.computeIfAbsent(hash, h -> new ArrayDeque<>());
            }
            return finished;
        }

        private void fetch() {
            joint.reveal(hash);
            damagesBefore = damages.count();
            CompletionStage<@Nullable Bytes> stage = storage.get(Table.DATA, hash.toBytes());
            afterRead.run();
            Watched.whenComplete(stage, loop, this);
        }

        @Override
        public void accept(@Nullable Bytes bytes, @Nullable Throwable failure) {
            if (damages.isInSpanSince(damagesBefore, hash)) {
                // The record may have been erased since it was read, and the caller may not know that its slot
                // recovers.
                overtaken = true;
                fetch();
                return;
            }
            finished = true;
            boolean later = !starting;
            try {
                Lookup lookup = overtaken && bytes == null ? ERASED : decode(key, hash, bytes, failure);
                if (lookup instanceof Lookup.Damaged) {
                    // The record is lost from now on, long before it is replaced (consensus.md P4).
                    damages.add(hash);
                }
                body.accept(lookup);
            } finally {
                // Runs also after a defect in the body, which would otherwise block the key until the process ends.
                if (later && exclusive) {
                    resume(hash);
                }
            }
        }
    }
}
