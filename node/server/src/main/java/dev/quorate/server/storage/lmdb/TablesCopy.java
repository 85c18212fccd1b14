package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.storage.DataDirectory;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.runs.Pace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

/**
 * Replaces {@code data.mdb}, which never shrinks, by a copy without free pages. Flushes go on meanwhile: the keys that they change
 * are copied again, and only the last step holds them up. For one thread and one attempt.
 */
public final class TablesCopy {
    public static final String FOLDER = "next";

    private static final long STEP_BYTES = 4 << 20;

    /** Bounds the memory for keys that change during one step. */
    private static final int MOST_CHANGED_KEYS = 1 << 19;

    private record ChangedKey(Table table, Bytes key) {}

    private final LmdbTables tables;
    private final MainEnvironment source;
    private final Path folder;
    private final ByteBuffer key = ByteBuffer.allocateDirect(WriteBatch.MAX_KEY_LENGTH);
    private final Deque<Table> unfinished = new ArrayDeque<>(List.of(Table.values()));

    // The next key of the first unfinished table; null at its beginning.
    private @Nullable Bytes resumeAt;

    // Guarded by the tables.
    private List<ChangedKey> changed = new ArrayList<>();

    public TablesCopy(LmdbTables tables) {
        this.tables = tables;
        this.source = tables.environment();
        this.folder = folderBeside(tables.file());
    }

    /** Where a copy is written until it takes the place of the file. */
    public static Path folderBeside(Path file) {
        return file.resolveSibling(FOLDER);
    }

    /** Deletes what is left of a copy. */
    public static void deleteBeside(Path file) throws IOException {
        Path folder = folderBeside(file);
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.list(folder)) {
                for (Path each : files.toList()) {
                    Files.delete(each);
                }
            }
            Files.delete(folder);
        }
    }

    /**  Returns false if the copy could not keep up; then, as after a lack of room, nothing has changed. */
    public boolean replaceFile(Pace pace) throws IOException {
        try {
            MainEnvironment copy = tables.newEnvironment(DataDirectory.create(folder));
            try {
                tables.observeChanges(this::note);
                return copyAndInstall(copy, pace);
            } finally {
                tables.observeChanges(change -> {});
                tables.runs().awaitReaders();
                (tables.environment() == copy ? source : copy).close();
            }
        } catch (IOException | RuntimeException failure) {
            // Once the copy is deleted, the disk no longer shows whether it was full.
            tables.roomErrors().runFailed(failure);
            throw failure;
        } finally {
            deleteBeside(tables.file());
        }
    }

    private void note(TableMutation change) {
        if (changed.size() < MOST_CHANGED_KEYS) {
            changed.add(new ChangedKey(change.table(), change.key()));
        }
    }

    private boolean copyAndInstall(MainEnvironment copy, Pace pace) throws IOException {
        while (!unfinished.isEmpty()) {
            if (!step(copy)) {
                return false;
            }
            tables.runs().disk().reached("copied a part of the tables");
            pace.step();
        }
        synchronized (tables) {
            if (!step(copy)) {
                return false;
            }
            finish(copy);
            tables.runs().disk().reached("copied all tables");
            tables.install(copy, LmdbFile.ofEnvironment(folder));
        }
        return true;
    }

    private boolean step(MainEnvironment copy) {
        List<ChangedKey> keys;
        // Before the read begins, so that it sees each of these changes.
        synchronized (tables) {
            keys = changed;
            changed = new ArrayList<>();
        }
        if (keys.size() == MOST_CHANGED_KEYS) {
            return false;
        }
        try (Txn<ByteBuffer> from = source.env.txnRead();
                Txn<ByteBuffer> to = copy.env.txnWrite()) {
            keys.stream()
                    .filter(this::wasPassed)
                    .forEach(each -> copyAgain(each, from, copy.database(each.table()), to));
            for (long bytes = 0; bytes < STEP_BYTES && !unfinished.isEmpty(); ) {
                Table table = unfinished.element();
                bytes += append(source.database(table), from, copy.database(table), to);
                if (resumeAt == null) {
                    unfinished.remove();
                }
            }
            to.commit();
        }
        return true;
    }

    private boolean wasPassed(ChangedKey change) {
        return change.table() == unfinished.peek()
                ? resumeAt != null && change.key().compareTo(resumeAt) < 0
                : !unfinished.contains(change.table());
    }

    private void copyAgain(ChangedKey change, Txn<ByteBuffer> from, Dbi<ByteBuffer> target, Txn<ByteBuffer> to) {
        ByteBuffer value = source.database(change.table()).get(from, direct(change.key()));
        if (value == null) {
            target.delete(to, key);
        } else {
            target.put(to, key, value);
        }
    }

    /** Copies one step's worth of entries from {@link #resumeAt} on, and returns their bytes. */
    private long append(Dbi<ByteBuffer> database, Txn<ByteBuffer> from, Dbi<ByteBuffer> target, Txn<ByteBuffer> to) {
        try (Cursor<ByteBuffer> cursor = database.openCursor(from)) {
            long bytes = 0;
            boolean found = resumeAt == null ? cursor.first() : cursor.get(direct(resumeAt), GetOp.MDB_SET_RANGE);
            while (found && bytes < STEP_BYTES) {
                bytes += cursor.key().remaining() + cursor.val().remaining();
                target.put(to, cursor.key(), cursor.val(), PutFlags.MDB_APPEND);
                found = cursor.next();
            }
            resumeAt = found ? Bytes.copyOf(cursor.key()) : null;
            return bytes;
        }
    }

    /** The facts come last, because they hold the checkpoint and the manifest. */
    private void finish(MainEnvironment copy) throws IOException {
        try (Txn<ByteBuffer> from = source.env.txnRead();
                Txn<ByteBuffer> to = copy.env.txnWrite()) {
            do {
                var unused = append(source.facts, from, copy.facts, to);
            } while (resumeAt != null);
            for (Table table : Table.values()) {
                long wanted = source.database(table).stat(from).entries;
                long copied = copy.database(table).stat(to).entries;
                Check.state(copied == wanted, "the copy of table %s has %d of %d entries", table, copied, wanted);
            }
            copy.sums.beginWith(source.sums.known());
            copy.sums.commit(copy, to);
        }
        copy.extendAndSync(LmdbFile.ofEnvironment(folder));
    }

    private ByteBuffer direct(Bytes bytes) {
        bytes.putInto(key.clear());
        return key.flip();
    }
}
