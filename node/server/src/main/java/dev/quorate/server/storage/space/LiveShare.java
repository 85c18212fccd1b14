package dev.quorate.server.storage.space;

import dev.quorate.core.model.KeyHash;
import dev.quorate.server.storage.runs.MergingCursor;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.Run;
import dev.quorate.server.storage.runs.RunCursor;
import dev.quorate.server.storage.runs.RunRange;
import dev.quorate.server.storage.runs.RunReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/**
 * Estimates which share of the runs is live: neither replaced by a newer entry, nor a deletion marker. The manifest cannot tell, since a new key and an
 * overwrite look alike there. It reads short stretches of keys, which are spread evenly over the bytes of the runs. The hashes themselves are not spread
 * evenly: a node of a large cluster holds few of the slots, and the keys of a group are neighbours.
 */
final class LiveShare {
    private static final int STRETCHES = 32;
    private static final int STRETCH_KEYS = 128;
    private static final int DIRECTORY_ENTRY_BYTES = KeyHash.LENGTH + Integer.BYTES;

    private final RunReader reader;
    private long allBytes;
    private long liveBytes;

    private LiveShare(RunReader reader) {
        this.reader = reader;
    }

    /** From 0 to 1. Call within a read of that reader. */
    static double of(RunRange root, RunReader reader) {
        if (root.ranges().stream().noneMatch(CompactionPass::hasFreshRuns)) {
            return 1;
        }
        List<Run> all = root.allRuns();
        if (root.entries() <= STRETCHES * STRETCH_KEYS) {
            LiveShare whole = new LiveShare(reader);
            whole.read(all, RangeId.ROOT.first(), RangeId.ROOT.last(), Integer.MAX_VALUE);
            return whole.allBytes == 0 ? 1 : whole.share();
        }
        DoubleSummaryStatistics shares = new DoubleSummaryStatistics();
        for (int number = 0; number < STRETCHES; number++) {
            LiveShare stretch = new LiveShare(reader);
            stretch.readFrom(root, hashAfter(all, (number + 0.5) / STRETCHES * root.bytes()));
            if (stretch.allBytes > 0) {
                shares.accept(stretch.share());
            }
        }
        return shares.getCount() == 0 ? 1 : shares.getAverage();
    }

    private double share() {
        return Math.min(1, (double) liveBytes / allBytes);
    }

    /** The hash at that position, if all these runs lay end to end. */
    private static KeyHash hashAfter(List<Run> runs, double bytes) {
        double left = bytes;
        for (Run run : runs) {
            if (left < run.info().bytes()) {
                return run.hashAt(left / run.info().bytes());
            }
            left -= run.info().bytes();
        }
        return KeyHash.LOWEST;
    }

    /** The stretch ends with the smallest range that holds its first hash, since other runs hold the hashes after that. */
    private void readFrom(RunRange root, KeyHash first) {
        List<Run> newestFirst = new ArrayList<>();
        RangeId smallest = root.id();
        for (RunRange range = root; range != null; range = range.towards(first.high())) {
            newestFirst.addAll(range.runs());
            smallest = range.isDivided() ? RangeId.of(first.high(), range.id().depth() + 1) : range.id();
        }
        read(newestFirst, first, smallest.last(), STRETCH_KEYS);
    }

    private void read(List<Run> newestFirst, KeyHash first, KeyHash last, int mostKeys) {
        List<RunCursor> cursors = new ArrayList<>();
        try {
            for (Run run : newestFirst) {
                RangeId own = run.info().range();
                cursors.add(run.cursor(
                        reader,
                        Collections.max(List.of(first, own.first())),
                        Collections.min(List.of(last, own.last()))));
            }
            RunCursor newest =
                    new MergingCursor(cursors.stream().map(this::counting).toList());
            for (int keys = 0; newest.next() && keys < mostKeys; keys++) {
                liveBytes += newest.isMarker() ? 0 : bytesAt(newest);
            }
        } finally {
            cursors.forEach(RunCursor::close);
        }
    }

    /** Counts an entry when it is left, because a merge looks one entry ahead in each run. */
    private RunCursor counting(RunCursor source) {
        return new RunCursor() {
            private int currentBytes;

            @Override
            public boolean next() {
                allBytes += currentBytes;
                if (!source.next()) {
                    return false;
                }
                set(source);
                currentBytes = bytesAt(source);
                return true;
            }
        };
    }

    private static int bytesAt(RunCursor cursor) {
        return DIRECTORY_ENTRY_BYTES + Math.max(0, cursor.length());
    }
}
