package dev.quorate.server.storage.runs;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;

/** A run of which only the line of the manifest exists, for the laws of the policies. */
record SizedRun(RunInfo info) implements Run {
    static final int ENTRY_BYTES = 128;

    static Run of(long id, RangeId range, long lsn, long bytes) {
        return new SizedRun(new RunInfo(id, range, lsn, bytes, Math.max(1, bytes / ENTRY_BYTES), 0, bytes));
    }

    @Override
    public boolean mayHold(long high, long low) {
        throw new AssertionError("a policy has read a filter");
    }

    @Override
    public Bytes get(RunReader reader, long high, long low) {
        throw new AssertionError("a policy has read a record");
    }

    @Override
    public RunCursor cursor(RunReader reader, KeyHash first, KeyHash last) {
        throw new AssertionError("a policy has read records");
    }

    @Override
    public KeyHash hashAt(double share) {
        throw new AssertionError("a policy has read a block");
    }

    @Override
    public void close() {}
}
