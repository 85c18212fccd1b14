package dev.quorate.server.storage.runs;

import dev.quorate.core.model.Check;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A range of hashes with its runs and its quarters. Its runs are newer than all runs of its quarters. The tree is immutable: a change copies the path
 * from the root. Sums include the quarters unless their name says otherwise.
 */
public final class RunRange {
    public static final RunRange EMPTY = empty(RangeId.ROOT);

    private static final RunRange NO_VALUES = empty(RangeId.VALUES);

    /** A merge can give older entries a higher file number than newer ones have (rules.md R4). */
    private static final Comparator<Run> NEWEST_FIRST =
            Comparator.comparingLong(run -> -run.info().lsn());

    private final RangeId id;
    private final List<Run> runs;
    private final @Nullable RunRange[] quarters;
    private final @Nullable RunRange values;
    private final long ownBytes;
    private final long bytes;
    private final long entries;
    private final long fileBytes;
    private final int runCount;
    private final int mostRuns;

    private RunRange(RangeId id, List<Run> runs, @Nullable RunRange[] quarters, @Nullable RunRange values) {
        this.id = id;
        this.runs = List.copyOf(runs);
        this.quarters = quarters;
        this.values = values;
        List<RunRange> below = present(quarters);
        this.ownBytes = sum(runs, run -> run.info().bytes());
        this.bytes = ownBytes + sum(below, RunRange::bytes);
        this.entries = sum(runs, run -> run.info().entries()) + sum(below, RunRange::entries);
        this.fileBytes = sum(runs, run -> run.info().fileBytes()) + sum(below, quarter -> quarter.fileBytes);
        this.runCount = runs.size() + (int) sum(below, RunRange::runCount);
        int most = runs.size();
        for (RunRange quarter : below) {
            most = Math.max(most, quarter.mostRuns);
        }
        this.mostRuns = most;
    }

    private static RunRange empty(RangeId id) {
        return new RunRange(id, List.of(), new RunRange[RangeId.QUARTERS], null);
    }

    private static List<RunRange> present(@Nullable RunRange[] quarters) {
        List<RunRange> present = new ArrayList<>(RangeId.QUARTERS);
        for (RunRange quarter : quarters) {
            if (quarter != null) {
                present.add(quarter);
            }
        }
        return present;
    }

    static <T> long sum(List<T> parts, ToLongFunction<T> amount) {
        long sum = 0;
        for (T part : parts) {
            sum += amount.applyAsLong(part);
        }
        return sum;
    }

    /** Call on the root. */
    public RunRange replaced(List<Run> removed, List<Run> added) {
        RunRange root = this;
        for (Run run : removed) {
            root = root.changed(
                    run.info().range(), own -> Check.state(own.remove(run), "%s is not listed", run.info()));
        }
        for (Run run : added) {
            root = root.changed(run.info().range(), own -> own.add(run));
        }
        return root;
    }

    private RunRange changed(RangeId target, Consumer<List<Run>> change) {
        if (target.depth() == id.depth()) {
            List<Run> own = new ArrayList<>(runs);
            change.accept(own);
            own.sort(NEWEST_FIRST);
            return new RunRange(id, own, quarters, values);
        }
        if (target.equals(RangeId.VALUES)) {
            return new RunRange(id, runs, quarters, values().changed(target, change));
        }
        int number = id.quarterOf(target.first().high());
        RunRange before = quarters[number];
        RunRange after = (before == null ? empty(id.quarter(number)) : before).changed(target, change);
        @Nullable RunRange[] copy = quarters.clone();
        copy[number] = after.runCount == 0 ? null : after;
        return new RunRange(id, runs, copy, values);
    }

    public RangeId id() {
        return id;
    }

    /** Its own, newest first. */
    public List<Run> runs() {
        return runs;
    }

    /** Null if it has no runs at any depth. */
    public @Nullable RunRange quarter(int number) {
        return quarters[number];
    }

    /** The quarter with a hash of this range. */
    public @Nullable RunRange towards(long high) {
        return quarters[id.quarterOf(high)];
    }

    /** A range within this one; null if it has no runs at any depth. */
    public @Nullable RunRange find(RangeId wanted) {
        RunRange range = this;
        while (range != null && range.id.depth() < wanted.depth()) {
            range = range.towards(wanted.first().high());
        }
        return range;
    }

    public boolean isDivided() {
        return runCount > runs.size();
    }

    /** This range and all within it, by depth. */
    public List<RunRange> ranges() {
        List<RunRange> all = new ArrayList<>(List.of(this));
        for (int next = 0; next < all.size(); next++) {
            all.addAll(present(all.get(next).quarters));
        }
        return all;
    }

    /** Of two runs that may hold the same hash, the newer one comes first. */
    public List<Run> allRuns() {
        return ranges().stream().flatMap(range -> range.runs.stream()).toList();
    }

    /** The value files, as the runs of {@link RangeId#VALUES}. Only the root has any. */
    public RunRange values() {
        return values == null ? NO_VALUES : values;
    }

    /** All lines of the manifest: the runs, then the value files. */
    public List<Run> allListed() {
        return Stream.concat(allRuns().stream(), values().runs.stream()).toList();
    }

    public long ownBytes() {
        return ownBytes;
    }

    public long bytes() {
        return bytes;
    }

    public long entries() {
        return entries;
    }

    /** That of the root includes the value files. */
    public long fileBytes() {
        return fileBytes + values().fileBytes;
    }

    public int runCount() {
        return runCount;
    }

    /** The largest number of runs that one range has itself. */
    public int mostRuns() {
        return mostRuns;
    }
}
