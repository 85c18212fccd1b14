package dev.quorate.server.storage.runs;

import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the manifest alone which runs of a range to merge. The fresh runs of a range are all of them if it is divided, and otherwise all but
 * the oldest.
 *
 * @param tableBytes the size of a memory table
 * @param mostRangeBytes bounds the limits of ranges, and so the room that a merge needs
 * @param stalePart fresh runs are merged when they reach this part of what lies beneath them: 2 is a half
 * @param seed differs between nodes
 */
public record MergePolicy(long tableBytes, long mostRangeBytes, int stalePart, long seed) {
    /** A range with more fresh runs merges some of them. */
    public static final int USUAL_RUNS = 8;
    /** While a range has more runs, merges do not pause. */
    public static final int HURRIED_RUNS = 12;
    /** A range with this many runs takes no more. */
    public static final int MOST_RUNS = 24;

    private static final int DISK_PART = 128;
    private static final long LEAST_BOUND_BYTES = 8 << 20;
    private static final double LEAST_SPREAD = 0.6;

    /** For a busy node that may store so many bytes. */
    public static MergePolicy of(long tableBytes, long capacityBytes, long seed) {
        return new MergePolicy(tableBytes, Math.max(LEAST_BOUND_BYTES, capacityBytes / DISK_PART), 2, seed);
    }

    /** The bytes of fresh runs at which a range is merged, and those of its oldest run at which it is divided. */
    public long limit(int depth) {
        return Math.min(mostRangeBytes, (USUAL_RUNS * tableBytes) << depth);
    }

    public @Nullable Merge due(RunRange range) {
        List<Run> runs = range.runs();
        int count = range.isDivided() ? runs.size() : runs.size() - 1;
        if (count <= 0) {
            return null;
        }
        List<Run> fresh = runs.subList(0, count);
        long bytes = RunRange.sum(fresh, run -> run.info().bytes());
        long entries = RunRange.sum(fresh, run -> run.info().entries());
        // Hashes fill all ranges and all replicas in step. The spread lets them merge at different times.
        double spread = new SplittableRandom(seed + oldest(range).id()).nextDouble(LEAST_SPREAD, 1);
        boolean full = bytes >= spread * limit(range.id().depth());
        boolean stale = bytes * stalePart >= spread * (range.bytes() - bytes)
                || entries * stalePart >= spread * (range.entries() - entries);
        if (full || stale) {
            return whole(range);
        }
        return count > USUAL_RUNS ? new Merge(range, newestOfSimilarSize(fresh), false) : null;
    }

    /** The merge of all runs of a range that has some, whatever the thresholds say. */
    public Merge whole(RunRange range) {
        int depth = range.id().depth();
        boolean outgrown =
                oldest(range).bytes() >= limit(depth) && oldest(range).entries() > 1 && depth < RangeId.DEEPEST;
        return new Merge(range, range.runs(), range.isDivided() || outgrown);
    }

    /** The inputs of all merges that are due or under way. */
    public long awaitingBytes(RunRange root) {
        return RunRange.sum(root.ranges(), range -> {
            Merge merge = due(range);
            return merge == null ? 0 : merge.inputBytes();
        });
    }

    private static List<Run> newestOfSimilarSize(List<Run> fresh) {
        int count = 2;
        long bytes = fresh.get(0).info().bytes() + fresh.get(1).info().bytes();
        while (count < fresh.size() && fresh.get(count).info().bytes() <= bytes) {
            bytes += fresh.get(count++).info().bytes();
        }
        return fresh.subList(0, count);
    }

    private static RunInfo oldest(RunRange range) {
        return range.runs().get(range.runs().size() - 1).info();
    }
}
