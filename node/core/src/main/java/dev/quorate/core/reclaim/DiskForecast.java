package dev.quorate.core.reclaim;

import dev.quorate.core.storage.Storage;
import java.time.Duration;
import java.util.ArrayDeque;

/** Says from the use of a disk over time whether a collection is urgent, and worth the disk of a member (rules.md Y5). */
public final class DiskForecast {
    /** Below this, even a quickly growing disk leaves time to wait. */
    private static final int FILLING_PERCENT = 70;

    /** From here on one burst of writes fills the disk, whatever the trend. */
    private static final int BRIMMING_PERCENT = 95;

    private static final int WORTHWHILE_PERCENT = 5;

    /** One collection frees the records. The rest of the time is for its backlog, and for the merges that return the space. */
    private static final int COLLECTIONS_AHEAD = 4;

    private record UseAt(long nanos, long bytes) {}

    private final long collectionNanos;
    // Those within the time of one collection.
    private final ArrayDeque<UseAt> uses = new ArrayDeque<>();
    private boolean fullSoon;

    /** @param collection how long a collection takes */
    public DiskForecast(Duration collection) {
        this.collectionNanos = collection.toNanos();
    }

    public void add(long nowNanos, Storage.Space space) {
        uses.add(new UseAt(nowNanos, space.usedBytes()));
        UseAt first = uses.element();
        double bytesPerNano = (double) (space.usedBytes() - first.bytes) / Math.max(1, nowNanos - first.nanos);
        double expectedBytes = space.usedBytes() + bytesPerNano * COLLECTIONS_AHEAD * collectionNanos;
        fullSoon = space.isUsedBy(BRIMMING_PERCENT)
                || (space.isUsedBy(FILLING_PERCENT) && expectedBytes >= space.limitBytes());
        while (nowNanos - uses.element().nanos > collectionNanos) {
            uses.remove();
        }
    }

    /** Whether puts will be refused unless a collection begins soon. */
    public boolean isFullSoon() {
        return fullSoon;
    }

    /** @param waitingShare from 0 to 1: the part of the data that a collection would free */
    public static boolean isWorthwhile(double waitingShare) {
        return 100 * waitingShare >= WORTHWHILE_PERCENT;
    }
}
