package dev.quorate.server.storage.damage;

import dev.quorate.core.model.Bytes;
import dev.quorate.server.storage.lmdb.TreePages;
import dev.quorate.server.storage.lmdb.TreePages.PageNode;
import dev.quorate.server.storage.lmdb.TreePages.TreeRecord;
import dev.quorate.server.storage.lmdb.TreePages.TreeRoot;
import java.io.IOException;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one B-tree of {@code data.mdb} in the order of its keys, without LMDB. It checks the structure of each page, which LMDB assumes to be sound. For
 * one thread and one walk.
 */
final class TreeWalk {
    /** LMDB's limit. */
    private static final int MOST_LEVELS = 32;

    /** The entries of the tree cannot be read. An error of the disk is an {@link IOException} too, and counts as the same. */
    static final class DamagedTreeException extends IOException {
        private static final long serialVersionUID = 1L;

        DamagedTreeException(String finding) {
            super(finding);
        }
    }

    interface EntryReader {
        void read(Bytes key, PageNode entry) throws IOException;
    }

    private final TreePages pages;
    private final Comparator<Bytes> order;
    private final int entryFlags;
    private final BitSet used = new BitSet();
    private @Nullable Bytes previous;
    private Bytes reached = Bytes.EMPTY;
    private long branches;
    private long leaves;
    private long overflows;
    private long entries;

    /** @param entryFlags those of an entry whose value lies in its leaf */
    TreeWalk(TreePages pages, Comparator<Bytes> order, int entryFlags) {
        this.pages = pages;
        this.order = order;
        this.entryFlags = entryFlags;
    }

    /** For a table or the facts. */
    TreeWalk(TreePages pages) {
        this(pages, Bytes::compareTo, 0);
    }

    /** Returns the record that the tree should have. */
    TreeRecord read(TreeRoot root, EntryReader reader) throws IOException {
        if (root.depth() > MOST_LEVELS || (root.depth() == 0 && root.page() != -1)) {
            throw new DamagedTreeException("its root, page " + root.page() + ", has the depth " + root.depth());
        }
        if (root.depth() > 0) {
            visit(root.page(), root.depth(), null, null, reader);
        }
        return new TreeRecord(0, root, branches, leaves, overflows, entries);
    }

    /** The walk has read all entries before this key, also if it has failed since. */
    Bytes reached() {
        return reached;
    }

    /** The pages that the walk has met. */
    BitSet pages() {
        return used;
    }

    private void visit(long number, int depth, @Nullable Bytes from, @Nullable Bytes endExclusive, EntryReader reader)
            throws IOException {
        List<PageNode> nodes = pages.writableNodes(number, depth == 1);
        if (nodes.isEmpty()) {
            throw damaged(number);
        }
        use(number, 1);
        if (depth > 1) {
            branches++;
            for (int at = 0; at < nodes.size(); at++) {
                Bytes first = at == 0 ? from : nodes.get(at).key();
                Bytes end = at + 1 == nodes.size()
                        ? endExclusive
                        : nodes.get(at + 1).key();
                visit(nodes.get(at).child(), depth - 1, first, end, reader);
            }
            return;
        }
        leaves++;
        for (PageNode entry : nodes) {
            Bytes key = entry.key();
            if (key.isEmpty()
                    || entry.flags() != (entry.overflows() ? 1 : entryFlags)
                    || (previous != null && order.compare(key, previous) <= 0)
                    || (from != null && order.compare(key, from) < 0)
                    || (endExclusive != null && order.compare(key, endExclusive) >= 0)) {
                throw damaged(number);
            }
            previous = key;
        }
        // No entry of a leaf is passed on unless all are in order.
        for (PageNode entry : nodes) {
            Bytes key = entry.key();
            reached = key;
            entries++;
            if (entry.overflows()) {
                useOverflow(entry);
            }
            reader.read(key, entry);
        }
    }

    private void useOverflow(PageNode entry) throws IOException {
        long count = pages.overflowCount(entry);
        if (count == 0) {
            throw damaged(entry.firstOverflowPage());
        }
        overflows += count;
        use(entry.firstOverflowPage(), count);
    }

    /** Only a tree of records makes a file longer than a bit set, and then nothing asks which pages are in use. */
    private void use(long first, long count) {
        if (first + count < Integer.MAX_VALUE) {
            used.set((int) first, (int) (first + count));
        }
    }

    private static DamagedTreeException damaged(long page) {
        return new DamagedTreeException("page " + page + " is damaged");
    }
}
