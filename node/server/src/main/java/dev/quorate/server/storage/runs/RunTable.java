package dev.quorate.server.storage.runs;

import static dev.quorate.server.storage.LmdbLayout.BRANCH;
import static dev.quorate.server.storage.LmdbLayout.LEAF;
import static dev.quorate.server.storage.LmdbLayout.MAX_PAGE_BYTES;
import static dev.quorate.server.storage.LmdbLayout.META_CATALOG_AT;
import static dev.quorate.server.storage.LmdbLayout.META_PAGE_BYTES_AT;
import static dev.quorate.server.storage.LmdbLayout.META_TRANSACTION_AT;
import static dev.quorate.server.storage.LmdbLayout.MIN_SYSTEM_PAGE_BYTES;
import static dev.quorate.server.storage.LmdbLayout.NODE_FLAGS_AT;
import static dev.quorate.server.storage.LmdbLayout.NODE_HEADER_BYTES;
import static dev.quorate.server.storage.LmdbLayout.NODE_KEY_LENGTH_AT;
import static dev.quorate.server.storage.LmdbLayout.NODE_OVERFLOWS;
import static dev.quorate.server.storage.LmdbLayout.OVERFLOW;
import static dev.quorate.server.storage.LmdbLayout.PAGE_HEADER_BYTES;
import static dev.quorate.server.storage.LmdbLayout.PAGE_KIND_AT;
import static dev.quorate.server.storage.LmdbLayout.PAGE_OFFSETS_END_AT;
import static dev.quorate.server.storage.LmdbLayout.TREE_ROOT_AT;

import dev.quorate.core.model.KeyHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Searches one table of a run in the pages of {@link dev.quorate.server.storage.LmdbLayout}. A damaged page gives no value or a wrong one, so each
 * value has to prove which hashes it covers (rules.md R7).
 */
final class RunTable {
    /** Each value begins with the id of its run. After a lost write, a page may still hold a sound block of a deleted run. */
    static final int TAG_BYTES = Integer.BYTES;

    private static final int VALUE_AT = NODE_HEADER_BYTES + KeyHash.LENGTH;

    /** Ends a cycle of damaged pages. A search descends at most twice, and the largest run has four levels. */
    private static final int MOST_PAGES = 16;

    private static final int MOST_LEVELS = 6;
    private static final long NOWHERE = -1;

    /** A value, whose pages have not been touched yet, and the last hash of its span. */
    record SpanValue(KeyHash last, ByteBuffer tagged) {}

    private final MappedRun file;
    private final long pageBytes;
    private final long root;
    private final long lowestHigh;
    private final long highestHigh;

    /**
     * Never fails: the table is empty if the pages that lead to it are damaged.
     *
     * @param range of the run's hashes. It only shortens searches
     */
    RunTable(MappedRun file, String name, RangeId range) {
        this.lowestHigh = range.first().high();
        this.highestHigh = range.last().high();
        this.file = file;
        this.pageBytes = file.nativeInt(META_PAGE_BYTES_AT);
        this.root = findRoot(StandardCharsets.UTF_8.encode(name));
    }

    private long findRoot(ByteBuffer name) {
        try {
            long meta = file.nativeLong(META_TRANSACTION_AT) > file.nativeLong(pageBytes + META_TRANSACTION_AT)
                    ? 0
                    : pageBytes;
            long catalog = file.nativeLong(meta + META_CATALOG_AT + TREE_ROOT_AT) * pageBytes;
            for (int index = 0; index < Math.min(count(file, catalog), RunFile.MOST_TABLES); index++) {
                long node = node(file, catalog, index);
                if (file.slice(node + NODE_HEADER_BYTES, file.nativeShort(node + NODE_KEY_LENGTH_AT))
                        .equals(name)) {
                    return file.nativeLong(node + NODE_HEADER_BYTES + name.limit() + TREE_ROOT_AT) * pageBytes;
                }
            }
            return NOWHERE;
        } catch (IndexOutOfBoundsException damaged) {
            return NOWHERE;
        }
    }

    /** The value without its tag; null if it is not of that run. */
    static @Nullable ByteBuffer untagged(ByteBuffer tagged, long runId) {
        return tagged.limit() >= TAG_BYTES && tagged.getInt(0) == (int) runId
                ? tagged.slice(TAG_BYTES, tagged.limit() - TAG_BYTES)
                : null;
    }

    /** The first entry whose key is not below the hash. The last key of a table is the highest hash, so null means damage. */
    @Nullable
    SpanValue ceiling(long high, long low) {
        try {
            long node = search(high, low);
            return new SpanValue(keyOf(node), file.slice(valueOf(node), file.nativeInt(node)));
        } catch (IndexOutOfBoundsException damaged) {
            return null;
        }
    }

    /** The {@link #untagged} value of the {@link #ceiling}, which is all that a get needs of it. */
    @Nullable
    ByteBuffer untaggedCeiling(long high, long low, long runId) {
        try {
            long node = search(high, low);
            long value = valueOf(node);
            return file.bigEndianInt(value) == (int) runId
                    ? file.slice(value + TAG_BYTES, file.nativeInt(node) - TAG_BYTES)
                    : null;
        } catch (IndexOutOfBoundsException damaged) {
            return null;
        }
    }

