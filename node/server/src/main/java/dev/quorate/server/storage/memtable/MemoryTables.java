package dev.quorate.server.storage.memtable;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory tables of one event loop, with the writes that are not flushed yet: the active table, which takes writes, and at most two frozen ones,
 * which wait for their flush. Later tables reuse the arrays of flushed ones. Confined to the loop, and before it serves, to the thread that opens the
 * storage.
 */
public final class MemoryTables {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryTables.class);

    private static final int MOST_FROZEN = 2;

    /**
     * A table takes no more of the heap than this part of it. Up to three are in memory, in the older half of the heap, and after a crash one
     * more that holds what four did.
     */
    private static final int HEAP_PARTS = 20;

    /**
     * A table is frozen when the log holds this many times its bytes for it, because the same keys are written over and over. More would make
     * flushes rarer, which write a whole table each, and what a start has to replay longer.
     */
    private static final int LOG_PER_TABLE = 4;

    /** Replicas receive the same writes, and would flush together. So each table ends at a random share of its size and age, from this one up. */
    private static final double LEAST_SHARE = 0.6;

    /** A table with this loop's batches of the checkpoint at that LSN. */
    public record FrozenTable(MemoryTable table, long checkpointLsn) {}

    private long tableBytes;
    private int loops = 1;
    private final Deque<FrozenTable> frozen = new ArrayDeque<>();
    // Flushed and without readers, to be used again.
    private final Deque<MemoryTable> spare = new ArrayDeque<>(MOST_FROZEN);
    // The active table grows into the chunks of the one before as soon as that is flushed, so the two need little more
    // than the memory of one.
    private final Deque<byte[]> spareChunks = new ArrayDeque<>();
    private MemoryTable active = new MemoryTable(spareChunks);
    private long activeSinceNanos = System.nanoTime();
    private double activeShare = drawShare();

    /** @param wantedBytes of a table that is frozen; less where the heap has no room for that */
    public MemoryTables(long wantedBytes) {
        this.tableBytes = Math.min(wantedBytes, Runtime.getRuntime().maxMemory() / HEAP_PARTS);
        if (tableBytes < wantedBytes) {
            LOG.info(
                    "memory tables are limited to {} bytes, a twentieth of the heap, not storage.memoryTable",
                    tableBytes);
        }
    }

    /** The limit is that of the node. */
    public void divideAmong(int loops) {
        this.loops = loops;
        tableBytes = Math.max(1, tableBytes / loops);
    }

    /** The frozen tables, for other loops to {@link #adopt}. */
    public List<FrozenTable> share() {
        frozen.forEach(each -> each.table.share());
        return List.copyOf(frozen);
    }

    /** Call before the first write. */
    public void adopt(List<FrozenTable> ofAnotherLoop) {
        frozen.addAll(ofAnotherLoop);
    }

    public long tableBytes() {
        return tableBytes;
    }

    /** Null when none of them knows the key. */
    public @Nullable TableMutation get(Table table, Bytes key) {
        @Nullable TableMutation change = active.get(table, key);
        if (change != null || frozen.isEmpty()) {
            return change;
        }
        for (Iterator<FrozenTable> newestFirst = frozen.descendingIterator(); newestFirst.hasNext(); ) {
            change = newestFirst.next().table.get(table, key);
            if (change != null) {
                return change;
            }
        }
        return null;
    }

    /** A new list. */
    public List<MemoryTable> newestFirst() {
        List<MemoryTable> newestFirst = new ArrayList<>(MOST_FROZEN + 2);
        newestFirst.add(active);
        frozen.descendingIterator().forEachRemaining(each -> newestFirst.add(each.table));
        return newestFirst;
    }

    public void apply(long lsn, WriteBatch batch) {
        if (active.isEmpty()) {
            activeSinceNanos = System.nanoTime();
        }
        Check.state(lsn >= active.lastLsn(), "a batch was applied after a later one");
        active.apply(lsn, batch);
    }

    public MemoryTable active() {
        return active;
    }

    /** How long the active table has held something; 0 while it is empty. */
    public long activeNanos() {
        return active.isEmpty() ? 0 : System.nanoTime() - activeSinceNanos;
    }

    public boolean activeIsFull() {
        double limit = activeShare * tableBytes;
        return active.bytes() >= limit || active.writtenBytes() >= LOG_PER_TABLE * limit;
    }

    /** The time until the active table is old enough for a flush; not positive once it is. */
    public long nanosUntilOld(Duration age) {
        return (long) (activeShare * age.toNanos()) - activeNanos();
    }

    /** The first loop whose table is full begins the checkpoint. The power makes the least share of all loops evenly distributed. */
    private double drawShare() {
        return 1 - (1 - LEAST_SHARE) * Math.pow(ThreadLocalRandom.current().nextDouble(), loops);
    }

    public boolean canFreeze() {
        return frozen.size() < MOST_FROZEN;
    }

    public int frozen() {
        return frozen.size();
    }

    /** Begins a new active table and returns the one before, which is to be flushed. */
    public MemoryTable freeze(long checkpointLsn) {
        MemoryTable full = active;
        Check.state(full.lastLsn() <= checkpointLsn, "a table reaches beyond the checkpoint at %d", checkpointLsn);
        full.freeze();
        frozen.addLast(new FrozenTable(full, checkpointLsn));
        MemoryTable again = spare.poll();

        active = again == null ? new MemoryTable(spareChunks) : again;
        activeShare = drawShare();
        return full;
    }

    /** LMDB has the checkpoint at that LSN. */
    public void flushedUpTo(long lsn) {
        while (!frozen.isEmpty() && frozen.getFirst().checkpointLsn <= lsn) {
            useAgain(frozen.removeFirst().table);
        }
    }

    public void unpin(MemoryTable table) {
        table.unpin();
        if (!newestFirst().contains(table)) {
            useAgain(table);
        }
    }

    private void useAgain(MemoryTable flushed) {
        // One that a replay filled may be several times as large as any other.
        boolean usual = flushed.bytes() <= 2 * tableBytes;
        if (usual && !flushed.isPinned() && spare.size() < MOST_FROZEN) {
            flushed.beginAgain();
            spare.add(flushed);
        }
    }

    /** How full the active table is. */
    public int activePercent() {
        return (int)
                Math.max(active.bytes() * 100 / tableBytes, active.writtenBytes() * 100 / (LOG_PER_TABLE * tableBytes));
    }

    public long bytes() {
        long bytes = active.bytes();
        for (FrozenTable each : frozen) {
            bytes += each.table.bytes();
        }
        return bytes;
    }
}
