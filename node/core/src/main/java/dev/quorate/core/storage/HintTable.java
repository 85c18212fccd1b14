package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.StoredRecord.Hint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The records with hints, by owner and key hash. Confined to the event loop.
 *
 * <p>This is only an index: the hint itself is in the record, and both change in one batch, so that there is one place
 * to decide about a key. An entry without a hint in its record, because the record was damaged and replaced, is dropped
 * when a delivery finds it.
 */
public final class HintTable {
    private static final ScanBudget LOADED_AT_ONCE = new ScanBudget(4096, 1 << 20);

    /**
     * The hints that wait for one owner.
     *
     * @param sinceHybridTime hybrid time of the oldest hint, or of an earlier one that has been delivered
     */
    public record Backlog(long keys, long bytes, long sinceHybridTime) {
        static final Backlog NONE = new Backlog(0, 0, Long.MAX_VALUE);

        private Backlog plus(long moreBytes, long age) {
            return new Backlog(keys + 1, bytes + moreBytes, Math.min(sinceHybridTime, age));
        }

        private Backlog minus(long lessBytes) {
            return keys <= 1 ? NONE : new Backlog(keys - 1, Math.max(0, bytes - lessBytes), sinceHybridTime);
        }
    }

    /** @param bytes of the whole record */
    public record HintedRecord(KeyHash hash, int bytes) {}

    /** Some of them in the order of their hashes. {@code last} is the place to continue; null at the end. */
    public record HintPage(
            List<HintedRecord> records, @Nullable KeyHash last) {
        List<KeyHash> hashes() {
            return records.stream().map(HintedRecord::hash).toList();
        }
    }

    private final Storage storage;
    private final EventLoop loop;
    private final SortedMap<NodeId, Backlog> backlogs = new TreeMap<>();
    private long keys;
    private long bytes;
    private long added;

    HintTable(Storage storage, EventLoop loop, Metrics metrics) {
        this.storage = storage;
        this.loop = loop;
        metrics.gauge("hints", "Undelivered hints", () -> keys);
        metrics.gauge("hint_bytes", "Bytes of undelivered hints", () -> bytes);
    }

    /** Counts the stored hints, in place of any earlier count. Nothing may change them meanwhile. */
    public CompletionStage<Void> load() {
        backlogs.clear();
        keys = 0;
        bytes = 0;
        return new WholeTable(storage, loop, Table.HINTS, LOADED_AT_ONCE, entry -> {
                    ByteBuffer value = ByteBuffer.wrap(entry.value().unsafeArray());
                    add(ownerIn(entry.key()), value.getLong(), value.getInt());
                })
                .read();
    }

    /** By owner; without owners that have no hints. */
    public SortedMap<NodeId, Backlog> backlogs() {
        return new TreeMap<>(backlogs);
    }

    public boolean isEmpty() {
        return backlogs.isEmpty();
    }

    public Backlog backlog(NodeId owner) {
        return backlogs.getOrDefault(owner, Backlog.NONE);
    }

    /** The records that wait for an owner, in the order of their hashes. {@code after} null begins. */
    public CompletionStage<HintPage> page(NodeId owner, @Nullable KeyHash after, int maxEntries) {
        KeyRange all = new KeyRange(prefix(owner.number()), prefix(owner.number() + 1));
        KeyRange rest = after == null ? all : all.after(entryKey(owner, after));
        long addedBefore = added;
        return storage.scan(Table.HINTS, rest, new ScanBudget(maxEntries, 1 << 20))
                .thenApply(page -> {
                    List<HintedRecord> records = new ArrayList<>(page.entries().size());
                    for (Storage.Entry entry : page.entries()) {
                        int recordBytes =
                                ByteBuffer.wrap(entry.value().unsafeArray()).getInt(Long.BYTES);
                        records.add(new HintedRecord(hashIn(entry.key()), recordBytes));
                    }
                    Bytes last = page.resumeAfter();
                    if (after == null && last == null && records.isEmpty() && added == addedBefore) {
                        // The index is empty, whatever was counted: an entry was lost with a damaged record.
                        clear(owner);
                    }
                    return new HintPage(records, last == null ? null : hashIn(last));
                });
    }

