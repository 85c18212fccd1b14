package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import org.jspecify.annotations.Nullable;

/** The entries of a {@link RunFile} between two hashes. It reads further ahead the longer it goes on, so that a short scan stays cheap. */
final class FileCursor extends RunCursor {
    private static final long LEAST_AHEAD_BYTES = 16 << 10;
    private static final long MOST_AHEAD_BYTES = 512 << 10;

    private final RunFile run;
    private final RunReader reader;

    private final KeyHash first;
    private final KeyHash last;
    private @Nullable Block block;
    private int entry;
    private long readBytes;
    private long prefetchAtBytes = LEAST_AHEAD_BYTES / 2;

    FileCursor(RunFile run, RunReader reader, KeyHash first, KeyHash last) {
        this.run = run;
        this.reader = reader;

        this.first = first;
        this.last = last;
    }

    @Override
    public boolean next() {
        Block at = block == null ? load(first) : block;
        while (entry == at.count()) {
            if (at.to().compareTo(last) >= 0) {
                return false;
            }
            at = load(at.to().next());
        }
        set(at.high(entry), at.low(entry), at.bytes(), at.offset(entry), at.length(entry));
        entry++;
        return compare(high(), low(), last.high(), last.low()) <= 0;
    }

    private Block load(KeyHash from) {
        Block loaded = run.blockFor(reader, from.high(), from.low());
        block = loaded;
        entry = loaded.ceiling(from.high(), from.low());
        readBytes += loaded.bytes().limit();
        if (readBytes >= prefetchAtBytes) {
            long ahead = Math.min(2 * readBytes, MOST_AHEAD_BYTES);
            Prefetch.from(loaded.bytes(), loaded.bytes().limit() + ahead);
            prefetchAtBytes = readBytes + ahead / 2;
        }
        return loaded;
    }
}
