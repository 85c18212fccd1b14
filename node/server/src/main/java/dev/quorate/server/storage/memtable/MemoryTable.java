package dev.quorate.server.storage.memtable;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.storage.runs.RunCursor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The newest change of every key that was written during one generation. The event loop writes it until it is frozen; from then on it does not
 * change and other threads may read it, until it is flushed and its last reader is gone: then it is used again for a later generation.
 */
public final class MemoryTable {

    private final List<NewestChanges> tables;
    // Of combining tables only the sum is kept: at most one entry per leaf, whatever is written.
    private final LeafSums leaves = new LeafSums();
    private final BucketKeys bucketKeys = new BucketKeys();
    private long bytes;
    private long writtenBytes;
    private long lastLsn;
    private boolean frozen;
    // Of the loop.
    private int readers;
    private boolean shared;

    public MemoryTable() {
        this(new ArrayDeque<>());
    }

    /** @param spareChunks where its memory comes from, and returns to; other tables of the same loop may use it too */
    MemoryTable(Deque<byte[]> spareChunks) {
        this.tables = Stream.of(Table.values())
                .map(table -> new NewestChanges(table, spareChunks))
                .toList();
    }

    /** Removes everything and starts another generation. Call after the flush and the last read. */
    void beginAgain() {
        tables.forEach(NewestChanges::clear);
        leaves.clear();
        bucketKeys.clear();
        bytes = 0;
        writtenBytes = 0;
        lastLsn = 0;
        frozen = false;
    }

    /** Keeps it as it is until {@link #unpin}, flushed or not. */
    public void pin() {
        if (!shared) {
            readers++;
        }
    }

    void unpin() {
        if (!shared) {
            readers--;
        }
    }

    /** Keeps it as it is for ever, so that other loops may read it. */
    void share() {
        shared = true;
    }

    boolean isPinned() {
        return shared || readers > 0;
    }

    public void apply(long lsn, WriteBatch batch) {
        List<TableMutation> changes = batch.changes();
        for (int i = 0; i < changes.size(); i++) {
            TableMutation change = changes.get(i);
            Bytes value = change.value();
            if (change.table().combining() && value != null) {
                leaves.add(LeafDelta.leafOf(change.key()), LeafDelta.xorOf(value), LeafDelta.countOf(value));
            } else {
                NewestChanges newest = tables.get(change.table().ordinal());
                long before = newest.bytes();
                newest.put(change);
                bytes += newest.bytes() - before;
                if (change.table() == Table.DATA && value != null) {
                    bucketKeys.add(change.key(), value);
                }
            }
            writtenBytes += payloadBytes(change);
        }
        lastLsn = lsn;
    }

    /** After the last {@link #apply}, on the thread that called it. */
    public void freeze() {
        frozen = true;
    }

    public static long payloadBytes(TableMutation change) {
        Bytes value = change.value();
        return (long) change.key().length() + (value == null ? 0 : value.length());
    }

    /** Null when this table knows nothing of the key; a change without a value says that it was deleted. Not of a combining table. */
    public @Nullable TableMutation get(Table table, Bytes key) {
        return tables.get(table.ordinal()).get(key);
    }

    /**
     * In key order; of a combining table, what this generation added. While the table is not frozen, the iterator is good until the next
     * change.
     */
    public Iterator<TableMutation> range(Table table, KeyRange range) {
        if (table.combining()) {
            List<TableMutation> deltas = new ArrayList<>();
            leaves.visit(0, LeafSums.LEAVES, (leaf, xor, count) -> {
                Bytes key = LeafDelta.keyOf(leaf);
                if (range.contains(key)) {
                    deltas.add(new TableMutation(table, key, LeafDelta.valueOf(xor, count)));
                }
            });
            return deltas.iterator();
        }
        return tables.get(table.ordinal()).range(range, false, frozen);
    }

    /** Like {@link #range}, from the highest key to the lowest. Not of a combining table. */
    public Iterator<TableMutation> descending(Table table, KeyRange range) {
        return tables.get(table.ordinal()).range(range, true, frozen);
    }

    /**
     * The hashes in the range under which this table has received records of these buckets, ascending. Only {@link #get} tells what they hold now. While the
     * table is not frozen, the iterator is good until the next change.
     *
     * @return null unless the table has complete lists of all these buckets; the caller then reads its {@link #range}
     */
    public @Nullable Iterator<Bytes> listed(Set<Integer> bucketIds, KeyRange range) {
        return bucketKeys.listed(bucketIds, range);
    }

    /** The changes of {@link Table#DATA}, whose keys are hashes. Call when the table is frozen. */
    public RunCursor records() {
        return tables.get(Table.DATA.ordinal()).byHash();
    }

    public boolean isEmpty() {
        return lastLsn == 0;
    }

    /** On the heap, with overhead, without the leaves: these are bounded. */
    public long bytes() {
        return bytes + bucketKeys.bytes();
    }

    /** All that was ever applied, also what was overwritten since: roughly what the log holds for this table. */
    long writtenBytes() {
        return writtenBytes;
    }

    /** 0 while empty. */
    public long lastLsn() {
        return lastLsn;
    }
}
