package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.files.DurableFiles;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.DiskSpace;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.PageCache;
import dev.quorate.server.storage.runs.Run;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.storage.runs.RunFile;
import dev.quorate.server.storage.runs.RunFolder;
import dev.quorate.server.storage.runs.RunHost;
import dev.quorate.server.storage.runs.RunInfo;
import dev.quorate.server.storage.runs.RunStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/**
 * The tables on disk: one LMDB environment with a database per {@link Table}, and one named {@code storage} for each {@link Fact} and for the
 * {@link SetAsidePages}.
 *
 * <p>Every commit is fully synchronous. The flusher and the merges write, one at a time. The records are in
 * {@link #runs}, and this environment has their {@link Manifest}. Reads go
 * through {@link LmdbReader}s; closing waits for those that are under way, since LMDB unmaps its file under them otherwise.
 */
public final class LmdbTables {
    /** Added to the format while META may have entries of several loops, so that releases with one loop refuse the data. */
    static final int SEVERAL_LOOPS = 1000;

    /** Runs before a file that the manifest lists is opened at a start, and may change that file. */
    public interface RunPreparation {
        void prepare(Path file, RunInfo run) throws IOException;
    }

    private final Path file;
    private final long mapBytes;
    private final boolean readAhead;

    private final TableSizes sizes;
    private final NativeCalls calls = new NativeCalls();
    private final NativeCalls.Gate writes = calls.newGate();

    @SuppressWarnings("UnusedVariable") // Native code refers to it.
    private LmdbDamage.@Nullable AssertionHandler assertionHandler;

    private final Semaphore copies = new Semaphore(1);
    private volatile boolean severalLoops;

    // Written under this. Without the lock, only a read that RunStore.awaitReaders waits for may use it.
    private volatile MainEnvironment main;

    private final RunStore runs;
    private final LackOfRoom roomErrors;

    // Guarded by this.
    private Consumer<TableMutation> observer = change -> {};
    private @Nullable Consumer<Throwable> onAssertion;
    private final Manifest manifest;
    private final FileGrowth growth;
    private final SetAsidePages setAside;
    private final MutationWriter writer = new MutationWriter();

    private LmdbTables(Path directory, long mapBytes, boolean readAhead, RunDisk disk) throws IOException {
        this.file = LmdbFile.ofEnvironment(directory);
        this.mapBytes = mapBytes;
        this.roomErrors = new LackOfRoom(directory);
        this.manifest = new Manifest(file);
        this.runs = new RunStore(new RunFolder(directory, disk), new HostOfRuns());
        this.readAhead = readAhead;
        this.main = new MainEnvironment(directory, mapBytes, readAhead);

        try {
            this.sizes = new TableSizes(main);
        } catch (RuntimeException failure) {
            main.env.close();
            throw failure;
        }
        this.growth = new FileGrowth(file, mapBytes, sizes);
        this.setAside = new SetAsidePages(sizes, growth);
    }

    /**
     * The directory exists and is locked. LMDB trusts every page, so the caller has checked {@code data.mdb}.
     *
     * @param readAhead see {@link ReadAhead#isWanted}
     * @param sums the {@link TableSums} that the check has found
     */
    public static LmdbTables open(
            Path directory,
            long mapBytes,
            boolean readAhead,
            Map<Table, Long> sums,
            RunDisk disk,
            RunPreparation preparation)
            throws IOException {
        Path file = LmdbFile.ofEnvironment(directory);
        LmdbTables tables;
        try {
            if (LmdbFile.isAbsentOrEmpty(file)) {
                MainEnvironment.create(file, mapBytes);
            }
            tables = new LmdbTables(directory, mapBytes, readAhead, disk);
        } catch (LmdbException failure) {
            String message = "LMDB cannot open " + file + ": ";
            @Nullable Exception full = DiskSpace.lackOfRoom(directory, failure);
            if (full != null) {
                throw new IOException(message + full.getMessage() + ". Next: free space, or enlarge storage.map", full);
            }
            throw LmdbDamage.cannotOpen(file, failure);
        }
        tables.main.sums.beginWith(sums);
        DurableFiles.sync(directory);
        long format = tables.fact(Fact.FORMAT);
        tables.severalLoops = format > SEVERAL_LOOPS;
        format -= tables.severalLoops ? SEVERAL_LOOPS : 0;
        if (format < Fact.FIRST_FORMAT || format > Feature.LATEST_LEVEL) {
            tables.main.env.close();
            throw new CorruptStorageException(
                    directory + " has storage format " + format + ", and this release reads formats up to "
                            + Feature.LATEST_LEVEL + ". Next: install the release that wrote it");
        }
        try {
            tables.openRuns(preparation);
        } catch (IOException | RuntimeException failure) {
            tables.close(0, List.of());
            throw failure;
        }
        return tables;
    }

