package dev.quorate.core.coordination.write;

import dev.quorate.core.model.BigEndian;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answered writes by id, stored in arrays: a busy node remembers a hundred thousand of them, and as objects they would
 * live just long enough to burden the garbage collector. They are dropped a page at a time, the oldest first, and pages
 * are reused. Limited in entries and in bytes: a context has one interval for a young key, and two hundred for one that
 * was written through many restarts of nodes. Confined to the event loop.
 */
final class AnsweredWrites {
    static final int PAGE_ENTRIES = 256;

    private static final int USUAL_DETAIL_BYTES = PAGE_ENTRIES * 32;

    /** One answered write. {@code RequestLedger} defines {@code content} and {@code sinceNanos}. */
    record AnsweredWrite(
            Dot dot,
            CausalContext effective,
            long content,
            Report report,
            long sinceNanos,
            long number,
            long expiryMillis) {}

    private static final class Block {
        private final long[] high = new long[PAGE_ENTRIES];
        private final long[] low = new long[PAGE_ENTRIES];
        private final long[] content = new long[PAGE_ENTRIES];
        private final long[] numbers = new long[PAGE_ENTRIES];
        private final long[] expiryMillis = new long[PAGE_ENTRIES];
        private final long[] sinceNanos = new long[PAGE_ENTRIES];
        private final @Nullable Actor[] actors = new Actor[PAGE_ENTRIES];
        private final long[] sequences = new long[PAGE_ENTRIES];
        private final int[] coordinators = new int[PAGE_ENTRIES];
        private final int[] required = new int[PAGE_ENTRIES];
        private final boolean[] removed = new boolean[PAGE_ENTRIES];
        // The details of entry i end at ends[i]: u8 number of owners, u8 contest, u8 overwrite, u8 number of nodes,
        // i32 each, the same for hinted nodes, then the encoded context.
        private final int[] ends = new int[PAGE_ENTRIES];
        private byte[] details = new byte[USUAL_DETAIL_BYTES];
        private int size;
        private long newestNanos;

        int start(int entry) {
            return entry == 0 ? 0 : ends[entry - 1];
        }
    }

    private final @Nullable Block[] pages;
    private final long maxDetailBytes;
    // Allocated bytes of all pages.
    private long detailBytes;
    private int oldest;
    private int used;
    private int size;
    // Open addressing: 0 is free, anything else has 1 + page * PAGE_ENTRIES + entry in its lower half and the id's hash
    // in the upper one. So a page, which is rarely in the processor's cache, is read only if the id is probably there.
    private long[] index = new long[2 * PAGE_ENTRIES];

    /**
     * @param maxEntries a multiple of {@link #PAGE_ENTRIES}
     * @param maxDetailBytes of contexts and acknowledgements, which one page may exceed
     */
    AnsweredWrites(int maxEntries, long maxDetailBytes) {
        Check.argument(
                maxEntries >= PAGE_ENTRIES && maxEntries % PAGE_ENTRIES == 0,
                "%d entries do not fill whole pages",
                maxEntries);
        this.pages = new Block[maxEntries / PAGE_ENTRIES];
        this.maxDetailBytes = maxDetailBytes;
    }

    int size() {
        return size;
    }

    /** Returns how many other entries were dropped for it. */
    int add(KeyHash id, AnsweredWrite write) {
        int forgotten = 0;
        Block page = used == 0 ? null : page((oldest + used - 1) % pages.length);
        if (page == null || page.size == PAGE_ENTRIES) {
            // That page is filled again at once. New arrays for it would all end in the old generation.
            forgotten = used == pages.length ? forgetOldest(maxDetailBytes / pages.length) : 0;
            int next = (oldest + used) % pages.length;
            page = pages[next];
            if (page == null) {
                page = new Block();
                pages[next] = page;
                detailBytes += page.details.length;
            }
            page.size = 0;
            page.newestNanos = write.sinceNanos();
            used++;
        }
        remove(id);
        int entry = page.size++;
        page.high[entry] = id.high();
        page.low[entry] = id.low();
        page.content[entry] = write.content();
        page.numbers[entry] = write.number();
        page.expiryMillis[entry] = write.expiryMillis();
        page.sinceNanos[entry] = write.sinceNanos();
        page.newestNanos = Math.max(page.newestNanos, write.sinceNanos());
        page.actors[entry] = write.dot().actor();
        page.sequences[entry] = write.dot().sequence();
        page.coordinators[entry] = write.report().coordinator().number();
        page.required[entry] = write.report().required();
        page.removed[entry] = false;
        int before = page.details.length;
        page.ends[entry] = putDetails(page, page.start(entry), write);
        detailBytes += page.details.length - before;
        size++;
        if (2 * size > index.length) {
            growIndex();
        }
        int position = (oldest + used - 1) % pages.length * PAGE_ENTRIES + entry;
        index[slotOf(id.high(), id.low())] = (long) hash(id.high(), id.low()) << Integer.SIZE | 1 + position;
        while (detailBytes > maxDetailBytes && used > 1) {
            forgotten += forgetOldest(0);
        }
        return forgotten;
    }

    private static int putDetails(Block page, int start, AnsweredWrite write) {
        CausalContext context = write.effective();
        Report report = write.report();
        int nodes = report.acknowledged().size() + report.hinted().size();
        int needed = start + 5 + nodes * Integer.BYTES + context.encodedSize();
        if (needed > page.details.length) {
            page.details = Arrays.copyOf(page.details, Math.max(needed, 2 * page.details.length));
        }
        byte[] details = page.details;
        details[start] = (byte) report.primaries();
        details[start + 1] = (byte) report.contest().ordinal();
        details[start + 2] = (byte) report.overwrite().ordinal();
        int position = putNodes(details, start + 3, report.acknowledged());
        position = putNodes(details, position, report.hinted());
        return context.writeTo(details, position);
    }

