package dev.quorate.server.storage.runs;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.system.NativeLibraries;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Real runs in a directory, with a manifest that is never stored, and without syncs. */
class TestRuns implements RunHost, RunDisk, AutoCloseable {
    final RunStore store;
    final RunReader reader;
    private long lsn;

    TestRuns(Path directory) {
        NativeLibraries.prepare();
        this.store = new RunStore(new RunFolder(directory, this), this);
        this.reader = store.newReader();
    }

    static Bytes anyHash(SplittableRandom random) {
        return new KeyHash(random.nextLong(), random.nextLong()).toBytes();
    }

    static Bytes anyRecord(SplittableRandom random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.owning(bytes);
    }

    static NavigableMap<Bytes, Bytes> anyEntries(SplittableRandom random, int count, int length) {
        NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
        while (entries.size() < count) {
            entries.put(anyHash(random), anyRecord(random, length));
        }
        return entries;
    }

    /** The record {@link Run#DELETED} stands for a marker. */
    static RunCursor cursor(Map<Bytes, Bytes> entries) {
        return RunCursor.of(new TreeMap<>(entries)
                .entrySet().stream()
                        .map(entry -> new TableMutation(
                                Table.DATA,
                                entry.getKey(),
                                entry.getValue().equals(Run.DELETED) ? null : entry.getValue()))
                        .iterator());
    }

    void flush(Map<Bytes, Bytes> entries) throws IOException {
        store.flush(cursor(entries), ++lsn, Pace.FULL_SPEED, this);
    }

    Map<Bytes, Bytes> scan(KeyRange range) {
        Map<Bytes, Bytes> found = new TreeMap<>();
        reader.scan(range, new ScanBudget(Integer.MAX_VALUE, Integer.MAX_VALUE))
                .entries()
                .forEach(entry -> found.put(entry.key(), entry.value()));
        return found;
    }

    @Override
    public Run open(RunInfo info) throws IOException {
        return RunFile.open(store.file(info.id()), info);
    }

    @Override
    public boolean isLackOfRoom(Exception failure) {
        return false;
    }

    @Override
    public void commit(List<RunInfo> removed, List<RunInfo> added) throws IOException {}

    @Override
    public void syncFile(Path file, Runnable sync) {}

    @Override
    public void syncDirectory(Path directory) {}

    @Override
    public void close() {
        store.close();
    }
}
