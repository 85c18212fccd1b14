package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A view of one block of a run:
 *
 * <pre>
 * u32 crc32c | u16 count | hash from | hash to | count { hash, u32 end of the record } | records
 * </pre>
 *
 * <p>The checksum covers everything up to the records, which have their own. The highest bit of an end makes its entry a deletion marker. The spans
 * from {@code from} to {@code to} of a run's blocks cover all hashes without a gap. So a block proves that a hash is absent, whatever the pages of
 * LMDB say, which have no checksums.
 */
final class Block {
    static final int COUNT_AT = 4;
    static final int FROM_AT = 6;
    static final int TO_AT = FROM_AT + KeyHash.LENGTH;
    static final int HEADER_BYTES = TO_AT + KeyHash.LENGTH;
    static final int ENTRY_BYTES = KeyHash.LENGTH + Integer.BYTES;
    static final int MARKER_BIT = 1 << 31;

    private final ByteBuffer bytes;
    private final int count;

    private Block(ByteBuffer bytes) {
        this.bytes = bytes;
        this.count = bytes.getChar(COUNT_AT);
    }

    /** Null if the bytes are damaged. */
    static @Nullable Block verified(ByteBuffer bytes) {
        if (bytes.limit() < HEADER_BYTES) {
            return null;
        }
        Block block = new Block(bytes);
        int records = entryAt(block.count);
        boolean sound = records <= bytes.limit()
                && checksum(bytes, records) == bytes.getInt(0)
                && block.offset(block.count) == bytes.limit();
        return sound ? block : null;
    }

    /** The same for a block whose length is unknown. */
    static @Nullable Block verifiedAtStartOf(ByteBuffer bytes) {
        try {
            Block unverified = new Block(bytes);
            return verified(bytes.slice(0, unverified.offset(unverified.count)));
        } catch (IndexOutOfBoundsException damaged) {
            return null;
        }
    }

    static int checksum(ByteBuffer bytes, int recordsAt) {
        CRC32C crc = new CRC32C();
        MappedChecksum.update(crc, bytes, COUNT_AT, recordsAt - COUNT_AT);
        return (int) crc.getValue();
    }

    private static int entryAt(int entry) {
        return HEADER_BYTES + entry * ENTRY_BYTES;
    }

    ByteBuffer bytes() {
        return bytes;
    }

    int count() {
        return count;
    }

    KeyHash from() {
        return new KeyHash(bytes.getLong(FROM_AT), bytes.getLong(FROM_AT + Long.BYTES));
    }

    /** Inclusive. */
    KeyHash to() {
        return new KeyHash(bytes.getLong(TO_AT), bytes.getLong(TO_AT + Long.BYTES));
    }

    boolean covers(long high, long low) {
        return compareAt(FROM_AT, high, low) <= 0 && compareAt(TO_AT, high, low) >= 0;
    }

    /** The first entry that is not below the hash, or {@link #count}. */
    int ceiling(long high, long low) {
        int from = 0;
        int to = count;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (compareAt(entryAt(middle), high, low) < 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    private int compareAt(int at, long high, long low) {
        return RunCursor.compare(bytes.getLong(at), bytes.getLong(at + Long.BYTES), high, low);
    }

    long high(int entry) {
        return bytes.getLong(entryAt(entry));
    }

    long low(int entry) {
        return bytes.getLong(entryAt(entry) + Long.BYTES);
    }

    int offset(int entry) {
        return entryAt(count) + (entry == 0 ? 0 : end(entry - 1) & ~MARKER_BIT);
    }

    /** Of the record, or {@link RunCursor#MARKER}. */
    int length(int entry) {
        return (end(entry) & MARKER_BIT) != 0 ? RunCursor.MARKER : offset(entry + 1) - offset(entry);
    }

    private int end(int entry) {
        return bytes.getInt(entryAt(entry) + KeyHash.LENGTH);
    }
}
