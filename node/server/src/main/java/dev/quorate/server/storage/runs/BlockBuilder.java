package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import dev.quorate.server.storage.LmdbLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Collects the entries of one {@link Block} after another. */
final class BlockBuilder {

    private static final int WASTED_PART = 8;

    private final int pageBytes;
    private final ByteBuffer directory;
    private byte[] records;
    private int recordBytes;
    private KeyHash from = KeyHash.LOWEST;

    BlockBuilder(int pageBytes) {
        this.pageBytes = pageBytes;
        this.directory = ByteBuffer.allocate((WASTED_PART + 1) * pageBytes);
        this.records = new byte[pageBytes];
    }

    /** A block ends at the first page border at which it wastes at most an eighth of its pages. */
    boolean endsBefore(RunCursor entry) {
        int used = LmdbLayout.PAGE_HEADER_BYTES + RunTable.TAG_BYTES + length();
        int room = (used + pageBytes - 1) / pageBytes * pageBytes;
        return used + Block.ENTRY_BYTES + Math.max(0, entry.length()) > room && room - used <= room / WASTED_PART;
    }

    void add(RunCursor entry) {
        int length = Math.max(0, entry.length());
        if (records.length - recordBytes < length) {
            records = Arrays.copyOf(records, 2 * recordBytes + length);
        }
        if (length > 0) {
            entry.buffer().get(entry.offset(), records, recordBytes, length);
        }
        recordBytes += length;
        directory
                .putLong(entry.high())
                .putLong(entry.low())
                .putInt(recordBytes | (entry.isMarker() ? Block.MARKER_BIT : 0));
    }

    int length() {
        return Block.HEADER_BYTES + directory.position() + recordBytes;
    }

    /** Fills a buffer of {@link #length} bytes, and begins the next block after {@code to}. */
    void moveTo(ByteBuffer block, KeyHash to) {
        int directoryBytes = directory.position();
        block.putInt(0).putChar((char) (directoryBytes / Block.ENTRY_BYTES));
        block.putLong(from.high()).putLong(from.low()).putLong(to.high()).putLong(to.low());
        block.put(directory.flip()).put(records, 0, recordBytes);
        block.putInt(0, Block.checksum(block, Block.HEADER_BYTES + directoryBytes));
        directory.clear();
        recordBytes = 0;
        from = to.next();
    }
}
