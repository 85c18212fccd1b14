package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Table;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.runs.Run;
import dev.quorate.server.storage.runs.RunCursor;
import dev.quorate.server.storage.runs.RunInfo;
import dev.quorate.server.storage.runs.RunKind;
import dev.quorate.server.storage.runs.RunReader;
import dev.quorate.server.storage.runs.RunStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/** Reads the B-tree that held all records before the switch to runs. The manifest lists each range of it as a run, until a merge converts it. Any thread may call. */
public final class OldTree {
    /** A cursor renews its transaction after so many entries, because LMDB cannot reuse the pages of other tables while one is open. */
    private static final int ENTRIES_PER_TRANSACTION = 4096;

    /** @param guard lets {@link RunStore#awaitReaders} wait for a merge too, while it looks for the root of the tree */
    private record TreeReader(Txn<ByteBuffer> txn, RunReader guard) {}

    private final MainEnvironment main;
    private final Dbi<ByteBuffer> records;
    private final RunStore store;
    private final Path file;

    // At most one for each thread that reads.
    private final Queue<TreeReader> idle = new ConcurrentLinkedQueue<>();

    OldTree(MainEnvironment main, RunStore store, Path file) {
        this.main = main;
        this.records = main.database(Table.DATA);
        this.store = store;
        this.file = file;
    }

    public static List<RunInfo> rangesAmong(List<Run> runs) {
        return runs.stream()
                .map(Run::info)
                .filter(info -> info.kind() == RunKind.TREE)
                .toList();
    }

    public Run open(RunInfo info) {
        return new TreeRun(info);
    }

    private TreeReader take() {
        TreeReader reader = idle.poll();
        return reader == null ? new TreeReader(main.newReusedTransaction(), store.newReader()) : reader;
    }

    private final class TreeRun implements Run {
        private final RunInfo info;

        TreeRun(RunInfo info) {
            this.info = info;
        }

        @Override
        public RunInfo info() {
            return info;
        }

        @Override
        public boolean mayHold(long high, long low) {
            return info.range().contains(high);
        }

        @Override
        public @Nullable Bytes get(RunReader reader, long high, long low) {
            TreeReader own = take();
            own.txn().renew();
            try {
                ByteBuffer record = records.get(own.txn(), reader.key(high, low));
                return record == null ? null : Bytes.copyOf(record);
            } finally {
                own.txn().reset();
                idle.add(own);
            }
        }

        /** Never leaves the range, since the pages of its neighbours may be gone. */
        @Override
        public RunCursor cursor(RunReader reader, KeyHash first, KeyHash last) {
            KeyHash from = Collections.max(List.of(first, info.range().first()));
            KeyHash to = Collections.min(List.of(last, info.range().last()));
            return from.compareTo(to) > 0 ? RunCursor.of(Collections.emptyIterator()) : new TreeCursor(from, to);
        }

        @Override
        public void close() {}
    }

    private final class TreeCursor extends RunCursor {
        private final TreeReader reader = take();
        private final KeyHash first;
        private final KeyHash last;
        private Cursor<ByteBuffer> cursor = begin();
        private @Nullable KeyHash previous;
        private long steps;
        private boolean closed;

        TreeCursor(KeyHash first, KeyHash last) {
            this.first = first;
            this.last = last;
        }

        private Cursor<ByteBuffer> begin() {
            return reader.guard().read(root -> {
                reader.txn().renew();
                return records.openCursor(reader.txn());
            });
        }

        @Override
        public boolean next() {
            if (!step()) {
                return false;
            }
            KeyHash hash = checkedKey();
            if (hash.compareTo(last) > 0) {
                // A damaged key could pass for the end of the range, and the records after it would be lost.
                if (cursor.next()) {
                    var unused = checkedKey();
                }
                return false;
            }
            set(hash.high(), hash.low(), cursor.val(), 0, cursor.val().limit());
            return true;
        }

        private boolean step() {
            if (previous == null) {
                return cursor.get(reader.guard().key(first.high(), first.low()), GetOp.MDB_SET_RANGE);
            }
            if (++steps % ENTRIES_PER_TRANSACTION == 0) {
                end();
                cursor = begin();
                if (!cursor.get(reader.guard().key(high(), low()), GetOp.MDB_SET_KEY)) {
                    throw outOfOrder();
                }
            }
            return cursor.next();
        }

        private KeyHash checkedKey() {
            ByteBuffer key = cursor.key();
            if (key.limit() != KeyHash.LENGTH) {
                throw outOfOrder();
            }
            KeyHash hash = new KeyHash(key.getLong(0), key.getLong(Long.BYTES));
            if (previous == null ? hash.compareTo(first) < 0 : hash.compareTo(previous) <= 0) {
                throw outOfOrder();
            }
            previous = hash;
            return hash;
        }

        private CorruptStorageException outOfOrder() {
            return LmdbDamage.of(file, new IllegalStateException("the keys of records are out of order"));
        }

        private void end() {
            cursor.close();
            reader.txn().reset();
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                end();
                idle.add(reader);
            }
        }
    }
}
