package dev.quorate.server.lmdb.runs;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.system.DamageAdvice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/** A run that {@link RunWriter} wrote: a read-only LMDB environment, which costs one file descriptor and one map. */
public final class RunFile implements Run {
    static final String BLOCKS = "blocks";
    static final String FILTERS = "filters";
    static final String BUCKETS = "buckets";
    static final int MOST_TABLES = 4;
    static final int FILE_MODE = 0b110_000_000;

    private static final int IDLE_CURSORS = 16;
    private static final int SMALLEST_PAGE_BYTES = 4096;

    private final Path file;
    private final RunInfo info;
    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> blocks;
    private final RunFilters filters;
    private final TreeMap<KeyHash, ByteBuffer> bucketIndexes = new TreeMap<>();
    private final AtomicReferenceArray<@Nullable BlockCursor> idle = new AtomicReferenceArray<>(IDLE_CURSORS);

    private RunFile(Path file, RunInfo info) {
        this.file = file;
        this.info = info;
        this.env = Env.create()
                .setMapSize(info.fileBytes())
                .setMaxDbs(MOST_TABLES)
                .open(
                        file.toFile(),
                        FILE_MODE,
                        EnvFlags.MDB_NOSUBDIR,
                        EnvFlags.MDB_NOLOCK,
                        EnvFlags.MDB_RDONLY_ENV,
                        EnvFlags.MDB_NORDAHEAD);
        try {
            this.blocks = env.openDbi(BLOCKS);
            Dbi<ByteBuffer> table = env.openDbi(FILTERS);
            try (Txn<ByteBuffer> txn = env.txnRead();
                    Cursor<ByteBuffer> cursor = table.openCursor(txn)) {
                this.filters = new RunFilters(file, cursor, info.entries());
            }
            listBucketIndexes();
        } catch (RuntimeException failure) {
            env.close();
            throw failure;
        }
    }

    private void listBucketIndexes() {
        try {
            Dbi<ByteBuffer> table = env.openDbi(BUCKETS);
            try (Txn<ByteBuffer> txn = env.txnRead();
                    Cursor<ByteBuffer> cursor = table.openCursor(txn)) {
                while (cursor.next()) {
                    bucketIndexes.put(
                            KeyHash.fromBytes(Bytes.copyOf(cursor.key())),
                            cursor.val().slice());
                }
            }
        } catch (LmdbException | IllegalArgumentException damaged) {
            // Scans read the spans without an index whole.
        }
    }

    @Override
    public @Nullable ByteBuffer bucketIndex(KeyHash hash) {
        Map.Entry<KeyHash, ByteBuffer> span = bucketIndexes.ceilingEntry(hash);
        return span == null ? null : span.getValue();
    }

    /** Throws {@link CorruptStorageException} if the file is missing or truncated (rules.md R1). */
    public static RunFile open(Path file, RunInfo info) throws IOException {
        if (Files.notExists(file)) {
            throw new CorruptStorageException(file + " is missing, and holds " + info.entries()
                    + " records of this node. Next: if it was moved, put it back and start the node. Otherwise "
                    + DamageAdvice.START_EMPTY);
        }
        if (Files.size(file) < info.fileBytes()) {
            throw new CorruptStorageException(file + " is truncated: it has " + Files.size(file) + " of "
                    + info.fileBytes() + " bytes. Next: " + DamageAdvice.START_EMPTY);
        }
        return new RunFile(file, info);
    }

    public Path file() {
        return file;
    }

    public Env<ByteBuffer> env() {
        return env;
    }

    @Override
    public RunInfo info() {
        return info;
    }

    @Override
    public boolean mayHold(long high, long low) {
        return filters.mayHold(high, low);
    }

    @Override
    public boolean isKnownToLack(long high, long low) {
        return filters.isKnownToLack(high, low);
    }

    @Override
    public @Nullable Bytes get(RunReader reader, long high, long low) {
        BlockCursor cursor = borrow(reader);
        try {
            Block block = cursor.seek(reader, high, low);
            int entry = block.ceiling(high, low);
            if (entry == block.count() || block.high(entry) != high || block.low(entry) != low) {
                return null;
            }
            int length = block.length(entry);
            if (length == RunCursor.MARKER) {
                return DELETED;
            }
            if (length > SMALLEST_PAGE_BYTES && reader.expectsDisk()) {
                Prefetch.from(block.bytes(), block.offset(entry), length);
            }
            byte[] record = new byte[length];
            block.bytes().get(block.offset(entry), record);
            return Bytes.owning(record);
        } finally {
            giveBack(reader, cursor);
        }
    }

    @Override
    public RunCursor cursor(RunReader reader, KeyHash first, KeyHash last) {
        return new FileCursor(this, reader, first, last);
    }

    BlockCursor borrow(RunReader reader) {
        BlockCursor cursor = idle.getAndSet(reader.number() % IDLE_CURSORS, null);
        return cursor == null ? new BlockCursor(this, blocks) : cursor;
    }

    void giveBack(RunReader reader, BlockCursor cursor) {
        if (!idle.compareAndSet(reader.number() % IDLE_CURSORS, null, cursor)) {
            cursor.close();
        }
    }

    @Override
    public void close() {
        for (int place = 0; place < IDLE_CURSORS; place++) {
            BlockCursor cursor = idle.getAndSet(place, null);
            if (cursor != null) {
                cursor.close();
            }
        }
        env.close();
    }
}
