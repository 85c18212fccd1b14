package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.runtime.HybridClock;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Stores a mark ahead of every hybrid time issued. So the next process starts after all of them without reading any
 * record (rules.md A15), even if the wall clock is wrong by then. Confined to the event loop.
 */
public final class HybridClockMark {
    private static final Bytes KEY = Bytes.utf8("hybrid-clock-mark");
    private static final long AHEAD_OF_WALL = HybridClock.ofMillis(20_000);
    /** While the clock is ahead of the wall clock, it only counts issued times, 65 536 a millisecond. */
    private static final long AHEAD_OF_CLOCK = HybridClock.ofMillis(1_000);

    private final HybridClock clock;
    private final Storage storage;
    private long mark;
    // The latest mark in the commit log, synced or not.
    private long committed;
    private boolean renewing;

    public HybridClockMark(HybridClock clock, Storage storage) {
        this.clock = clock;
        this.storage = storage;
    }

    /** Every new shard starts after the latest mark of the former ones. */
    public static void divide(ShardEntries entries) {
        List<Bytes> marks = entries.take(KEY);
        if (!marks.isEmpty()) {
            entries.ranges().forEach(range -> entries.put(range, KEY, Collections.max(marks)));
        }
    }

    /** Starts the clock at the mark of the former process. */
    public CompletionStage<Void> load() {
        return storage.get(Table.META, KEY).thenAccept(bytes -> {
            if (bytes != null) {
                clock.startAt(ByteBuffer.wrap(bytes.unsafeArray()).getLong());
            }
        });
    }

    /**
     * The full distance, or a part of it. Measured from the clock, not from a mark: otherwise each restart of a process
     * that crashes repeatedly would add one.
     */
    private long aheadBy(int part) {
        return Math.max(clock.wall() + AHEAD_OF_WALL / part, clock.last() + AHEAD_OF_CLOCK / part);
    }

    /** Call before times are issued. Writes a new mark about every ten seconds of use. */
    public void keepAhead() {
        if (renewing || mark > aheadBy(2) || storage.refusal(Storage.WriteKind.REPLICA_MERGE) != null) {
            return;
        }
        renewing = true;
        WriteBatch batch = new WriteBatch();
        long next = renewIn(batch);
        storage.commit(batch).whenComplete((durable, failure) -> {
            renewing = false;
            if (failure == null) {

                mark = next;
            }
        });
    }

    /** Once this batch and those before it are durable, no later process issues a time up to the present one (changes.md X2). */
    public void coverIn(WriteBatch batch) {
        if (committed < clock.last()) {
            renewIn(batch);
        }
    }

    private long renewIn(WriteBatch batch) {
        committed = Math.max(committed, aheadBy(1));
        batch.andPut(
                Table.META,
                KEY,
                Bytes.owning(ByteBuffer.allocate(Long.BYTES).putLong(committed).array()));
        return committed;
    }
}
