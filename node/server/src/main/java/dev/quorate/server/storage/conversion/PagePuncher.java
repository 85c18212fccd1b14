package dev.quorate.server.storage.conversion;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.server.storage.FileHoles;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.TreePages;
import dev.quorate.server.storage.lmdb.TreePages.PageNode;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.runs.RangeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Punches the pages out of {@code data.mdb} that nothing will read again. It stores nothing, and may repeat its work after a crash. For one thread. */
final class PagePuncher {
    /** The cursor of the range before may end on the first leaf of this one, and then looks at two more entries (rules.md U3). */
    private static final int KEPT_FIRST_LEAVES = 3;

    private static final int PAGES_PER_STEP = 256;

    private final LmdbTables tables;
    private final Pace pace;

    // How far the list of free pages is done.
    private long freedBy;
    private int doneOfEntry;

    PagePuncher(LmdbTables tables, Pace pace) {
        this.tables = tables;
        this.pace = pace;
    }

    /** Call when the manifest lists no part of the old tree in this range. A page stays unless it shows itself to be of the range. */
    void punchRange(RangeId range) throws IOException {
        tables.runs().awaitReaders();
        LongStream.Builder values = LongStream.builder();
        LongStream.Builder inner = LongStream.builder();
        try (TreePages pages = tables.openPages()) {
            long[] leaves = pages.leaves(
                    tables.oldTreeRoot(), range.first().toBytes(), range.last().toBytes(), Bytes::compareTo);
            for (int at = 0; at < leaves.length; at++) {
                List<PageNode> entries = pages.entries(leaves[at]);
                List<PageNode> own = entries.stream()
                        .filter(entry -> isIn(range, entry.key()))
                        .toList();
                for (PageNode entry : own) {
                    pages.overflowPages(entry).forEach(values);
                }
                if (at >= KEPT_FIRST_LEAVES
                        && at < leaves.length - 1
                        && !own.isEmpty()
                        && own.size() == entries.size()) {
                    inner.add(leaves[at]);
                }
                if ((at + 1) % PAGES_PER_STEP == 0) {
                    pace.step();
                }
            }
        }
        // Only its leaf leads to a value, so the leaves go last.
        punch(values.build(), pace);
        tables.runs().disk().reached("punched values");
        punch(inner.build(), pace);
        tables.runs().disk().reached("punched leaves");
    }

    private static boolean isIn(RangeId range, Bytes key) {
        return key.length() == KeyHash.LENGTH
                && range.contains(KeyHash.fromBytes(key).high());
    }

    /** Deletions may have freed most of the file. The tree could reuse those pages, but runs cannot. */
    void punchFreePages() throws IOException {
        long endExclusive;
        synchronized (tables) {
            try (TreePages pages = tables.openPages()) {
                // The older meta page still refers to what the last transaction freed.
                endExclusive = pages.lastTransaction();
            }
        }
        tables.runs().awaitReaders();
        while (punchSomeFreePages(endExclusive)) {
            pace.step();
        }
        tables.runs().disk().reached("punched free pages");
    }

    /** Any write may take free pages, so each step excludes writes and reads the list anew. */
    private boolean punchSomeFreePages(long endExclusive) throws IOException {
        synchronized (tables) {
            try (TreePages pages = tables.openPages()) {
                PageNode entry = nextOfFreeList(pages, endExclusive);
                if (entry == null) {
                    return false;
                }
                LongBuffer list = pages.value(entry).asLongBuffer();
                long transaction = number(entry.key());
                int from = transaction == freedBy ? doneOfEntry : 0;
                int to = (int) Math.min(list.get(0), from + PAGES_PER_STEP);
                punch(IntStream.range(from, to).mapToLong(at -> list.get(1 + at)), Pace.FULL_SPEED);
                boolean whole = to == list.get(0);
                freedBy = whole ? transaction + 1 : transaction;
                doneOfEntry = whole ? 0 : to;
                return true;
            }
        }
    }

    private @Nullable PageNode nextOfFreeList(TreePages pages, long endExclusive) throws IOException {
        for (long leaf : pages.leaves(
                pages.freeList(), key(freedBy), key(endExclusive), Comparator.comparingLong(PagePuncher::number))) {
            for (PageNode entry : pages.entries(leaf)) {
                if (number(entry.key()) >= freedBy) {
                    return number(entry.key()) < endExclusive ? entry : null;
                }
            }
        }
        return null;
    }

    private static Bytes key(long transaction) {
        byte[] key = new byte[Long.BYTES];
        ByteBuffer.wrap(key).order(ByteOrder.nativeOrder()).putLong(transaction);
        return Bytes.owning(key);
    }

    private static long number(Bytes key) {
        return ByteBuffer.wrap(key.unsafeArray()).order(ByteOrder.nativeOrder()).getLong();
    }

    /** Neighbours make one hole. */
    private void punch(LongStream numbers, Pace between) throws IOException {
        long[] pages = numbers.sorted().toArray();
        long pageBytes = tables.sizes().pageBytes();
        try (FileHoles holes = new FileHoles(tables.file())) {
            // Fails if another file has taken the place of the open one.
            var unused = tables.attributes();
            int from = 0;
            for (int to = 1; to <= pages.length; to++) {
                if (to == pages.length || pages[to] != pages[to - 1] + 1) {
                    holes.punch(pages[from] * pageBytes, (to - from) * pageBytes);
                    from = to;
                }
                if (to % PAGES_PER_STEP == 0) {
                    between.step();
                }
            }
        }
    }
}