    private void openRuns(RunPreparation preparation) throws IOException {
        List<RunInfo> listed;
        try (Txn<ByteBuffer> txn = main.env.txnRead()) {
            Check.state(database(Table.DATA).stat(txn).entries == 0, "%s has records that were not migrated", file);
            listed = manifest.read(txn, main.facts);
        }
        for (RunInfo run : listed) {
            preparation.prepare(runs.file(run.id()), run);
        }
        runs.open(listed);
        // A new environment beside runs has replaced a lost one, which an operator may still put back.
        if (lastStartId() != 0) {
            runs.deleteUnlisted();
        }
    }

    private Run openRun(RunInfo info) throws IOException {
        Path runFile = runs.file(info.id());
        try {
            return RunFile.open(runFile, info);
        } catch (LmdbException failure) {
            throw LmdbDamage.cannotOpen(runFile, failure);
        }
    }

    private final class HostOfRuns implements RunHost {
        @Override
        public Run open(RunInfo info) throws IOException {
            return openRun(info);
        }

        @Override
        public void commit(List<RunInfo> removed, List<RunInfo> added) throws IOException {
            commitRuns(removed, added, List.of(), null);
        }

        @Override
        public void writeFailed(Exception failure) {
            roomErrors.runFailed(failure);
        }

        @Override
        public boolean isLackOfRoom(Exception failure) {
            return lackOfRoom(failure) != null;
        }
    }

    /** The error that shows that a write failed for lack of room; null if it failed for another reason. */
    public @Nullable Exception lackOfRoom(Exception failure) {
        return roomErrors.behind(failure);
    }

    public LackOfRoom roomErrors() {
        return roomErrors;
    }

    public RunStore runs() {
        return runs;
    }

    /** The storage format: the highest level that a stored ring has had, or that a migration has given the directory. */
    public int format() {
        return (int) (fact(Fact.FORMAT) % SEVERAL_LOOPS);
    }

    public Path file() {
        return file;
    }

    public TableSizes sizes() {
        return sizes;
    }

    MainEnvironment environment() {
        return main;
    }

    MainEnvironment newEnvironment(Path directory) throws IOException {
        return new MainEnvironment(directory, mapBytes, readAhead && PageCache.holds(usedBytes()));
    }

    /** A {@link TablesCopy} closes the environment that {@link PinnedTables} read, so only one of them runs at a time. Call {@link #endCopy} if this is true. */
    public boolean tryToBeginCopy() {
        return copies.tryAcquire();
    }

    public void endCopy() {
        copies.release();
    }

    /** The observer runs under the lock of these tables, also for changes whose transaction then fails. */
    synchronized void observeChanges(Consumer<TableMutation> observer) {
        this.observer = observer;
    }