    private static int putNodes(byte[] details, int start, List<NodeId> nodes) {
        details[start] = (byte) nodes.size();
        int position = start + 1;
        for (int i = 0; i < nodes.size(); i++) {
            position = BigEndian.putInt(details, position, nodes.get(i).number());
        }
        return position;
    }

    private static List<NodeId> getNodes(ByteBuffer buffer) {
        int size = buffer.get() & 0xff;
        List<NodeId> nodes = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            nodes.add(new NodeId(buffer.getInt()));
        }
        return nodes;
    }

    /** Null if it was never added, or has been dropped. */
    @Nullable
    AnsweredWrite find(KeyHash id) {
        int found = position(index[slotOf(id.high(), id.low())]);
        if (found < 0) {
            return null;
        }
        Block page = page(found / PAGE_ENTRIES);
        int entry = found % PAGE_ENTRIES;
        Actor actor = page.actors[entry];
        if (actor == null) {
            throw new IllegalStateException("an entry without an actor");
        }
        int start = page.start(entry);
        ByteBuffer details = ByteBuffer.wrap(page.details, start, page.ends[entry] - start);
        int primaries = details.get() & 0xff;
        Contest contest = Contest.values()[details.get()];
        Overwrite overwrite = Overwrite.values()[details.get()];
        Report report = new Report(
                new NodeId(page.coordinators[entry]),
                getNodes(details),
                page.required[entry],
                primaries,
                getNodes(details),
                contest,
                overwrite);
        return new AnsweredWrite(
                new Dot(actor, page.sequences[entry]),
                CausalContext.decode(Bytes.copyOf(details)),
                page.content[entry],
                report,
                page.sinceNanos[entry],
                page.numbers[entry],
                page.expiryMillis[entry]);
    }

    void remove(KeyHash id) {
        int found = removeFromIndex(id.high(), id.low());
        if (found >= 0) {
            page(found / PAGE_ENTRIES).removed[found % PAGE_ENTRIES] = true;
        }
    }

    /** Drops the pages whose entries are all older. */
    void forgetOlderThan(long sinceNanos) {
        while (used > 0) {
            if (page(oldest).newestNanos >= sinceNanos) {
                return;
            }
            forgetOldest(0);
        }
    }

    /** @param keptBytes the size up to which the page keeps an array that has grown */
    private int forgetOldest(long keptBytes) {
        Block page = page(oldest);
        int forgotten = 0;
        for (int entry = 0; entry < page.size; entry++) {
            if (!page.removed[entry]) {
                removeFromIndex(page.high[entry], page.low[entry]);
                forgotten++;
            }
        }
        if (page.details.length > Math.max(keptBytes, USUAL_DETAIL_BYTES)) {
            // The next entries of the page may be small again.
            detailBytes += USUAL_DETAIL_BYTES - page.details.length;
            page.details = new byte[USUAL_DETAIL_BYTES];
        }
        oldest = (oldest + 1) % pages.length;
        used--;
        return forgotten;
    }

    private Block page(int number) {
        Block page = pages[number];
        if (page == null) {
            throw new IllegalStateException("no page " + number);
        }
        return page;
    }

    /** The index position of the id, or the free one where it would be inserted. */
    private int slotOf(long high, long low) {
        int hash = hash(high, low);
        int slot = hash & index.length - 1;
        while (index[slot] != 0 && !(hash(index[slot]) == hash && isAt(position(index[slot]), high, low))) {
            slot = slot + 1 & index.length - 1;
        }
        return slot;
    }

    private boolean isAt(int position, long high, long low) {
        Block page = page(position / PAGE_ENTRIES);
        int entry = position % PAGE_ENTRIES;
        return page.low[entry] == low && page.high[entry] == high;
    }

    /** Ids are keyed hashes, so any of their bits serve as a hash. */
    private static int hash(long high, long low) {
        return (int) (high ^ low);
    }

    private static int hash(long indexed) {
        return (int) (indexed >>> Integer.SIZE);
    }

    /** -1 for a free place. */
    private static int position(long indexed) {
        return (int) indexed - 1;
    }

    /**
     * The former position of the entry, -1 if it is not there. Moves later entries of the same chain closer to their
     * preferred positions.
     */
    private int removeFromIndex(long high, long low) {
        int mask = index.length - 1;
        int free = slotOf(high, low);
        int removed = position(index[free]);
        if (removed < 0) {
            return -1;
        }
        size--;
        index[free] = 0;
        for (int slot = free + 1 & mask; index[slot] != 0; slot = slot + 1 & mask) {
            int home = hash(index[slot]) & mask;
            boolean mayMove = (slot - home & mask) >= (slot - free & mask);
            if (mayMove) {
                index[free] = index[slot];
                index[slot] = 0;
                free = slot;
            }
        }
        return removed;
    }

    private void growIndex() {
        long[] old = index;
        index = new long[2 * old.length];
        int mask = index.length - 1;
        for (long indexed : old) {
            if (indexed != 0) {
                int slot = hash(indexed) & mask;
                while (index[slot] != 0) {
                    slot = slot + 1 & mask;
                }
                index[slot] = indexed;
            }
        }
    }
}
