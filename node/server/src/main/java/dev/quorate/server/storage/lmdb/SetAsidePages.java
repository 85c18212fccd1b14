package dev.quorate.server.storage.lmdb;

import static dev.quorate.server.storage.LmdbLayout.PAGE_HEADER_BYTES;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.WriteBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.lmdbjava.Cursor;
import org.lmdbjava.Txn;

/**
 * Filler values in {@code data.mdb} that reserve pages for a full disk. LMDB copies a page in order to change it, so even a deletion needs free pages,
 * and dropping a filler provides them. Callers hold the lock of the {@link LmdbTables}.
 */
public final class SetAsidePages {
    /** The last keys of their table, and the only ones whose values have pages of their own. */
    private static final String KEY_PREFIX = "set-aside-";

    /** Left free whenever space is set aside: to use it takes a transaction, which copies a few pages itself. */
    private static final int LOOSE_PAGES = 32;

    private final TableSizes sizes;
    private final FileGrowth growth;
    private final ByteBuffer key = ByteBuffer.allocateDirect(WriteBatch.MAX_KEY_LENGTH);

    SetAsidePages(TableSizes sizes, FileGrowth growth) {
        this.sizes = sizes;
        this.growth = growth;
    }

    public static boolean isKey(Bytes key) {
        return key.utf8().startsWith(KEY_PREFIX);
    }

    /** Also leaves a few pages free, which the smallest transactions need. */
    void add(MainEnvironment main, long bytes) throws IOException {
        long loose = (long) LOOSE_PAGES * sizes.pageBytes();
        growth.makeRoom(main, 0, bytes + loose);
        // Each takes one page: where deletions have made the room, pages in a row are rare.
        ByteBuffer page = ByteBuffer.allocateDirect(sizes.pageBytes() - PAGE_HEADER_BYTES);
        try (Txn<ByteBuffer> txn = main.env.txnWrite()) {
            for (long added = 0; added < bytes + loose; added += sizes.pageBytes()) {
                main.facts.put(txn, setAsideKey(sizes.setAsideBytes(main, txn) / sizes.pageBytes()), page);
            }
            sizes.commitAndMeasure(main, txn);
        }
        remove(main, loose);
        ageFreedPages(main);
    }

    void giveBack(MainEnvironment main, long bytes) throws IOException {
        growth.makeRoom(main);
        ageFreedPages(main);
        remove(main, bytes);
        ageFreedPages(main);
    }

    private void remove(MainEnvironment main, long bytes) {
        try (Txn<ByteBuffer> txn = main.env.txnWrite()) {
            long least = Math.max(0, sizes.setAsideBytes(main, txn) - bytes);
            try (Cursor<ByteBuffer> cursor = main.facts.openCursor(txn)) {
                while (sizes.setAsideBytes(main, txn) > least && cursor.last()) {
                    cursor.delete();
                }
            }
            sizes.commitAndMeasure(main, txn);
        }
    }

    /** LMDB uses pages again two transactions after the one that freed them, and one that changes nothing does not count. */
    private void ageFreedPages(MainEnvironment main) {
        try (Txn<ByteBuffer> txn = main.env.txnWrite()) {
            Fact.START_ID.put(main, txn, Fact.START_ID.get(main, txn));
            sizes.commitAndMeasure(main, txn);
        }
    }

    private ByteBuffer setAsideKey(long number) {
        Bytes.utf8(KEY_PREFIX + "%06d".formatted(number)).putInto(key.clear());
        return key.flip();
    }
}