    /** Puts a synced copy of these tables in their place (rules.md U4). The caller closes the former environment after its last reader. */
    synchronized void install(MainEnvironment copy, Path copyFile) throws IOException {
        var unused = attributes();
        Files.move(copyFile, file, StandardCopyOption.ATOMIC_MOVE);
        main = copy;
        sizes.measureAnew(copy);
        if (onAssertion != null) {
            onFailedAssertion(onAssertion);
        }
        try {
            runs.disk().syncDirectory(Objects.requireNonNull(file.getParent()));
        } catch (IOException failure) {
            // A loss of power could bring back the former file, so nothing more may be committed.
            calls.close(0);
            throw new UncheckedIOException(failure);
        }
    }

    /** {@code stop} has to end the process, or LMDB aborts it. */
    public synchronized void onFailedAssertion(Consumer<Throwable> stop) {
        onAssertion = stop;
        assertionHandler = LmdbDamage.onAssertion(main.env, stop);
    }

    /** The LSN up to which these tables hold every batch; 0 when new. */
    public long checkpoint() {
        return fact(Fact.CHECKPOINT);
    }

    /** 0 when new. */
    public long lastStartId() {
        return fact(Fact.START_ID);
    }

    /** Whether the checkpoint covers all that was ever appended to the log. */
    public boolean closedCleanly() {
        return fact(Fact.CLOSED_CLEANLY) != 0;
    }

    public Set<Table> lostTables() {
        long bits = fact(Fact.LOST_TABLES);
        Set<Table> lost = EnumSet.allOf(Table.class);
        lost.removeIf(table -> (bits & Fact.bitOf(table)) == 0);
        return lost;
    }

    /** Call when the log has all entries that replace the lost ones. */
    public void forgetLostTables() throws IOException {
        commit(List.of(), null, false, txn -> Fact.LOST_TABLES.put(main, txn, 0));
    }

    /** From now on the log may hold more than these tables. */
    public synchronized void recordStart(long startId) throws IOException {
        boolean isNew = lastStartId() == 0;
        growth.makeRoom(main);
        try (Txn<ByteBuffer> txn = main.env.txnWrite()) {
            if (isNew) {
                // A founder stores no ring until the first one changes. Until then, only the format shows its level.
                Fact.raiseFormat(main, txn, Feature.OLDEST_LEVEL);
            }
            Fact.START_ID.put(main, txn, startId);
            Fact.CLOSED_CLEANLY.put(main, txn, 0);
            sizes.commitAndMeasure(main, txn);
        }
        if (isNew) {
            // At least what the next start needs: the disk may be full before there is time to set more aside.
            setAside(0);
        }
    }

    /** From any thread: whether META, here or in the log, may have entries of several loops. */
    public boolean hasSeveralLoops() {
        return severalLoops;
    }

    /** Call before the log gets such an entry. */
    public synchronized void markSeveralLoops() throws IOException {
        writes.enter();
        try {
            growth.makeRoom(main);
            try (Txn<ByteBuffer> txn = main.env.txnWrite()) {
                Fact.FORMAT.put(main, txn, format(txn) + SEVERAL_LOOPS);
                sizes.commitAndMeasure(main, txn);
            }
            severalLoops = true;
        } finally {
            writes.exit();
        }
    }

    private long format(Txn<ByteBuffer> txn) {
        return Fact.FORMAT.get(main, txn) % SEVERAL_LOOPS;
    }

    private boolean hasEntriesOfLoops(Txn<ByteBuffer> txn) {
        try (Cursor<ByteBuffer> cursor = database(Table.META).openCursor(txn)) {
            return cursor.get(MainEnvironment.direct(ShardEntries.OF_LOOPS.from()), GetOp.MDB_SET_RANGE)
                    && ShardEntries.OF_LOOPS.contains(Bytes.copyOf(cursor.key()));
        }
    }

    /** One transaction, which leaves the checkpoint as it is. */
    public void commit(List<TableMutation> changes) throws IOException {
        commit(changes, null, false, txn -> {});
    }

