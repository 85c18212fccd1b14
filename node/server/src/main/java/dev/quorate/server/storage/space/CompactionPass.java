package dev.quorate.server.storage.space;

import dev.quorate.server.storage.runs.Merge;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.Run;
import dev.quorate.server.storage.runs.RunRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One walk through the ranges, from the root downwards, that merges each whatever its thresholds say. It finishes one quarter before it begins the
 * next, so that space returns early. It visits a range once, and so ends although flushes go on. Not thread-safe.
 */
final class CompactionPass {
    private final Predicate<RangeId> affected;
    private final Deque<RangeId> left = new ArrayDeque<>(List.of(RangeId.ROOT));
    // The newest run of the first range when its turn came; negative before. A merge that began earlier may lack it.
    private long turnLsn = -1;
    private long doneBytes;
    // Negative before the turn of the value files.
    private long valueBytesLeft = -1;
    private String skippedBecause = "";

    CompactionPass(Predicate<RangeId> affected) {
        this.affected = affected;
    }

    /** Whether some of its own runs lie above older ones. */
    static boolean hasFreshRuns(RunRange range) {
        return range.runs().size() > (range.isDivided() ? 0 : 1);
    }

    /** Those that have runs. */
    static List<RunRange> quarters(RunRange range) {
        List<RunRange> quarters = new ArrayList<>();
        for (int number = 0; number < RangeId.QUARTERS; number++) {
            RunRange quarter = range.quarter(number);
            if (quarter != null) {
                quarters.add(quarter);
            }
        }
        return quarters;
    }

    /** The most that one merge of a pass writes, if that many bytes arrive from above first. */
    static long largestMergeBytes(RunRange range, long arrivingBytes) {
        long own = arrivingBytes + ownFileBytes(range);
        List<RunRange> quarters = quarters(range);
        double below = Math.max(1, range.bytes() - range.ownBytes());
        long largest = own;
        for (RunRange quarter : quarters) {
            // The quarter with a large group gets more than an equal share.
            long share = Math.max(own / quarters.size(), (long) (own * (quarter.bytes() / below)));
            largest = Math.max(largest, largestMergeBytes(quarter, share));
        }
        return largest;
    }

    static long fileBytes(List<Run> runs) {
        return runs.stream().mapToLong(run -> run.info().fileBytes()).sum();
    }

    private static long ownFileBytes(RunRange range) {
        return fileBytes(range.runs());
    }

    /** The range whose turn it is; null at the end. */
    @Nullable
    RangeId current(RunRange root) {
        while (!left.isEmpty()) {
            RunRange range = root.find(left.getFirst());
            if (range == null) {
                leave();
            } else if (!hasFreshRuns(range)) {
                descend(range);
            } else {
                turnLsn = turnLsn < 0 ? range.runs().get(0).info().lsn() : turnLsn;
                return range.id();
            }
        }
        return null;
    }

    /** Any merge counts, also one that a threshold caused. */
    void merged(Merge merge) {
        boolean whole = merge.inputs().size() == merge.range().runs().size()
                && (merge.intoQuarters() || !merge.range().isDivided());
        if (whole && isTurnOf(merge.range()) && turnLsn >= 0 && merge.outputLsn() >= turnLsn) {
            descend(merge.range());
        }
    }

    /** Goes on without this range, since others may still make room for it. */
    void skip(RunRange range, String because) {
        if (isTurnOf(range)) {
            skippedBecause = because;
            descend(range);
        } else if (valueBytesLeft >= 0 && range.id().equals(RangeId.VALUES)) {
            skippedBecause = because;
        }
    }

    /** Empty if it has left out no range. */
    String skippedBecause() {
        return skippedBecause;
    }

    long doneBytes() {
        return doneBytes;
    }

    /** Returns false if their turn has begun already. */
    boolean turnToValues(RunRange root) {
        boolean first = valueBytesLeft < 0;
        if (first) {
            valueBytesLeft = root.values().fileBytes();
        }
        return first;
    }

    void valuesLeft(long bytes) {
        doneBytes += Math.max(0, valueBytesLeft - bytes);
        valueBytesLeft = bytes;
    }

    long leftBytes(RunRange root) {
        long bytes = valueBytesLeft < 0 ? root.values().fileBytes() : valueBytesLeft;
        for (RangeId id : left) {
            RunRange range = root.find(id);
            for (RunRange each : range == null ? List.<RunRange>of() : range.ranges()) {
                bytes += affected.test(each.id()) ? ownFileBytes(each) : 0;
            }
        }
        return bytes;
    }

    private boolean isTurnOf(RunRange range) {
        return range.id().equals(left.peekFirst());
    }

    private void descend(RunRange range) {
        leave();
        doneBytes += ownFileBytes(range);
        for (int number = RangeId.QUARTERS - 1; number >= 0 && range.isDivided(); number--) {
            RangeId quarter = range.id().quarter(number);
            if (affected.test(quarter)) {
                left.addFirst(quarter);
            }
        }
    }

    private void leave() {
        left.removeFirst();
        turnLsn = -1;
    }
}
