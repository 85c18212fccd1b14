package dev.quorate.server.storage.runs;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The files that one flush, merge or migration writes: a run for each range of one depth in which it has entries. */
public final class RunOutput {
    private final RunFolder folder;
    private final LongSupplier nextId;
    private final RunCursor source;
    private final Pace pace;
    private final List<Long> begun = new ArrayList<>();
    private boolean hasEntry;
    private long unpacedBytes;
    private boolean separatesValues;
    private @Nullable RunWriter values;

    public RunOutput(RunFolder folder, LongSupplier nextId, RunCursor source, Pace pace) {
        this.folder = folder;
        this.nextId = nextId;
        this.source = source;
        this.pace = pace;
    }

    /** Large records then go to a value file, and the runs get references to them. */
    RunOutput separatingValues() {
        separatesValues = true;
        return this;
    }

    /** Returns when the files and their directory are synced (rules.md R1). */
    public List<RunInfo> write(int depth, long lsn, Predicate<RangeId> nothingOlder) throws IOException {
        List<RunInfo> written = new ArrayList<>();
        try {
            hasEntry = source.next();
            while (hasEntry) {
                RangeId range = RangeId.of(source.high(), depth);
                boolean oldest = nothingOlder.test(range);
                if (findsEntryToKeep(range, oldest)) {
                    written.add(writeRun(range, lsn, oldest));
                }
            }
            if (values != null) {
                written.add(values.finish(RangeId.VALUES, lsn));
            }
        } finally {
            if (values != null) {
                values.close();
            }
        }
        if (!written.isEmpty()) {
            folder.sync();
        }
        return written;
    }

    private RunInfo writeRun(RangeId range, long lsn, boolean oldest) throws IOException {

        try (RunWriter writer = newWriter(oldest)) {
            do {
                writer.add(separatesValues && ValueReference.isNeededFor(source) ? separate(lsn) : source);
                advance();
            } while (findsEntryToKeep(range, oldest));
            return writer.finish(range, lsn);
        }
    }

    private RunWriter newWriter(boolean oldest) throws IOException {
        long id = nextId.getAsLong();
        begun.add(id);
        return folder.newWriter(id, oldest ? BloomFilter.OLDEST_BITS_PER_KEY : BloomFilter.BITS_PER_KEY);
    }

    private RunCursor separate(long lsn) throws IOException {
        if (values == null) {
            values = newWriter(true);
        }
        values.add(source);
        return ValueReference.inPlaceOf(source, lsn);
    }

    /** Skips the deletion markers that hide nothing (rules.md R5). */
    private boolean findsEntryToKeep(RangeId range, boolean oldest) {
        while (hasEntry && range.contains(source.high())) {
            if (!oldest || !source.isMarker()) {
                return true;
            }
            advance();
        }
        return false;
    }

    private void advance() {
        unpacedBytes += Block.ENTRY_BYTES + source.length();
        if (unpacedBytes >= RunWriter.SYNC_BYTES) {
            unpacedBytes = 0;
            pace.step();
        }
        hasEntry = source.next();
    }

    /** After a failure. */
    void delete() throws IOException {
        for (long id : begun) {
            folder.delete(id);
        }
    }
}
