package dev.quorate.simulation.world;

import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;

/**
 * The log of a process with several loops, which learn of a checkpoint after they have written more. After a crash, the records, hints and
 * leaves on the disk are what was flushed and what is replayed (rules.md C5).
 */
final class SimCheckpoints {
    private static final double STEPS_PER_BATCH = 0.1;

    private record Logged(int loop, WriteBatch batch) {}

    private final SimDisk disk;
    private final SimRandom random;
    private final SimDisk flushed;
    private final List<Logged> log = new ArrayList<>();
    // By loop, the length of the log up to which its batches were flushed.
    private final long[] flushedUpTo;
    private int checkpoint;
    // Beyond the checkpoint while the next one is under way.
    private int cut;

    SimCheckpoints(SimDisk disk, int loops, SimRandom random) {
        this.disk = disk;
        this.random = random;
        this.flushed = disk.copy();
        this.flushedUpTo = new long[loops];
    }

    void synced(int loop, WriteBatch batch) {
        log.add(new Logged(loop, batch));
        if (!random.chance(STEPS_PER_BATCH)) {
            return;
        }
        if (cut == checkpoint) {
            cut = log.size();
            return;
        }
        for (int each = 0; each < flushedUpTo.length; each++) {
            // A start replays all after the cut, so each loop flushes exactly up to it, however late it learns of it.
            apply(each, flushedUpTo[each], cut);
            flushedUpTo[each] = cut;
        }
        checkpoint = cut;
    }

    /** Call once, when the process has ended. */
    void replay() {
        for (int loop = 0; loop < flushedUpTo.length; loop++) {
            apply(loop, checkpoint, log.size());
        }
        for (Table table : List.of(Table.DATA, Table.HINTS, Table.MARKS, Table.MERKLE)) {
            disk.table(table).clear();
            disk.table(table).putAll(flushed.table(table));
        }
    }

    private void apply(int loop, long after, long upTo) {
        for (Logged entry : log.subList((int) after, (int) upTo)) {
            if (entry.loop == loop) {
                flushed.apply(entry.batch, 0);
            }
        }
    }
}
