package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunInfo;
import dev.quorate.server.storage.runs.RunKind;
import dev.quorate.server.system.DamageAdvice;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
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
 * <p>The fact {@code runs} exists once the records are in runs, and holds their number. Without these checks, a damaged page could make a start delete
 * a run as unlisted. One thread at a time may use it.
 */
final class Manifest {
    private static final Bytes COUNT_KEY = Bytes.utf8("runs");
    private static final KeyRange LINES = KeyRange.below("run");
    private static final int LINE_BYTES = 2 + 6 * Long.BYTES + Integer.BYTES;

    private final Path file;
    private final ByteBuffer key = ByteBuffer.allocateDirect(LINES.from().length() + Long.BYTES);
    private final ByteBuffer value = ByteBuffer.allocateDirect(LINE_BYTES);

    Manifest(Path file) {
        this.file = file;
    }

    boolean exists(Txn<ByteBuffer> txn, Dbi<ByteBuffer> facts) {
        return facts.get(txn, key(COUNT_KEY)) != null;
    }

    List<RunInfo> read(Txn<ByteBuffer> txn, Dbi<ByteBuffer> facts) {
        List<RunInfo> lines = new ArrayList<>();
        try (Cursor<ByteBuffer> cursor = facts.openCursor(txn)) {
            boolean found = cursor.get(key(LINES.from()), GetOp.MDB_SET_RANGE);
            while (found && LINES.contains(Bytes.copyOf(cursor.key()))) {
                lines.add(decode(cursor.key(), cursor.val()));
                found = cursor.next();
            }
        }
        if (lines.size() != count(txn, facts)) {
            throw damaged("it lists " + lines.size() + " of " + count(txn, facts) + " runs");
        }
        return lines;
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
                .put((byte) run.kind().ordinal())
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
        return new RunInfo(
                name.getLong(LINES.from().length()),
                RunKind.values()[line.get()],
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
