package dev.quorate.server.storage.runs;

import dev.quorate.core.model.BigEndian;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Storage.Entry;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.Page;
import dev.quorate.core.storage.Storage.ScanBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the runs, for one thread at a time. No run that it can see is closed between its {@link #enter} and its {@link #exit} (rules.md R6). */
public final class RunReader {
    private static final long WAIT_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
    /** For the look-ups of the storage itself, which would distort the metrics. */
    private static final RunCounts UNPUBLISHED = new RunCounts();

    private final RunStore store;
    private final RunCounts counts;

    private final ByteBuffer key = ByteBuffer.allocateDirect(KeyHash.LENGTH);
    // Odd during a read.
    private final AtomicLong phase = new AtomicLong();
    private int nesting;
    private boolean expectsDisk = true;

    RunReader(RunStore store) {
        this.store = store;
        this.counts = store.counts();
    }

    /** For a reader whose pages are in memory, where prefetching a record would only cost a system call. */
    public void expectMemory() {
        expectsDisk = false;
    }

    void foundDamage(RunFile run) {
        store.foundDamage(run);
    }

    boolean expectsDisk() {
        return expectsDisk;
    }

    /** The hash as a key for LMDB, valid until the next call. */
    public ByteBuffer key(long high, long low) {
        return key.putLong(0, high).putLong(Long.BYTES, low);
    }

    /** Returns the root, whose runs stay open until {@link #exit}. Calls may nest. */
    public RunRange enter() {
        if (nesting++ == 0) {
            phase.incrementAndGet();
        }
        return store.root();
    }

    public void exit() {
        if (--nesting == 0) {
            phase.setRelease(phase.getPlain() + 1);
        }
    }

    /** From another thread: returns when the read that is under way, if any, has ended. */
    void awaitExit() {
        long seen = phase.get();
        while (seen % 2 == 1 && phase.get() == seen) {
            LockSupport.parkNanos(WAIT_NANOS);
        }
    }

    /** The result must not refer to the bytes of a run. */
    public <T extends @Nullable Object> T read(Function<RunRange, T> work) {
        RunRange root = enter();
        try {
            return work.apply(root);
        } finally {
            exit();
        }
    }

    public @Nullable Bytes get(Bytes wanted) {
        if (wanted.length() != KeyHash.LENGTH) {
            return null;
        }
        long high = BigEndian.longAt(wanted.backingArray(), wanted.offset());
        long low = BigEndian.longAt(wanted.backingArray(), wanted.offset() + Long.BYTES);
        counts.lookups.increment();
        RunRange root = enter();
        try {
            Bytes stored = newest(root, high, low, counts);
            return stored == null ? null : resolved(root, high, low, stored, false);
        } finally {
            exit();
        }
    }

    /** The record behind a reference. If it is lost, the reference stands for a damaged record (rules.md R8). */
    private Bytes resolved(RunRange root, long high, long low, Bytes stored, boolean readAhead) {
        ValueReference reference = ValueReference.in(stored);
        if (reference == null) {
            return stored;
        }
        counts.valuesRead.increment();
        Run file = reference.fileAmong(root.values().runs());
        if (readAhead && file instanceof RunFile values) {
            values.prefetchAfter(high, low);
        }
        try {
            Bytes record = file == null ? null : file.get(this, high, low);
            return record != null && reference.refersTo(record) ? record : stored;
        } catch (DamagedBlockException reported) {
            return stored;
        }
    }

    /** False if the key's record in that value file was replaced or deleted for good. Damage proves neither (rules.md R8). */
    boolean mayNeed(Run valueFile, long high, long low) {
        try {
            Bytes stored = newest(enter(), high, low, UNPUBLISHED);
            if (stored == null || !ValueReference.hasShape(stored)) {
                return false;
            }
            ValueReference reference = ValueReference.in(stored);
            return reference == null || reference.lsn() <= valueFile.info().lsn();
        } catch (DamagedBlockException reported) {
            return true;
        } finally {
            exit();
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private @Nullable Bytes newest(RunRange root, long high, long low, RunCounts counted) {
        for (RunRange range = root; range != null; range = range.towards(high)) {
            List<Run> runs = range.runs();
            for (int i = 0; i < runs.size(); i++) {
                Run run = runs.get(i);
                if (run.mayHold(high, low)) {
                    counted.blocksRead.increment();
                    Bytes record = run.get(this, high, low);
                    if (record != null) {
                        return record == Run.DELETED ? null : record;
                    }
                    counted.falsePositives.increment();
                }
            }
        }
        return null;
    }

    /** Whether filters that are in use show that no run has the key. If so, this counts as its look-up. */
    public boolean isKnownAbsent(Bytes wanted) {
        if (wanted.length() != KeyHash.LENGTH) {
            return true;
        }
        KeyHash hash = KeyHash.fromBytes(wanted);
        try {
            for (RunRange range = enter(); range != null; range = range.towards(hash.high())) {
                for (Run run : range.runs()) {
                    if (!run.isKnownToLack(hash.high(), hash.low())) {
                        return false;
                    }
                }
            }
        } finally {
            exit();
        }
        counts.lookups.increment();
        return true;
    }

    /** Deletion markers count towards the budget, so a page before the last may be empty. */
    public Page scan(KeyRange range, ScanBudget budget) {
        KeyHash first = firstOf(range);
        KeyHash last = lastOf(range);
        if (first == null || last == null || first.compareTo(last) > 0) {
            return new Page(List.of(), null);
        }
        RunRange root = enter();
        try (RunCursor cursor = new RangesCursor(root, this, first, last)) {
            return page(root, cursor, budget);
        } finally {
            exit();
        }
    }

    private Page page(RunRange root, RunCursor cursor, ScanBudget budget) {
        List<Entry> entries = new ArrayList<>();
        @Nullable Bytes at = null;
        long bytes = 0;
        for (int looked = 0; cursor.next(); looked++) {
            if (looked >= budget.maxEntries() || bytes >= budget.maxBytes()) {
                return new Page(entries, at);
            }
            at = cursor.hash().toBytes();
            bytes += KeyHash.LENGTH;
            if (!cursor.isMarker()) {
                Bytes record = resolved(root, cursor.high(), cursor.low(), cursor.record(), expectsDisk);
                entries.add(new Entry(at, record));
                bytes += record.length();
            }
        }
        return new Page(entries, null);
    }

    /** The lowest hash that is not before the range, whose ends may have any length; null if there is none. */
    public static @Nullable KeyHash firstOf(KeyRange range) {
        return ceiling(range.from());
    }

    /** The highest hash that is not after the range; null if there is none. */
    public static @Nullable KeyHash lastOf(KeyRange range) {
        Bytes endExclusive = range.endExclusive();
        KeyHash end = endExclusive == null ? null : ceiling(endExclusive);
        if (end == null) {
            return KeyHash.HIGHEST;
        }
        return end.equals(KeyHash.LOWEST)
                ? null
                : new KeyHash(end.low() == 0 ? end.high() - 1 : end.high(), end.low() - 1);
    }

    private static @Nullable KeyHash ceiling(Bytes key) {
        KeyHash start = KeyHash.fromBytes(Bytes.owning(Arrays.copyOf(key.unsafeArray(), KeyHash.LENGTH)));
        if (key.length() <= KeyHash.LENGTH) {
            return start;
        }
        return start.equals(KeyHash.HIGHEST) ? null : start.next();
    }
}
