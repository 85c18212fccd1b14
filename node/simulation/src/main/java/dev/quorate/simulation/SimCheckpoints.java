package dev.quorate.simulation;

import dev.quorate.core.node.LoopRules;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The log of a process with several loops, each of which flushes its own range at its own times. After a crash, the records, hints and leaves on the disk are
 * what was flushed and what is replayed (rules.md C5).
 */
final class SimCheckpoints {
    private static final double FLUSHES_PER_BATCH = 0.1;

    private record Logged(int loop, WriteBatch batch) {}

    private final SimDisk disk;
    private final SimRandom random;
    private final LoopRules rules;
    private final SimDisk flushed;
    private final List<Logged> log = new ArrayList<>();
    // By loop, the length of the log at its last flush.
    private final List<Long> checkpoints;

    SimCheckpoints(SimDisk disk, int loops, SimRandom random, LoopRules rules) {
        this.disk = disk;
        this.random = random;
        this.rules = rules;
        this.flushed = disk.copy();
        this.checkpoints = new ArrayList<>(Collections.nCopies(loops, 0L));
    }

    void synced(int loop, WriteBatch batch) {
        log.add(new Logged(loop, batch));
        if (random.chance(FLUSHES_PER_BATCH)) {
            apply(loop, checkpoints.set(loop, (long) log.size()));
        }
    }

    /** Call once, when the process has ended. */
    void replay() {
        for (int loop = 0; loop < checkpoints.size(); loop++) {
            apply(loop, rules.replaysAfter(checkpoints, loop));
        }
        for (Table table : List.of(Table.DATA, Table.HINTS, Table.MARKS, Table.MERKLE)) {
            disk.table(table).clear();
            disk.table(table).putAll(flushed.table(table));
        }
    }

    private void apply(int loop, long after) {
        for (Logged entry : log.subList((int) after, log.size())) {
            if (entry.loop == loop) {
                flushed.apply(entry.batch, 0);
            }
        }
    }
}
