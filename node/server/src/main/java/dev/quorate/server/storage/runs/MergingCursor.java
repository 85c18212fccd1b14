package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The entries of several cursors, with only the newest one for each hash. Closing it closes them all. */
public final class MergingCursor extends RunCursor {
    private final List<RunCursor> all;
    private final RunCursor[] unfinished;
    private int count;
    private boolean started;

    public MergingCursor(List<RunCursor> newestFirst) {
        this.all = newestFirst;
        this.unfinished = newestFirst.toArray(RunCursor[]::new);
        this.count = unfinished.length;
    }

    /** Both ends are inclusive. */
    public static MergingCursor over(List<Run> newestFirst, RunReader reader, KeyHash first, KeyHash last) {
        List<RunCursor> cursors = new ArrayList<>(newestFirst.size());
        try {
            newestFirst.forEach(run -> cursors.add(run.cursor(reader, first, last)));
        } catch (RuntimeException failure) {
            cursors.forEach(RunCursor::close);
            throw failure;
        }
        return new MergingCursor(cursors);
    }

    @Override
    public boolean next() {
        // With about ten cursors, looking at each is cheaper than keeping a heap.
        @Nullable RunCursor least = null;
        int at = 0;
        while (at < count) {
            RunCursor each = unfinished[at];
            boolean taken = !started || (each.high() == high() && each.low() == low());
            if (taken && !each.next()) {
                count--;
                System.arraycopy(unfinished, at + 1, unfinished, at, count - at);
                continue;
            }
            if (least == null || compare(each.high(), each.low(), least.high(), least.low()) < 0) {
                least = each;
            }
            at++;
        }
        started = true;
        if (least != null) {
            set(least);
        }
        return least != null;
    }

    @Override
    public void close() {
        all.forEach(RunCursor::close);
    }
}