    private long valueOf(long node) {
        return (file.nativeShort(node + NODE_FLAGS_AT) & NODE_OVERFLOWS) == 0
                ? node + VALUE_AT
                : file.nativeLong(node + VALUE_AT) * pageBytes + PAGE_HEADER_BYTES;
    }

    /** The number of entries. Damage gives any number. */
    long size() {
        try {
            return size(root, MOST_LEVELS);
        } catch (IndexOutOfBoundsException damaged) {
            return 0;
        }
    }

    /** The entries were appended, so all subtrees of a branch but the last are equally large. */
    private long size(long page, int levels) {
        int count = count(file, page);
        return levels > 1 && isBranch(page)
                ? (count - 1) * size(child(page, 0), levels - 1) + size(child(page, count - 1), levels - 1)
                : count;
    }

    /** The key of the entry with that number, counted from 0. Damage gives any hash. */
    KeyHash keyAt(long number) {
        try {
            long page = root;
            long rest = number;
            for (int levels = MOST_LEVELS; levels > 1 && isBranch(page); levels--) {
                long each = Math.max(1, size(child(page, 0), levels - 1));
                int index = (int) Math.min(rest / each, count(file, page) - 1);
                rest -= index * each;
                page = child(page, index);
            }
            return keyOf(node(file, page, (int) Math.min(rest, count(file, page) - 1)));
        } catch (IndexOutOfBoundsException damaged) {
            return KeyHash.HIGHEST;
        }
    }

    private KeyHash keyOf(long node) {
        return new KeyHash(
                file.bigEndianLong(node + NODE_HEADER_BYTES),
                file.bigEndianLong(node + NODE_HEADER_BYTES + Long.BYTES));
    }

    private boolean isBranch(long page) {
        return (file.nativeShort(page + PAGE_KIND_AT) & BRANCH) != 0;
    }

    private long search(long high, long low) {
        long page = root;
        // The subtree after the present one, whose first key is the answer if the leaf has none.
        long following = NOWHERE;
        long floor = lowestHigh;
        long ceiling = highestHigh;
        for (int visited = 0; visited < MOST_PAGES; visited++) {
            int count = count(file, page);
            // Hashes are spread evenly, so their value tells their place in the page. Halves have no sign.
            int guess = (int) (count * (double) ((high - floor) >>> 1) / ((ceiling - floor) >>> 1));
            if (isBranch(page)) {
                // The first node of a branch has no key.
                int index = firstNotBelow(page, 1, count, guess, high, low);
                floor = index > 1 ? highAt(page, index - 1) : floor;
                ceiling = index < count ? highAt(page, index) : ceiling;
                following = index < count ? child(page, index) : following;
                page = child(page, index - 1);
            } else {
                int index = firstNotBelow(page, 0, count, guess, high, low);
                if (index < count) {
                    return node(file, page, index);
                }
                page = following;
                following = NOWHERE;
            }
        }
        throw new IndexOutOfBoundsException("the pages form a cycle");
    }

    /** An exponential search from the guess, since each distant key costs a cache miss. Any guess gives the right result. */
    private int firstNotBelow(long page, int first, int end, int guess, long high, long low) {
        int from = first;
        int to = end;
        int probe = Math.max(from, Math.min(guess, to - 1));
        for (long step = 1; from < to; step *= 2) {
            long key = node(file, page, probe) + NODE_HEADER_BYTES;
            if (RunCursor.compare(file.bigEndianLong(key), file.bigEndianLong(key + Long.BYTES), high, low) < 0) {
                from = probe + 1;
                probe = (int) Math.min(probe + step, (from + to) >>> 1);
            } else {
                to = probe;
                probe = (int) Math.max(probe - step, (from + to) >>> 1);
            }
        }
        return from;
    }

    private long highAt(long page, int index) {
        return file.bigEndianLong(node(file, page, index) + NODE_HEADER_BYTES);
    }

    private long child(long page, int index) {
        return Integer.toUnsignedLong(file.nativeInt(node(file, page, index))) * pageBytes;
    }

    private static int count(MappedRun file, long page) {
        return (file.nativeShort(page + PAGE_OFFSETS_END_AT) - PAGE_HEADER_BYTES) / Short.BYTES;
    }

    private static long node(MappedRun file, long page, int index) {
        return page + file.nativeShort(page + PAGE_HEADER_BYTES + (long) index * Short.BYTES);
    }

    /**
     * Where a block would begin if a page with a block begins at this position; negative otherwise. It needs no other page. Only the last block of a run
     * can be small enough to lie in a leaf.
     */
    static long possibleBlockIn(MappedRun file, long page) {
        try {
            long number = file.nativeLong(page);
            boolean isPage = number > 0
                    && page % number == 0
                    && page / number >= MIN_SYSTEM_PAGE_BYTES
                    && page / number <= MAX_PAGE_BYTES;
            int flags = isPage ? file.nativeShort(page + PAGE_KIND_AT) : 0;
            if ((flags & OVERFLOW) != 0) {
                return page + PAGE_HEADER_BYTES;
            }
            return (flags & LEAF) == 0
                    ? NOWHERE
                    : Objects.checkIndex(node(file, page, count(file, page) - 1) + VALUE_AT, file.length());
        } catch (IndexOutOfBoundsException damaged) {
            return NOWHERE;
        }
    }
}
