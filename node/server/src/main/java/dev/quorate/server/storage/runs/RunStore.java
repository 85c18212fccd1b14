package dev.quorate.server.storage.runs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The table of records as immutable sorted runs in a tree of hash ranges. It has no threads, and any thread may call: the flusher adds runs to the
 * root, and the {@link Merger} replaces them. docs/internals/runs.md explains the design.
 */
public final class RunStore {
    private static final Logger LOG = LoggerFactory.getLogger(RunStore.class);

    private final RunFolder folder;
    private final RunHost host;
    private final RunCounts counts = new RunCounts();
    private final AtomicLong lastId = new AtomicLong();
    private final List<RunReader> readers = new CopyOnWriteArrayList<>();
    private final RunReader readerOfValueMerges = newReader();
    private final ValueGarbage valueGarbage = new ValueGarbage(this);

    // Written under this.
    private volatile RunRange root = RunRange.EMPTY;

    private volatile Consumer<RunFile> onDamage = run -> {};

    public RunStore(RunFolder folder, RunHost host) {
        this.folder = folder;
        this.host = host;
    }

    /** Call once, before any other use. Call {@link #close} if it fails. */
    public synchronized void open(List<RunInfo> manifest) throws IOException {
        for (RunInfo info : manifest) {
            root = root.replaced(List.of(), List.of(host.open(info)));
            lastId.accumulateAndGet(info.id(), Math::max);
        }
        folder.ids().forEach(id -> lastId.accumulateAndGet(id, Math::max));
    }

    /** Deletes what a crash left of a flush or a merge (rules.md R1). Call before the first write. */
    public void deleteUnlisted() throws IOException {
        Set<Long> unlisted = new TreeSet<>(folder.ids());
        root.allListed().forEach(run -> unlisted.remove(run.info().id()));
        for (long id : unlisted) {
            LOG.debug("deleting {}, which the manifest does not list", folder.file(id));
            folder.delete(id);
        }
    }

    /** For sizes and decisions. To read its runs, take it from a {@link RunReader}. */
    public RunRange root() {
        return root;
    }

    public RunCounts counts() {
        return counts;
    }

    public ValueGarbage valueGarbage() {
        return valueGarbage;
    }

    public RunDisk disk() {
        return folder.disk();
    }

    public Path file(long id) {
        return folder.file(id);
    }

    public long nextId() {
        return lastId.incrementAndGet();
    }

    /** The store keeps it for good, so use it again. */
    public RunReader newReader() {
        RunReader reader = new RunReader(this);
        readers.add(reader);
        return reader;
    }

    /** For runs that only the caller can replace, such as the inputs of its merge. Nothing waits for this reader. */
    public RunReader unprotectedReader() {
        return new RunReader(this);
    }

    /** The listener runs within the read that meets a damaged block, so it must not wait. */
    void onDamage(Consumer<RunFile> listener) {
        onDamage = listener;
    }

    /** Has these runs examined without waiting for a read that meets their damage. */
    public void suspect(List<RunInfo> damaged) {
        for (Run run : root.allListed()) {
            if (run instanceof RunFile file && damaged.contains(file.info())) {
                foundDamage(file);
            }
        }
    }

    void foundDamage(RunFile run) {
        if (run.info().range().equals(RangeId.VALUES)) {
            valueGarbage.foundDamage(run);
        } else {
            onDamage.accept(run);
        }
    }

    public boolean isLackOfRoom(Exception failure) {
        return host.isLackOfRoom(failure);
    }

    /** Adds the entries to the root as its newest run, with a value file for large records. One thread at a time may flush. After a lack of room, nothing has changed. */
    public void flush(RunCursor entries, long lsn, Pace pace, ManifestCommit transaction) throws IOException {
        boolean first = root.runCount() == 0;
        // At the limit, large records stay in the run. Waiting for a merge of value files instead would hold up the
        // deletes that a full disk needs to make room for that merge.
        boolean separates = root.values().runCount() < ValuePolicy.MOST_FILES;
        RunOutput output = new RunOutput(folder, this::nextId, entries, pace);
        List<Run> written = write(separates ? output.separatingValues() : output, entries, 0, lsn, range -> first);
        commit(List.of(), written, transaction);
        counts.flushes.increment();
        if (!separates) {
            counts.flushesAtValueFileLimit.increment();
        }
        written.forEach(run -> counts.flushedBytes.add(run.info().bytes()));
    }

    /** The caller ensures that the range has no other merge. After a lack of room, nothing has changed. */
    public void merge(Merge merge, Pace pace) throws IOException {
        RangeId range = merge.range().id();
        RunCursor entries = merge.isOfValues()
                ? new MergingCursor(merge.inputs().stream()
                        .<RunCursor>map(file -> new LiveValues(file, readerOfValueMerges, pace))
                        .toList())
                : MergingCursor.over(merge.inputs(), unprotectedReader(), range.first(), range.last());
        List<Run> outputs = write(entries, merge.outputDepth(), merge.outputLsn(), merge::hasNothingOlder, pace);
        replace(merge.inputs(), outputs);
        outputs.forEach(run -> counts.mergedBytes.add(run.info().bytes()));
        counts.merges.increment();
    }

    /**
     * Writes one run for each range of that depth in which the source has entries, and closes the source. The runs are durable and open, but not listed.
     * After a failure, nothing of them is left.
     */
    public List<Run> write(RunCursor source, int depth, long lsn, Predicate<RangeId> nothingOlder, Pace pace)
            throws IOException {
        return write(new RunOutput(folder, this::nextId, source, pace), source, depth, lsn, nothingOlder);
    }

    private List<Run> write(RunOutput output, RunCursor source, int depth, long lsn, Predicate<RangeId> nothingOlder)
            throws IOException {
        List<Run> opened = new ArrayList<>();
        try (source) {
            for (RunInfo info : output.write(depth, lsn, nothingOlder)) {
                opened.add(host.open(info));
            }
            return opened;
        } catch (IOException | RuntimeException failure) {
            host.writeFailed(failure);
            opened.forEach(Run::close);
            output.delete();
            throw failure;
        }
    }

    /** Closes and deletes runs that the manifest does not list and no reader uses. */
    public void discard(List<Run> unlisted) throws IOException {
        unlisted.forEach(Run::close);
        for (Run run : unlisted) {
            folder.delete(run.info().id());
        }
    }

    /** The only commit point (rules.md R1). Reads that begin afterwards see the change. If it fails, the added runs cannot be used again. */
    public synchronized void commit(List<Run> removed, List<Run> added, ManifestCommit transaction) throws IOException {
        RunRange next = root.replaced(removed, added);
        try {
            transaction.commit(
                    removed.stream().map(Run::info).toList(),
                    added.stream().map(Run::info).toList());
        } catch (IOException | RuntimeException failure) {
            if (host.isLackOfRoom(failure)) {
                discard(added);
            } else {
                // The transaction may have reached the disk, so the next start decides about the files.
                added.forEach(Run::close);
            }
            throw failure;
        }
        root = next;

        disk().reached("committed");
    }

    /** Commits, and deletes the removed runs when their last reader has left. Not within a read. */
    public void replace(List<Run> removed, List<Run> added) throws IOException {
        commit(removed, added, host);
        awaitReaders();
        discard(removed);
    }

    /** Returns when all reads have ended that began before the call (rules.md R6). */
    public void awaitReaders() {
        readers.forEach(RunReader::awaitExit);
    }

    /** Call after the last read, flush and merge. */
    public void close() {
        root.allListed().forEach(Run::close);
    }
}
