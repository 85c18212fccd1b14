package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunInfo;
import dev.quorate.server.system.DamageAdvice;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * The list of runs, among the facts of the main environment. The key of a run is {@code run/} and its u64 id. Its value is:
 *
 * <pre>
 * u8 kind | u8 depth | u64 prefix, lsn, bytes, entries, markers, file bytes | u32 crc32c of the key and all before
 * </pre>
 *
 * <p>The fact {@code runs} exists from the first run on, and holds their number. Without these checks, a damaged page could make a start delete
 * a run as unlisted. One thread at a time may use it.
 */
public final class Manifest {
    private static final Bytes COUNT_KEY = Bytes.utf8("runs");
    private static final KeyRange LINES = KeyRange.below("run");
    private static final int LINE_BYTES = 2 + 6 * Long.BYTES + Integer.BYTES;

    private static final byte KIND_FILE = 0;

    /** The line stands for a range of the B-tree of records, which an earlier release had not converted yet. */
    private static final byte KIND_TREE = 1;

    /** The lines of a file that may need a migration. */
    public record ManifestLines(List<RunInfo> runs, List<RunInfo> treeRanges) {}

    private final Path file;
    private final ByteBuffer key = ByteBuffer.allocateDirect(LINES.from().length() + Long.BYTES);
    private final ByteBuffer value = ByteBuffer.allocateDirect(LINE_BYTES);

    public Manifest(Path file) {
        this.file = file;
    }

    /** Among facts that were read without LMDB. Null if the file has no manifest. */
    public @Nullable ManifestLines among(Map<Bytes, Bytes> facts) {
        ManifestLines lines = new ManifestLines(new ArrayList<>(), new ArrayList<>());
        facts.forEach((name, line) -> {
            if (LINES.contains(name)) {
                RunInfo run = decode(name.asReadOnlyBuffer(), line.asReadOnlyBuffer());
                (line.at(0) == KIND_TREE ? lines.treeRanges() : lines.runs()).add(run);
            }
        });
        long count = Fact.RUN_COUNT.in(facts);
        requireAll(lines.runs().size() + lines.treeRanges().size(), Math.max(0, count));
        return count < 0 ? null : lines;
    }

    /** Makes these runs the only lines among the facts of a new file. */
    public void putAmong(Map<Bytes, Bytes> facts, List<RunInfo> runs) {
        facts.keySet().removeIf(LINES::contains);
        runs.forEach(run -> facts.put(Bytes.copyOf(key(run)), Bytes.copyOf(encode(run))));
        Fact.RUN_COUNT.putAmong(facts, runs.size());
    }

    List<RunInfo> read(Txn<ByteBuffer> txn, Dbi<ByteBuffer> facts) {
        List<RunInfo> lines = new ArrayList<>();
        try (Cursor<ByteBuffer> cursor = facts.openCursor(txn)) {
            boolean found = cursor.get(key(LINES.from()), GetOp.MDB_SET_RANGE);
            while (found && LINES.contains(Bytes.copyOf(cursor.key()))) {
                ByteBuffer line = cursor.val();
                lines.add(decode(cursor.key(), line));
                if (line.get(0) != KIND_FILE) {
                    throw damaged("it lists records that the file lacks");
                }
                found = cursor.next();
            }
        }
        requireAll(lines.size(), count(txn, facts));
        return lines;
    }

    private void requireAll(int lines, long count) {
        if (lines != count) {
            throw damaged("it lists " + lines + " of " + count + " runs");
        }
    }

    void change(Txn<ByteBuffer> txn, Dbi<ByteBuffer> facts, List<RunInfo> removed, List<RunInfo> added) {
        removed.forEach(run -> facts.delete(txn, key(run)));
        added.forEach(run -> facts.put(txn, key(run), encode(run)));
        long count = count(txn, facts) + added.size() - removed.size();
        facts.put(txn, key(COUNT_KEY), value.clear().putLong(count).flip());
    }

    private long count(Txn<ByteBuffer> txn, Dbi<ByteBuffer> facts) {
        ByteBuffer count = facts.get(txn, key(COUNT_KEY));
        return count == null ? 0 : count.getLong(0);
    }

    private ByteBuffer key(Bytes name) {
        return key.clear().put(name.unsafeArray()).flip();
    }

    private ByteBuffer key(RunInfo run) {
        return key.clear().put(LINES.from().unsafeArray()).putLong(run.id()).flip();
    }

    private ByteBuffer encode(RunInfo run) {
        value.clear()
                .put(KIND_FILE)
                .put((byte) run.range().depth())
                .putLong(run.range().prefix());
        value.putLong(run.lsn())
                .putLong(run.bytes())
                .putLong(run.entries())
                .putLong(run.markers())
                .putLong(run.fileBytes());
        return value.putInt(checksum(key(run), value)).flip();
    }

    private RunInfo decode(ByteBuffer name, ByteBuffer line) {
        if (line.limit() != LINE_BYTES || checksum(name, line) != line.getInt(LINE_BYTES - Integer.BYTES)) {
            throw damaged("a line has a wrong checksum");
        }
        line.position(1);
        return new RunInfo(
                name.getLong(LINES.from().length()),
                new RangeId(line.get(), line.getLong()),
                line.getLong(),
                line.getLong(),
                line.getLong(),
                line.getLong(),
                line.getLong());
    }

    private static int checksum(ByteBuffer name, ByteBuffer line) {
        CRC32C crc = new CRC32C();
        crc.update(name.duplicate());
        crc.update(line.slice(0, LINE_BYTES - Integer.BYTES));
        return (int) crc.getValue();
    }

    private CorruptStorageException damaged(String finding) {
        return new CorruptStorageException(
                "the manifest in " + file + " is damaged: " + finding + ". Next: " + DamageAdvice.START_EMPTY);
    }
}
