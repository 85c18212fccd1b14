package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.files.DurableFiles;
import dev.quorate.server.storage.DataDirectory;
import dev.quorate.server.storage.FileTree;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.runs.Run;
import dev.quorate.server.storage.runs.RunInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

/**
 * The tables as of one transaction, for a snapshot. Flushes and merges go on, but {@code data.mdb} cannot use freed pages again until this is closed. One
 * thread at a time may use it, and it holds {@link LmdbTables#tryToBeginCopy} meanwhile.
 */
public final class PinnedTables implements AutoCloseable {
    private static final long STEP_BYTES = 4 << 20;

    /** Receives the files that the pinned manifest lists. */
    public interface RunKeeper {
        void keep(Path file, RunInfo run) throws IOException;
    }

    private final LmdbTables tables;
    private final MainEnvironment source;
    private final Txn<ByteBuffer> txn;
    private final Map<Table, Long> sums = new EnumMap<>(Table.class);

    private PinnedTables(LmdbTables tables) {
        this.tables = tables;
        synchronized (tables) {
            this.source = tables.environment();
            this.txn = source.env.txnRead();
            sums.putAll(source.sums.known());
        }
    }

    /** No merge commits until the keeper has had all files, so none of them is deleted before (rules.md B1). */
    public static PinnedTables of(LmdbTables tables, RunKeeper keeper) throws IOException {
        synchronized (tables.runs()) {
            PinnedTables pinned = new PinnedTables(tables);
            try {
                for (Run run : tables.runs().root().allListed()) {
                    keeper.keep(tables.runs().file(run.info().id()), run.info());
                }
                return pinned;
            } catch (IOException | RuntimeException failure) {
                pinned.close();
                throw failure;
            }
        }
    }

    public List<Storage.Entry> meta() {
        List<Storage.Entry> entries = new ArrayList<>();
        try (Cursor<ByteBuffer> cursor = source.database(Table.META).openCursor(txn)) {
            for (boolean found = cursor.first(); found; found = cursor.next()) {
                entries.add(new Storage.Entry(Bytes.copyOf(cursor.key()), Bytes.copyOf(cursor.val())));
            }
        }
        return entries;
    }

    public long entries() {
        return Stream.of(Table.values())
                .mapToLong(table -> source.database(table).stat(txn).entries)
                .sum();
    }

    /**
     * Writes a file without free and set-aside pages, and syncs it.
     *
     * @param copied receives the number of further entries after each step
     */
    public void copyTo(Path file, Pace pace, LongConsumer copied) throws IOException {
        Path folder = DataDirectory.create(TablesCopy.folderBeside(file));
        MainEnvironment copy = tables.newEnvironment(folder);
        try {
            for (Table table : Table.values()) {
                append(table, copy, pace, copied);
            }
            copyFacts(copy);
            copy.extendAndSync(LmdbFile.ofEnvironment(folder));
        } finally {
            copy.close();
        }
        DurableFiles.rename(LmdbFile.ofEnvironment(folder), file);
        FileTree.delete(folder);
    }

    private void append(Table table, MainEnvironment copy, Pace pace, LongConsumer copied) {
        Dbi<ByteBuffer> target = copy.database(table);
        try (Cursor<ByteBuffer> cursor = source.database(table).openCursor(txn)) {
            boolean found = cursor.first();
            while (found) {
                long entries = 0;
                try (Txn<ByteBuffer> to = copy.env.txnWrite()) {
                    for (long bytes = 0; found && bytes < STEP_BYTES; found = cursor.next()) {
                        bytes += cursor.key().remaining() + cursor.val().remaining();
                        entries++;
                        target.put(to, cursor.key(), cursor.val(), PutFlags.MDB_APPEND);
                    }
                    to.commit();
                }
                copied.accept(entries);
                if (found) {
                    pace.step();
                }
            }
        }
    }

    private void copyFacts(MainEnvironment copy) {
        try (Cursor<ByteBuffer> cursor = source.facts.openCursor(txn);
                Txn<ByteBuffer> to = copy.env.txnWrite()) {
            for (boolean found = cursor.first(); found; found = cursor.next()) {
                if (!SetAsidePages.isKey(Bytes.copyOf(cursor.key().duplicate()))) {
                    copy.facts.put(to, cursor.key(), cursor.val(), PutFlags.MDB_APPEND);
                }
            }
            copy.sums.beginWith(sums);
            copy.sums.commit(copy, to);
        }
    }

    @Override
    public void close() {
        txn.close();
    }
}
