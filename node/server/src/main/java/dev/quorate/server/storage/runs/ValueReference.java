package dev.quorate.server.storage.runs;

import dev.quorate.core.model.Bytes;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What a run holds in place of a large record, which is in a value file under the same hash:
 *
 * <pre>
 * u16 0xff52 | u64 checkpoint of its flush | u32 bucket | u32 length | u64 first bytes of the record | u32 crc32c
 * </pre>
 *
 * <p>It names a checkpoint and not a file, so value files can be merged without a change to any run. No record begins with its first byte. A reference
 * that cannot be resolved therefore reads as a damaged record, which the node repairs from the other replicas (rules.md R8).
 *
 * @param head includes the checksum of the record, and so tells it from other versions of the key
 */
record ValueReference(long lsn, int bucket, int length, long head) {
    /** From about this size on, merging a record again and again writes more than a B-tree would. */
    static final int LEAST_RECORD_BYTES = 2048;

    static final int BYTES = 30;

    private static final char TAG = 0xff52;
    private static final int CHECKSUM_AT = BYTES - Integer.BYTES;

    /** A record that looks like a reference goes to the value file too, so that any bytes can be stored. */
    static boolean isNeededFor(RunCursor entry) {
        return entry.length() >= LEAST_RECORD_BYTES || hasShape(entry.buffer(), entry.offset(), entry.length());
    }

    static boolean hasShape(Bytes stored) {
        return stored.length() == BYTES && hasShape(stored.asReadOnlyBuffer(), 0, BYTES);
    }

    private static boolean hasShape(ByteBuffer bytes, int at, int length) {
        return length == BYTES && bytes.getChar(at) == TAG;
    }

    /** Null unless the bytes are a sound reference. */
    static @Nullable ValueReference in(Bytes stored) {
        return stored.length() == BYTES ? in(ByteBuffer.wrap(stored.unsafeArray()), 0, BYTES) : null;
    }

    static @Nullable ValueReference in(ByteBuffer bytes, int at, int length) {
        if (!hasShape(bytes, at, length)) {
            return null;
        }
        ByteBuffer fields = bytes.slice(at, BYTES).position(Character.BYTES);
        return checksum(fields) == fields.getInt(CHECKSUM_AT)
                ? new ValueReference(fields.getLong(), fields.getInt(), fields.getInt(), fields.getLong())
                : null;
    }

    /** A cursor that stands on the reference to that entry. */
    static RunCursor inPlaceOf(RunCursor entry, long lsn) {
        ValueReference reference = new ValueReference(
                lsn, BucketIndex.bucketOf(entry), entry.length(), entry.buffer().getLong(entry.offset()));
        RunCursor only = RunCursor.of(Collections.emptyIterator());
        only.set(entry.high(), entry.low(), reference.encode(), 0, BYTES);
        return only;
    }

    private ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES)
                .putChar(TAG)
                .putLong(lsn)
                .putInt(bucket)
                .putInt(length)
                .putLong(head);
        return bytes.putInt(checksum(bytes)).flip();
    }

    private static int checksum(ByteBuffer reference) {
        CRC32C crc = new CRC32C();
        MappedChecksum.update(crc, reference, 0, CHECKSUM_AT);
        return (int) crc.getValue();
    }

    /** The oldest value file that reaches up to the checkpoint. */
    @Nullable
    Run fileAmong(List<Run> newestFirst) {
        int from = 0;
        int to = newestFirst.size();
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (newestFirst.get(middle).info().lsn() >= lsn) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from == 0 ? null : newestFirst.get(from - 1);
    }

    boolean refersTo(Bytes record) {
        return record.length() == length && record.asReadOnlyBuffer().getLong() == head;
    }
}
