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
import java.util.List;

/**
 * Estimates which share of the runs is live: neither replaced by a newer entry, nor a deletion marker. The manifest cannot tell, since a new key and an
 * overwrite look alike there. Keys are hashes, so short stretches of them are a random sample.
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
        LiveShare sample = new LiveShare(reader);
        if (root.entries() <= STRETCHES * STRETCH_KEYS) {
            sample.read(root.allRuns(), RangeId.ROOT.first(), RangeId.ROOT.last(), Integer.MAX_VALUE);
        } else {
            for (int stretch = 0; stretch < STRETCHES; stretch++) {
                sample.readAt(root, (double) stretch / STRETCHES, new ArrayList<>());
            }
        }
        return sample.allBytes == 0 ? 1 : Math.min(1, (double) sample.liveBytes / sample.allBytes);
    }

    /** The position, from 0 to 1, counts entries and not hashes: a node of a large cluster holds few of the slots. */
    private void readAt(RunRange range, double position, List<Run> above) {
        above.addAll(range.runs());
        List<RunRange> quarters = CompactionPass.quarters(range);
        double before =
                position * quarters.stream().mapToLong(RunRange::entries).sum();
        for (RunRange quarter : quarters) {
            if (before < quarter.entries()) {
                readAt(quarter, before / quarter.entries(), above);
                return;
            }
            before -= quarter.entries();
        }
        RangeId id = range.id();
        long offset = ((long) (position * 0x1p63) << 1) >>> (2 * id.depth());
        read(above, new KeyHash(id.first().high() + offset, 0), id.last(), STRETCH_KEYS);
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
