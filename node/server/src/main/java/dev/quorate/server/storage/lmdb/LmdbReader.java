package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Storage.Entry;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.Page;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.storage.runs.BucketScan;
import dev.quorate.server.storage.runs.RunReader;
import dev.quorate.server.storage.runs.RunStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * Reads LMDB with one transaction that is renewed for each read and reset after it, which is cheaper than a new one and pins no old pages.
 * Used by one thread at a time. All bytes are copied before the transaction is reset.
 */
public final class LmdbReader {
    private final LmdbTables tables;
    private final NativeCalls.Gate gate;
    private final RunReader runs;
    private final ByteBuffer key = ByteBuffer.allocateDirect(WriteBatch.MAX_KEY_LENGTH);

    private @Nullable MainEnvironment environment;
    private @Nullable Txn<ByteBuffer> reused;

    LmdbReader(LmdbTables tables, NativeCalls.Gate gate) {
        this.tables = tables;
        this.gate = gate;
        this.runs = tables.runs().newReader();
    }

    /**
     * Entries in the order of the scan. {@code coveredTo}: they are complete from the start of the range to this key; null: to its end. The
     * checkpoint says which batches they include; it is read only for combining tables.
     */
    public record Found(List<Entry> entries, @Nullable Bytes coveredTo, long checkpoint) {
        public long bytes() {
            long bytes = 0;
            for (Entry entry : entries) {
                bytes += entry.key().length() + entry.value().length();
            }
            return bytes;
        }
    }

    public @Nullable Bytes get(Table table, Bytes wanted) {
        if (wanted.isEmpty() || wanted.length() > WriteBatch.MAX_KEY_LENGTH) {
            return null;
        }
        enter();
        try {
            if (table == Table.DATA) {
                return runs.get(wanted);
            }
            MainEnvironment main = tables.environment();
            Txn<ByteBuffer> txn = renewedIn(main);
            try {
                ByteBuffer value = main.database(table).get(txn, keyBuffer(wanted));
                return value == null ? null : Bytes.copyOf(value);
            } finally {
                txn.reset();
            }
        } finally {
            exit();
        }
    }

    public Found scan(Table table, KeyRange range, ScanBudget budget) {
        return scan(TableScan.ascending(table, range, budget));
    }

    public Found scan(TableScan scan) {
        Table table = scan.table();
        enter();
        try {
            if (table == Table.DATA) {
                Set<Integer> bucketIds = scan.bucketIds();
                Page page = bucketIds == null ? null : BucketScan.page(runs, bucketIds, scan.range(), scan.budget());
                if (page == null) {
                    page = runs.scan(scan.range(), scan.budget());
                }
                return new Found(page.entries(), page.resumeAfter(), 0);
            }
            MainEnvironment main = tables.environment();
            Txn<ByteBuffer> txn = renewedIn(main);
            try (Cursor<ByteBuffer> cursor = main.database(table).openCursor(txn)) {
                if (table == Table.ORDER) {
                    return new OrderScan(cursor, scan).page(border -> seek(cursor, border));
                }
                long checkpoint = table.combining() ? Fact.CHECKPOINT.get(main, txn) : 0;
                return scan(cursor, scan.range(), scan.budget(), checkpoint);
            } finally {
                txn.reset();
            }
        } finally {
            exit();
        }
    }

    private Found scan(Cursor<ByteBuffer> cursor, KeyRange range, ScanBudget budget, long checkpoint) {
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        boolean found = seek(cursor, range.from());
        Bytes end = range.endExclusive();
        while (found) {
            Bytes at = Bytes.copyOf(cursor.key());
            if (end != null && at.compareTo(end) >= 0) {
                break;
            }
            if (entries.size() >= budget.maxEntries() || bytes >= budget.maxBytes()) {
                return new Found(entries, entries.get(entries.size() - 1).key(), checkpoint);
            }
            Entry entry = new Entry(at, Bytes.copyOf(cursor.val()));
            entries.add(entry);
            bytes += entry.key().length() + entry.value().length();
            found = cursor.next();
        }
        return new Found(entries, null, checkpoint);
    }

    /** Moves to the lowest key that is not below the border, and returns whether there is one. */
    private boolean seek(Cursor<ByteBuffer> cursor, Bytes border) {
        // LMDB has no empty keys, and refuses to look for one.
        boolean found = border.isEmpty() ? cursor.first() : cursor.get(keyBuffer(border), GetOp.MDB_SET_RANGE);
        // Of a border that is longer than any key, LMDB was asked for the beginning only.
        boolean cut = border.length() > WriteBatch.MAX_KEY_LENGTH;
        return found && cut && Bytes.copyOf(cursor.key()).compareTo(border) < 0 ? cursor.next() : found;
    }

    /** An environment that a {@link TablesCopy} has replaced closes its transactions itself. */
    private Txn<ByteBuffer> renewedIn(MainEnvironment main) {
        if (reused == null || environment != main) {
            reused = main.newReusedTransaction();
            environment = main;
        }
        reused.renew();
        return reused;
    }

    /** See {@link RunReader#isKnownAbsent}. */
    public boolean isKnownAbsent(Table table, Bytes wanted) {
        enter();
        try {
            return table == Table.DATA && runs.isKnownAbsent(wanted);
        } finally {
            exit();
        }
    }

    public void expectMemory() {
        runs.expectMemory();
    }

    /** Reads of the main environment count for {@link RunStore#awaitReaders} too, since a {@link TablesCopy} closes it after them. */
    private void enter() {
        gate.enter();
        runs.enter();
    }

    private void exit() {
        runs.exit();
        gate.exit();
    }

    private ByteBuffer keyBuffer(Bytes bytes) {
        key.clear().put(bytes.unsafeArray(), 0, Math.min(bytes.length(), WriteBatch.MAX_KEY_LENGTH));
        return key.flip();
    }

    /** For {@link LmdbTables#close}, after the last read. */
    public void closeTransaction() {
        if (reused != null && environment == tables.environment()) {
            reused.close();
        }
    }
}