    /** One transaction with a change of the manifest, and with the checkpoint unless that is null. Only for {@link RunStore#commit}. */
    public void commitRuns(
            List<RunInfo> removed, List<RunInfo> added, List<TableMutation> changes, @Nullable Long checkpoint)
            throws IOException {
        commit(changes, checkpoint, false, txn -> manifest.change(txn, main.facts, removed, added));
    }

    /** The last transaction: the log holds nothing that these tables do not. */
    public void commitClosedCleanly(long checkpoint) throws IOException {
        commit(List.of(), checkpoint, true, txn -> {});
    }

    private synchronized void commit(
            List<TableMutation> changes,
            @Nullable Long checkpoint,
            boolean closedCleanly,
            Consumer<Txn<ByteBuffer>> more)
            throws IOException {
        writes.enter();
        try {
            growth.makeRoom(main, changes);
            try (Txn<ByteBuffer> txn = main.env.txnWrite()) {
                for (TableMutation change : changes) {
                    write(txn, change);
                }
                more.accept(txn);
                if (checkpoint != null) {
                    Fact.CHECKPOINT.put(main, txn, checkpoint);
                    Fact.CLOSED_CLEANLY.put(main, txn, closedCleanly ? 1 : 0);
                }
                if (closedCleanly && severalLoops && !hasEntriesOfLoops(txn)) {
                    Fact.FORMAT.put(main, txn, format(txn));
                }
                sizes.commitAndMeasure(main, txn);
            }
        } finally {
            main.sums.rollBack();
            writes.exit();
        }
    }

    private void write(Txn<ByteBuffer> txn, TableMutation change) {
        Check.argument(change.table() != Table.DATA, "records belong into runs");
        observer.accept(change);
        writer.write(main, txn, change);
        Bytes bytes = change.value();
        if (bytes != null && change.table() == Table.META && change.key().equals(Storage.FORMAT_ENTRY)) {
            Fact.raiseFormat(main, txn, bytes.at(0));
        }
    }

    /** From any thread. Fails if the file that LMDB has open is no longer in its place. */
    public BasicFileAttributes attributes() throws IOException {
        try {
            return main.attributesAt(file);
        } catch (CorruptStorageException perhapsInstalling) {
            synchronized (this) {
                return main.attributesAt(file);
            }
        }
    }

    /** Adds that much to the {@link SetAsidePages}. Fails like every transaction when there is no room. */
    public synchronized void setAside(long bytes) throws IOException {
        writes.enter();
        try {
            setAside.add(main, bytes);
        } finally {
            writes.exit();
        }
    }

    /** Lets the next transaction use that much of what was set aside, or all if it is less. */
    public synchronized void giveBack(long bytes) throws IOException {
        writes.enter();
        try {
            setAside.giveBack(main, bytes);
        } finally {
            writes.exit();
        }
    }

    /** Bytes of the file that hold data, and the files of the runs, from any thread. */
    public long usedBytes() {
        return sizes.liveMainBytes() + runs.root().fileBytes();
    }

    public long mapBytes() {
        return mapBytes;
    }

    public LmdbReader newReader() {
        return new LmdbReader(this, calls.newGate());
    }

    Dbi<ByteBuffer> database(Table table) {
        return main.database(table);
    }

    public boolean isClosing() {
        return calls.isClosing();
    }

    /**
     * Refuses new readers, waits for those under way and closes. After the timeout it leaves the environment open, which costs nothing but
     * memory in a process that ends, and returns false: closing it under a reader would crash the JVM.
     */
    public boolean close(long timeoutMillis, List<LmdbReader> readers) {
        if (!calls.close(timeoutMillis)) {
            return false;
        }
        readers.forEach(LmdbReader::closeTransaction);
        runs.close();
        main.close();
        return true;
    }

    private synchronized long fact(Fact fact) {
        try (Txn<ByteBuffer> txn = main.env.txnRead()) {
            return fact.get(main, txn);
        }
    }
}
