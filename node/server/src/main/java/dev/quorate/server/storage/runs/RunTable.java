package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Searches one table of a run in LMDB's pages, as version 1 of its data format lays them out. These pages have no checksums, and LMDB itself ends the
 * process on a garbled one. Here a damaged page gives no value or a wrong one, so each value has to prove which hashes it covers (rules.md R7).
 *
 * <pre>
 * page   u64 number | u16 unused | u16 flags | u16 end of the offsets | u16 unused | { u16 offset of a node }
 * node   u32 length of the value, or page of the child | u16 flags | u16 length of the key | key | value, or u64 its first page
 * </pre>
 */
final class RunTable {
    static final int SMALLEST_PAGE_BYTES = 4 << 10;
    static final int PAGE_HEADER_BYTES = 16;

    /** Each value begins with the id of its run. After a lost write, a page may still hold a sound block of a deleted run. */
    static final int TAG_BYTES = Integer.BYTES;

    private static final int LARGEST_PAGE_BYTES = 64 << 10;
    private static final int PAGE_FLAGS_AT = 10;
    private static final int OFFSETS_END_AT = 12;
    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int OVERFLOW = 4;

    private static final int NODE_FLAGS_AT = 4;
    private static final int KEY_LENGTH_AT = 6;
    private static final int KEY_AT = 8;
    private static final int VALUE_AT = KEY_AT + KeyHash.LENGTH;
    private static final int ON_OWN_PAGES = 1;

    // In each of the first two pages, which describe the last two transactions.
    private static final int PAGE_BYTES_AT = 40;
    private static final int CATALOG_AT = 128;
    private static final int TRANSACTION_AT = 144;
    // In a value of the catalog.
    private static final int ROOT_AT = 40;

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
        this.pageBytes = file.nativeInt(PAGE_BYTES_AT);
        this.root = findRoot(StandardCharsets.UTF_8.encode(name));
    }

    private long findRoot(ByteBuffer name) {
        try {
            long meta = file.nativeLong(TRANSACTION_AT) > file.nativeLong(pageBytes + TRANSACTION_AT) ? 0 : pageBytes;
            long catalog = file.nativeLong(meta + CATALOG_AT) * pageBytes;
            for (int index = 0; index < Math.min(count(file, catalog), RunFile.MOST_TABLES); index++) {
                long node = node(file, catalog, index);
                if (file.slice(node + KEY_AT, file.nativeShort(node + KEY_LENGTH_AT))
                        .equals(name)) {
                    return file.nativeLong(node + KEY_AT + name.limit() + ROOT_AT) * pageBytes;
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
        return (file.nativeShort(node + NODE_FLAGS_AT) & ON_OWN_PAGES) == 0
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
        return new KeyHash(file.bigEndianLong(node + KEY_AT), file.bigEndianLong(node + KEY_AT + Long.BYTES));
    }

    private boolean isBranch(long page) {
        return (file.nativeShort(page + PAGE_FLAGS_AT) & BRANCH) != 0;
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
            long key = node(file, page, probe) + KEY_AT;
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
        return file.bigEndianLong(node(file, page, index) + KEY_AT);
    }

    private long child(long page, int index) {
        return Integer.toUnsignedLong(file.nativeInt(node(file, page, index))) * pageBytes;
    }

    private static int count(MappedRun file, long page) {
        return (file.nativeShort(page + OFFSETS_END_AT) - PAGE_HEADER_BYTES) / Short.BYTES;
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
                    && page / number >= SMALLEST_PAGE_BYTES
                    && page / number <= LARGEST_PAGE_BYTES;
            int flags = isPage ? file.nativeShort(page + PAGE_FLAGS_AT) : 0;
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
