package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The newest entries of the whole tree between two hashes. It has only the runs of one path from the root open at a time. */
final class RangesCursor extends RunCursor {
    private final RunRange root;
    private final RunReader reader;
    private final KeyHash last;
    private @Nullable RunCursor path;
    // Where the next path begins; null after the last one.
    private @Nullable KeyHash rest;

    RangesCursor(RunRange root, RunReader reader, KeyHash first, KeyHash last) {
        this.root = root;
        this.reader = reader;
        this.rest = first;
        this.last = last;
    }

    @Override
    public boolean next() {
        while (path == null || !path.next()) {
            close();
            if (rest == null) {
                return false;
            }
            path = open(rest);
        }
        set(path);
        return true;
    }

    private RunCursor open(KeyHash from) {
        List<Run> runs = new ArrayList<>();
        int depth = 0;
        for (RunRange range = root; range != null; range = range.towards(from.high())) {
            runs.addAll(range.runs());
            depth += range.isDivided() ? 1 : 0;
        }
        KeyHash end = RangeId.of(from.high(), depth).last();
        boolean isLast = end.compareTo(last) >= 0;
        rest = isLast ? null : end.next();
        return MergingCursor.over(runs, reader, from, isLast ? last : end);
    }

    @Override
    public void close() {
        if (path != null) {
            path.close();
            path = null;
        }
    }
}
