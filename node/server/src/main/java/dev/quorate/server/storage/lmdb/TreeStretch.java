package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Storage.Entry;
import dev.quorate.core.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * The small entries of a stretch of the B-tree of records. Values that shrink, as deleted ones do, leave pages nearly empty, and LMDB never joins
 * those by itself.
 *
 * @param end the first key of the next stretch; null at the end of the table
 */
record TreeStretch(List<Entry> entries, @Nullable Bytes end) {
    /** Some hundred pages when they are full. */
    private static final long MOST_BYTES = 512L << 10;

    /** Bounds the pages that a stretch lies on, when each holds one small entry. */
    private static final int MOST_ENTRIES = 4096;

    /** What LMDB adds to an entry. */
    private static final int NODE_BYTES = 10;

    static TreeStretch read(Txn<ByteBuffer> txn, Dbi<ByteBuffer> data, ByteBuffer from, int pageBytes) {
        List<Entry> entries = new ArrayList<>();
        try (Cursor<ByteBuffer> cursor = data.openCursor(txn)) {
            long bytes = 0;
            for (boolean found = cursor.get(from, GetOp.MDB_SET_RANGE); found; found = cursor.next()) {
                Bytes at = Bytes.copyOf(cursor.key());
                if (bytes >= MOST_BYTES || entries.size() >= MOST_ENTRIES) {
                    return new TreeStretch(entries, at);
                }
                int length = cursor.val().remaining();
                // Larger ones fill half a page, or have pages of their own.
                if (length <= pageBytes / 4) {
                    entries.add(new Entry(at, Bytes.copyOf(cursor.val())));
                }
                bytes += at.length() + NODE_BYTES + (length <= pageBytes / 2 ? length : 0);
            }
            return new TreeStretch(entries, null);
        }
    }

    long bytes() {
        return entries.stream()
                .mapToLong(entry -> entry.key().length() + entry.value().length() + NODE_BYTES)
                .sum();
    }

    /** Puts the entries close together. Returns whether that has freed at least a third of their pages. */
    boolean pack(Txn<ByteBuffer> txn, Dbi<ByteBuffer> data, int pageBytes) {
        ByteBuffer key = ByteBuffer.allocateDirect(WriteBatch.MAX_KEY_LENGTH);
        ByteBuffer value = ByteBuffer.allocateDirect(pageBytes / 4);
        long before = data.stat(txn).leafPages;
        entries.forEach(entry -> data.delete(txn, filled(key, entry.key())));
        // In order: LMDB fills a page to its end when each entry comes after the last.
        entries.forEach(entry -> data.put(txn, filled(key, entry.key()), filled(value, entry.value())));
        long freed = before - data.stat(txn).leafPages;
        return freed > 1 && 2 * freed > bytes() / pageBytes;
    }

    private static ByteBuffer filled(ByteBuffer buffer, Bytes bytes) {
        bytes.putInto(buffer.clear());
        return buffer.flip();
    }
}
