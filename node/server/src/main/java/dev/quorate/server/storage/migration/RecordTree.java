package dev.quorate.server.storage.migration;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Table;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.damage.DataFileReader;
import dev.quorate.server.storage.lmdb.TreePages.PageNode;
import dev.quorate.server.storage.lmdb.TreePages.TreeRoot;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one range of the B-tree that held the records before storage format 7. It checks each page before it passes on any of its entries, so damage is a
 * {@link CorruptStorageException}, and no early end.
 *
 * <p>An unfinished conversion has punched holes into the ranges that it had done. It kept all branches, and the first three leaves and the last one of
 * each range. A cursor stays within those: it begins where a search for the range ends, and stops at the first key beyond it.
 */
final class RecordTree extends RunCursor {
    /** What a run adds to a record. */
    private static final int ENTRY_BYTES = 20;

    /** A page, with the bounds that its parents put on its keys. */
    private record Subtree(
            long page, int depth, Bytes from, @Nullable Bytes endExclusive) {
        boolean admits(Bytes key) {
            return key.compareTo(from) >= 0 && (endExclusive == null || key.compareTo(endExclusive) < 0);
        }
    }

    private final DataFileReader stored;
    private final Bytes first;
    private final Bytes last;
    private final Deque<Subtree> unread = new ArrayDeque<>();
    private Iterator<PageNode> leaf = Collections.emptyIterator();
    private long count;

    RecordTree(DataFileReader stored, RangeId range) {
        this.stored = stored;
        this.first = range.first().toBytes();
        this.last = range.last().toBytes();
        TreeRoot root = stored.tree(Table.DATA).root();
        unread.push(new Subtree(root.page(), root.depth(), Bytes.EMPTY, null));
    }

    /** The records that it has passed so far. */
    long count() {
        return count;
    }

    /** Goes through the range without reading large values, and returns the bytes of its records in a run. */
    long measure() {
        long bytes = 0;
        for (PageNode entry = nextEntry(); entry != null; entry = nextEntry()) {
            bytes += ENTRY_BYTES + entry.valueBytes();
        }
        return bytes;
    }

    @Override
    public boolean next() {
        PageNode entry = nextEntry();
        if (entry == null) {
            return false;
        }
        try {
            if (entry.overflows() && stored.pages().overflowCount(entry) == 0) {
                throw damaged(entry.firstOverflowPage());
            }
            KeyHash hash = KeyHash.fromBytes(entry.key());
            ByteBuffer record = stored.pages().value(entry).order(ByteOrder.BIG_ENDIAN);
            set(hash.high(), hash.low(), record, 0, record.limit());
            return true;
        } catch (IOException failure) {
            throw unreadable(failure);
        }
    }

    private @Nullable PageNode nextEntry() {
        while (leaf.hasNext() || !unread.isEmpty()) {
            if (!leaf.hasNext()) {
                open(unread.pop());
                continue;
            }
            PageNode entry = leaf.next();
            Bytes key = entry.key();
            if (key.compareTo(last) > 0) {
                return null;
            }
            if (key.compareTo(first) >= 0) {
                count++;
                return entry;
            }
        }
        return null;
    }

    private void open(Subtree tree) {
        boolean isLeaf = tree.depth() == 1;
        List<PageNode> nodes;
        try {
            nodes = stored.pages().writableNodes(tree.page(), isLeaf);
        } catch (IOException failure) {
            throw unreadable(failure);
        }
        if (nodes.isEmpty() || tree.depth() < 1) {
            throw damaged(tree.page());
        }
        Bytes previous = Bytes.EMPTY;
        // The first child of a branch has no key.
        for (PageNode node : nodes.subList(isLeaf ? 0 : 1, nodes.size())) {
            Bytes key = node.key();
            if (key.length() != KeyHash.LENGTH
                    || key.compareTo(previous) <= 0
                    || !tree.admits(key)
                    || (isLeaf && node.flags() != (node.overflows() ? 1 : 0))) {
                throw damaged(tree.page());
            }
            previous = key;
        }
        if (isLeaf) {
            leaf = nodes.iterator();
            return;
        }
        Bytes end = tree.endExclusive();
        for (int at = nodes.size() - 1; at >= 0 && (end == null || end.compareTo(first) > 0); at--) {
            Bytes from = at == 0 ? tree.from() : nodes.get(at).key();
            unread.push(new Subtree(nodes.get(at).child(), tree.depth() - 1, from, end));
            end = from;
        }
    }

    private CorruptStorageException damaged(long page) {
        return refusal("among its records, page " + page + " is damaged");
    }

    private CorruptStorageException unreadable(IOException failure) {
        return refusal("its records cannot be read: " + failure);
    }

    private CorruptStorageException refusal(String finding) {
        return new CorruptStorageException(
                stored.beyondRepair(finding).getMessage()
                        + ". The migration has changed nothing, so if this node has the only copy of any key, first start it with its earlier release and back up what that can read");
    }
}