    /** A pass has seen all hints for this owner, and none is older than that. */
    public void noneIsOlder(NodeId owner, long sinceHybridTime) {
        backlogs.computeIfPresent(
                owner,
                (o, backlog) -> new Backlog(
                        backlog.keys(), backlog.bytes(), Math.max(backlog.sinceHybridTime(), sinceHybridTime)));
    }

    /** Drops an entry whose record has no such hint. */
    public CompletionStage<Storage.Durable> forget(NodeId owner, KeyHash hash) {
        subtract(owner, 0);
        return storage.commit(new WriteBatch().andDelete(Table.HINTS, entryKey(owner, hash)));
    }

    /** Adds the entries of a stored record, whether the index has them or not. Call {@link #load} afterwards, since they are not counted. */
    public void restore(WriteBatch batch, KeyHash hash, StoredRecord record) {
        for (Hint hint : record.hints()) {
            batch.andPut(Table.HINTS, entryKey(hint.owner(), hash), entryValue(hint, record));
        }
    }

    /** Adds the change of the index to the batch that changes a record. */
    void index(WriteBatch batch, KeyHash hash, @Nullable StoredRecord held, @Nullable StoredRecord record) {
        List<Hint> before = held == null ? List.of() : held.hints();
        List<Hint> now = record == null ? List.of() : record.hints();
        if (before.isEmpty() && now.isEmpty()) {
            return;
        }
        if (held != null) {
            for (Hint hint : before) {
                subtract(hint.owner(), held.size());
                if (record == null || record.hintFor(hint.owner()) == null) {
                    batch.andDelete(Table.HINTS, entryKey(hint.owner(), hash));
                }
            }
        }
        if (record != null) {
            for (Hint hint : now) {
                add(hint.owner(), hint.sinceHybridTime(), record.size());
                batch.andPut(Table.HINTS, entryKey(hint.owner(), hash), entryValue(hint, record));
            }
        }
    }

    private void add(NodeId owner, long sinceHybridTime, int size) {
        backlogs.put(owner, backlog(owner).plus(size, sinceHybridTime));
        keys++;
        bytes += size;
        added++;
    }

    private void subtract(NodeId owner, int size) {
        Backlog before = backlog(owner);
        Backlog left = before.minus(size);
        set(owner, before, left);
    }

    private void clear(NodeId owner) {
        set(owner, backlog(owner), Backlog.NONE);
    }

    private void set(NodeId owner, Backlog before, Backlog left) {
        keys -= before.keys() - left.keys();
        bytes -= before.bytes() - left.bytes();
        Check.state(keys >= left.keys() && bytes >= left.bytes(), "one owner has more hints than all together");
        if (left.keys() == 0) {
            backlogs.remove(owner);
        } else {
            backlogs.put(owner, left);
        }
    }

    /** The keys that a scan has to read to find the hints with these hashes: fewer if it is about one owner, all if it is about the whole table. */
    static KeyRange narrowed(KeyRange scanned, KeyRange hashes) {
        if (scanned.endExclusive() == null) {
            return KeyRange.ALL;
        }
        Bytes owner = prefix(scanned.from().asReadOnlyBuffer().getInt());
        Bytes end = hashes.endExclusive();
        return new KeyRange(owner.concat(hashes.from()), end == null ? null : owner.concat(end));
    }

    static Bytes prefix(int owner) {
        return Bytes.owning(ByteBuffer.allocate(Integer.BYTES).putInt(owner).array());
    }

    private static Bytes entryKey(NodeId owner, KeyHash hash) {
        return Bytes.owning(ByteBuffer.allocate(Integer.BYTES + KeyHash.LENGTH)
                .putInt(owner.number())
                .putLong(hash.high())
                .putLong(hash.low())
                .array());
    }

    private static Bytes entryValue(Hint hint, StoredRecord record) {
        return Bytes.owning(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(hint.sinceHybridTime())
                .putInt(record.size())
                .array());
    }

    private static NodeId ownerIn(Bytes entryKey) {
        return new NodeId(ByteBuffer.wrap(entryKey.unsafeArray()).getInt());
    }

    static KeyHash hashIn(Bytes entryKey) {
        ByteBuffer buffer = ByteBuffer.wrap(entryKey.unsafeArray(), Integer.BYTES, KeyHash.LENGTH);
        return new KeyHash(buffer.getLong(), buffer.getLong());
    }
}
