package dev.quorate.server.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.lmdb.runs.Run;
import dev.quorate.server.lmdb.runs.RunDisk;
import dev.quorate.server.lmdb.runs.RunFile;
import dev.quorate.server.lmdb.runs.RunFolder;
import dev.quorate.server.lmdb.runs.RunHost;
import dev.quorate.server.lmdb.runs.RunInfo;
import dev.quorate.server.lmdb.runs.RunKind;
import dev.quorate.server.lmdb.runs.RunStore;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.log.DiskLogFiles;
import dev.quorate.server.system.DamageAdvice;
import dev.quorate.server.system.NativeLibraries;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/**
 * The tables on disk: one LMDB environment with a database per {@link Table}, and one named {@code storage} for facts of the storage itself
 * (format, checkpoint, run, whether it was closed in good order), and for values that only take space: {@link #setAside}.
 *
 * <p>Every commit is fully synchronous. The flusher and the merges write, one at a time. From the level of runs on, the records are in
 * {@link #runs}, and this environment has their {@link Manifest}. Reads go
 * through {@link LmdbReader}s; closing waits for those that are under way, since LMDB unmaps its file under them otherwise.
 */
final class LmdbTables {
    private static final int FIRST_FORMAT = 1;

    /** Added to the format while META may have entries of several loops, so that releases with one loop refuse the data. */
    private static final int SEVERAL_LOOPS = 1000;

    /** The file grows in steps of this many bytes, without using disk for them. */
    private static final long GROWTH_BYTES = 64L << 20;

    private static final Bytes FORMAT_KEY = Bytes.utf8("format");
    private static final Bytes CHECKPOINT_KEY = Bytes.utf8("checkpoint");
    private static final Bytes RUN_KEY = Bytes.utf8("run");
    private static final Bytes CLOSED_CLEANLY_KEY = Bytes.utf8("closed-cleanly");

    /** The last keys of their table, and the only ones whose values have pages of their own. */
    private static final String SET_ASIDE_KEYS = "set-aside-%06d";

    /** Left free whenever space is set aside: to use it takes a transaction, which copies a few pages itself. */
    private static final int LOOSE_PAGES = 32;

    /** Pages 0 and 1. */
    private static final int META_PAGES = 2;

    private static final int PAGE_HEADER_BYTES = 16;

    static {
        NativeLibraries.prepare();
    }

    private final Path file;
    private final long mapBytes;
    private final boolean readAhead;
    private final OldTree oldTree;
    private final int pageBytes;
    private final NativeCalls calls = new NativeCalls();
    private final NativeCalls.Gate writes = calls.newGate();

    @SuppressWarnings("UnusedVariable") // Native code refers to it.
    private LmdbDamage.@Nullable AssertionHandler assertionHandler;

    private volatile boolean severalLoops;
    // Up to the last page that was ever used, and of that what the trees hold.
    private volatile long extentBytes;
    private volatile long treeBytes;
    private volatile long setAsideBytes;

    private volatile long oldTreeBytes;
    private volatile long convertedBytes;
    private volatile long holeBytes;

    // Written under this. Without the lock, only a read that RunStore.awaitReaders waits for may use it.
    private volatile MainEnvironment main;

    private final RunStore runs;
    private final LackOfRoom roomErrors;

    // Guarded by this.
    private Env<ByteBuffer> env;
    private Dbi<ByteBuffer> facts;
    private Consumer<TableMutation> observer = change -> {};
    private @Nullable Consumer<CorruptStorageException> onAssertion;
    private final Manifest manifest;
    private final ByteBuffer key = ByteBuffer.allocateDirect(WriteBatch.MAX_KEY_LENGTH);
    private ByteBuffer value = ByteBuffer.allocateDirect(1 << 16);

    private LmdbTables(Path directory, long mapBytes, boolean readAhead, RunDisk disk) throws IOException {
        this.file = directory.resolve(LmdbFile.NAME);
        this.mapBytes = mapBytes;
        this.roomErrors = new LackOfRoom(directory);
        this.manifest = new Manifest(file);
        this.runs = new RunStore(new RunFolder(directory, disk), new HostOfRuns());
        this.readAhead = readAhead;
        this.main = new MainEnvironment(directory, mapBytes, readAhead);
        this.env = main.env;
        this.facts = main.facts;
        this.oldTree = new OldTree(main, runs, file);
        try {
            this.pageBytes = env.stat().pageSize;
            measure();
        } catch (RuntimeException failure) {
            env.close();
            throw failure;
        }
    }

    /**
     * The directory exists and is locked.
     *
     * @param reads decides, with the size of the file, whether the system reads ahead
     */
    static LmdbTables open(Path directory, long mapBytes, StorageConfig.ReadMode reads) throws IOException {
        return open(directory, mapBytes, reads, RunDisk.REAL);
    }

    static LmdbTables open(Path directory, long mapBytes, StorageConfig.ReadMode reads, RunDisk disk)
            throws IOException {
        Path file = directory.resolve(LmdbFile.NAME);
        LmdbFile.check(file);
        boolean readAhead = Reads.readAhead(reads, Files.exists(file) ? Files.size(file) : 0);
        LmdbTables tables;
        try {
            tables = new LmdbTables(directory, mapBytes, readAhead, disk);
        } catch (LmdbException failure) {
            String message = "LMDB cannot open " + file + ": ";
            @Nullable Exception full = DiskSpace.lackOfRoom(directory, failure);
            if (full != null) {
                throw new IOException(message + full.getMessage() + ". Next: free space, or enlarge storage.map", full);
            }
            throw LmdbDamage.cannotOpen(file, failure);
        }
        DiskLogFiles.syncDirectory(directory);
        long format = tables.fact(FORMAT_KEY, FIRST_FORMAT);
        tables.severalLoops = format > SEVERAL_LOOPS;
        format -= tables.severalLoops ? SEVERAL_LOOPS : 0;
        if (format < FIRST_FORMAT || format > Feature.LATEST_LEVEL) {
            tables.env.close();
            throw new CorruptStorageException(
                    directory + " has storage format " + format + ", and this release reads formats up to "
                            + Feature.LATEST_LEVEL + ". Next: install the release that wrote it");
        }
        try {
            tables.openRuns();
        } catch (IOException | RuntimeException failure) {
            tables.close(0, List.of());
            throw failure;
        }
        return tables;
    }

    private void openRuns() throws IOException {
        try (Txn<ByteBuffer> txn = env.txnRead()) {
            runs.open(manifest.read(txn, facts), manifest.exists(txn, facts));
        }
        // A new environment beside runs has replaced a lost one, which an operator may still put back.
        if (run() != 0) {
            runs.deleteUnlisted();
        }
    }

    private Run openRun(RunInfo info) throws IOException {
        if (info.kind() == RunKind.TREE) {
            return oldTree.open(info);
        }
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
    @Nullable
    Exception lackOfRoom(Exception failure) {
        return roomErrors.behind(failure);
    }

    LackOfRoom roomErrors() {
        return roomErrors;
    }

    RunStore runs() {
        return runs;
    }

    /** From any thread: whether {@link Table#DATA} is in the runs. */
    boolean usesRuns() {
        return runs.isInUse();
    }

    /** The stored format, which is the level of the ring. */
    long level() {
        return fact(FORMAT_KEY, FIRST_FORMAT) % SEVERAL_LOOPS;
    }

    boolean isTreeEmpty() {
        return oldTreeBytes == 0;
    }

    OldTree oldTree() {
        return oldTree;
    }

    /** The pages of the B-tree of records, converted or not. From any thread. */
    long oldTreeBytes() {
        return oldTreeBytes;
    }

    synchronized long oldTreeEntries() {
        try (Txn<ByteBuffer> txn = env.txnRead()) {
            return database(Table.DATA).stat(txn).entries;
        }
    }

    synchronized TreePages.TreeRoot oldTreeRoot() throws IOException {
        try (TreePages pages = openPages()) {
            return pages.records();
        }
    }

    TreePages openPages() throws IOException {
        return new TreePages(file, pageBytes);
    }

    long otherTablesBytes() {
        return Math.max(0, treeBytes - oldTreeBytes);
    }

    /** That much of the old tree no longer counts as data. */
    void accountForConversion(long bytes) throws IOException {
        convertedBytes = bytes;
        holeBytes = Math.max(0, extentBytes - FileHoles.allocatedBytes(file));
    }

    /** What the conversion has punched out of the file. From any thread. */
    long holeBytes() {
        return holeBytes;
    }

    Path file() {
        return file;
    }

    int pageBytes() {
        return pageBytes;
    }

    MainEnvironment environment() {
        return main;
    }

    MainEnvironment newEnvironment(Path directory) throws IOException {
        return new MainEnvironment(directory, mapBytes, readAhead && PageCache.holds(usedBytes()));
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
        env = copy.env;
        facts = copy.facts;
        measure();
        convertedBytes = 0;
        holeBytes = 0;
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
    synchronized void onFailedAssertion(Consumer<CorruptStorageException> stop) {
        onAssertion = stop;
        assertionHandler = LmdbDamage.onAssertion(env, file, stop);
    }

    /** The LSN up to which these tables hold every batch; 0 when new. */
    long checkpoint() {
        return fact(CHECKPOINT_KEY, 0);
    }

    /** Of the last start; 0 when new. */
    long run() {
        return fact(RUN_KEY, 0);
    }

    /** Whether the checkpoint covers all that was ever appended to the log. */
    boolean closedCleanly() {
        return fact(CLOSED_CLEANLY_KEY, 0) != 0;
    }

    /** From now on the log may hold more than these tables. */
    synchronized void startRun(long run) throws IOException {
        boolean isNew = run() == 0;
        growFile(0, 0);
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            if (isNew) {
                putFact(txn, FORMAT_KEY, FIRST_FORMAT);
            }
            putFact(txn, RUN_KEY, run);
            putFact(txn, CLOSED_CLEANLY_KEY, 0);
            commitAndMeasure(txn);
        }
        if (isNew) {
            // At least what the next start needs: the disk may be full before there is time to set more aside.
            setAside(0);
        }
    }

    /** From any thread: whether META, here or in the log, may have entries of several loops. */
    boolean hasSeveralLoops() {
        return severalLoops;
    }

    /** Call before the log gets such an entry. */
    synchronized void markSeveralLoops() throws IOException {
        writes.enter();
        try {
            growFile(0, 0);
            try (Txn<ByteBuffer> txn = env.txnWrite()) {
                putFact(txn, FORMAT_KEY, level(txn) + SEVERAL_LOOPS);
                commitAndMeasure(txn);
            }
            severalLoops = true;
        } finally {
            writes.exit();
        }
    }

    private long level(Txn<ByteBuffer> txn) {
        return fact(txn, FORMAT_KEY, FIRST_FORMAT) % SEVERAL_LOOPS;
    }

    private boolean hasEntriesOfLoops(Txn<ByteBuffer> txn) {
        try (Cursor<ByteBuffer> cursor = database(Table.META).openCursor(txn)) {
            return cursor.get(direct(ShardEntries.OF_LOOPS.from()), GetOp.MDB_SET_RANGE)
                    && ShardEntries.OF_LOOPS.contains(Bytes.copyOf(cursor.key()));
        }
    }

    /** One transaction. {@code checkpoint} is stored with it unless null. */
    void commit(List<TableMutation> changes, @Nullable Long checkpoint) throws IOException {
        commit(changes, checkpoint, false, txn -> {});
    }

    /** As {@link #commit}, with a change of the manifest. Only for {@link RunStore#commit}. */
    void commitRuns(List<RunInfo> removed, List<RunInfo> added, List<TableMutation> changes, @Nullable Long checkpoint)
            throws IOException {
        commit(changes, checkpoint, false, txn -> manifest.change(txn, facts, removed, added));
    }

    /** The last transaction: the log holds nothing that these tables do not. */
    void commitClosedCleanly(List<TableMutation> changes, long checkpoint) throws IOException {
        commit(changes, checkpoint, true, txn -> {});
    }

    private synchronized void commit(
            List<TableMutation> changes,
            @Nullable Long checkpoint,
            boolean closedCleanly,
            Consumer<Txn<ByteBuffer>> more)
            throws IOException {
        writes.enter();
        try {
            growFile(changes);
            try (Txn<ByteBuffer> txn = env.txnWrite()) {
                for (TableMutation change : changes) {
                    write(txn, change);
                }
                more.accept(txn);
                if (checkpoint != null) {
                    putFact(txn, CHECKPOINT_KEY, checkpoint);
                    putFact(txn, CLOSED_CLEANLY_KEY, closedCleanly ? 1 : 0);
                }
                if (closedCleanly && severalLoops && !hasEntriesOfLoops(txn)) {
                    putFact(txn, FORMAT_KEY, level(txn));
                }
                commitAndMeasure(txn);
            }
        } finally {
            writes.exit();
        }
    }

    private void write(Txn<ByteBuffer> txn, TableMutation change) {
        observer.accept(change);
        Dbi<ByteBuffer> database = database(change.table());
        keyBuffer(change.key());
        Bytes bytes = change.value();
        if (bytes != null && change.table().combining()) {
            ByteBuffer present = database.get(txn, key);
            bytes = LeafDelta.combine(present == null ? null : Bytes.copyOf(present), bytes);
        }
        if (bytes == null) {
            database.delete(txn, key);
            return;
        }
        database.put(txn, key, valueBuffer(bytes));
        if (change.table() == Table.META && change.key().equals(Storage.FORMAT_ENTRY)) {
            putFact(txn, FORMAT_KEY, Math.max(level(txn), bytes.at(0)) + (severalLoops ? SEVERAL_LOOPS : 0));
        }
    }

    private ByteBuffer keyBuffer(Bytes bytes) {
        bytes.putInto(key.clear());
        return key.flip();
    }

    private ByteBuffer valueBuffer(Bytes bytes) {
        if (value.capacity() < bytes.length()) {
            value = ByteBuffer.allocateDirect(Integer.highestOneBit(bytes.length()) * 2);
        }
        bytes.putInto(value.clear());
        return value.flip();
    }

    /**
     * Extends the file, sparsely, beyond what the next transaction can use. LMDB does not write pages that a transaction allocated and freed
     * again, so the last page in use may lie beyond the end of the file; then a sound file would look truncated.
     */
    private void growFile(List<TableMutation> changes) throws IOException {
        long scattered = 0;
        long bytes = 0;
        for (TableMutation change : changes) {
            // Leaves are small and few: all of them fill fewer pages than are added in any case.
            scattered += change.table().combining() ? 0 : 1;
            bytes += MemoryTable.payloadBytes(change);
        }
        growFile(scattered, bytes);
    }

    private void growFile(long scattered, long bytes) throws IOException {
        long pages = 4 * scattered + 2 * (bytes / pageBytes) + 2048;
        long needed = Math.min(extentBytes + pages * pageBytes, mapBytes);
        if (attributes().size() < needed) {
            long grown = Math.min((needed / GROWTH_BYTES + 1) * GROWTH_BYTES, mapBytes);
            try (RandomAccessFile extended = new RandomAccessFile(file.toFile(), "rw")) {
                extended.setLength(grown);
            } catch (IOException full) {
                throw new CannotGrowException("cannot extend " + file + " to " + grown + " bytes: " + full, full);
            }
        }
    }

    /** From any thread. Of the file that LMDB has open; if that is not in its place any more, what goes on being written would be gone with the process. */
    BasicFileAttributes attributes() throws IOException {
        try {
            return attributesOfOpenFile();
        } catch (CorruptStorageException perhapsInstalling) {
            synchronized (this) {
                return attributesOfOpenFile();
            }
        }
    }

    private BasicFileAttributes attributesOfOpenFile() throws IOException {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            if (Objects.equals(attributes.fileKey(), main.fileKey)) {
                return attributes;
            }
        } catch (NoSuchFileException gone) {
            // The same as another file in its place.
        }
        throw new CorruptStorageException(file
                + " was moved, deleted or replaced while the node ran. Next: if it was moved, put it back and start the"
                + " node. Otherwise " + DamageAdvice.START_EMPTY);
    }

    /** Even an empty stretch of the file was too much for the file system. */
    static final class CannotGrowException extends IOException {
        private static final long serialVersionUID = 1L;

        CannotGrowException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private void commitAndMeasure(Txn<ByteBuffer> txn) {
        long used = treeBytes(txn);
        long setAside = setAsideBytes(txn);
        long records = pages(database(Table.DATA).stat(txn)) * pageBytes;
        txn.commit();
        oldTreeBytes = records;
        treeBytes = used;
        setAsideBytes = setAside;
        measureExtent();
    }

    private void measure() {
        measureExtent();
        try (Txn<ByteBuffer> txn = env.txnRead()) {
            treeBytes = treeBytes(txn);
            setAsideBytes = setAsideBytes(txn);
            oldTreeBytes = pages(database(Table.DATA).stat(txn)) * pageBytes;
        }
    }

    private void measureExtent() {
        extentBytes = (env.info().lastPageNumber + 1) * pageBytes;
    }

    /** Not the list of free pages, which takes a five-hundredth of what it lists. */
    private long treeBytes(Txn<ByteBuffer> txn) {
        long pages = META_PAGES + pages(env.stat()) + pages(facts.stat(txn));
        for (Table table : Table.values()) {
            pages += pages(database(table).stat(txn));
        }
        return pages * pageBytes;
    }

    private static long pages(Stat tree) {
        return tree.branchPages + tree.leafPages + tree.overflowPages;
    }

    private long setAsideBytes(Txn<ByteBuffer> txn) {
        return facts.stat(txn).overflowPages * pageBytes;
    }

    /**
     * Fills that much more of the file with values that mean nothing. LMDB copies pages in order to change them, deletions included, and there may
     * come a time when the disk has none left: then these are used. Also leaves a few pages free, which the smallest transactions need. Fails like
     * every transaction when there is no room.
     */
    synchronized void setAside(long bytes) throws IOException {
        writes.enter();
        try {
            long loose = LOOSE_PAGES * pageBytes;
            growFile(0, bytes + loose);
            // Each takes one page: where deletions have made the room, pages in a row are rare.
            ByteBuffer page = ByteBuffer.allocateDirect(pageBytes - PAGE_HEADER_BYTES);
            try (Txn<ByteBuffer> txn = env.txnWrite()) {
                for (long added = 0; added < bytes + loose; added += pageBytes) {
                    facts.put(txn, setAsideKey(setAsideBytes(txn) / pageBytes), page);
                }
                commitAndMeasure(txn);
            }
            removeSetAside(loose);
            ageFreedPages();
        } finally {
            writes.exit();
        }
    }

    /** Lets the next transaction use that much of what was set aside, or all if it is less. */
    synchronized void giveBack(long bytes) throws IOException {
        writes.enter();
        try {
            growFile(0, 0);
            ageFreedPages();
            removeSetAside(bytes);
            ageFreedPages();
        } finally {
            writes.exit();
        }
    }

    private void removeSetAside(long bytes) {
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            long least = Math.max(0, setAsideBytes(txn) - bytes);
            try (Cursor<ByteBuffer> cursor = facts.openCursor(txn)) {
                while (setAsideBytes(txn) > least && cursor.last()) {
                    cursor.delete();
                }
            }
            commitAndMeasure(txn);
        }
    }

    /** LMDB uses pages again two transactions after the one that freed them, and one that changes nothing does not count. */
    private void ageFreedPages() {
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            putFact(txn, RUN_KEY, fact(txn, RUN_KEY, 0));
            commitAndMeasure(txn);
        }
    }

    private ByteBuffer setAsideKey(long number) {
        return keyBuffer(Bytes.utf8(SET_ASIDE_KEYS.formatted(number)));
    }

    /** From any thread. */
    long setAsideBytes() {
        return setAsideBytes;
    }

    /** Bytes of the file that hold data, and the files of the runs, from any thread. */
    long usedBytes() {
        return liveMainBytes() + runs.root().fileBytes();
    }

    /** Bytes of the file that were used and are free: they take data without any free disk. From any thread. */
    long reusableBytes() {
        return Math.max(0, extentBytes - treeBytes);
    }

    /** Bytes of the file that hold data, from any thread. */
    long liveMainBytes() {
        return Math.max(0, treeBytes - convertedBytes - setAsideBytes);
    }

    /** What the file takes on the disk, from any thread. */
    long mainFileBytes() {
        return Math.max(0, extentBytes - holeBytes());
    }

    long mapBytes() {
        return mapBytes;
    }

    /** Packs the {@link TreeStretch} that begins there. Changes nothing where that would free less than a third of its pages. */
    synchronized Packed pack(Bytes from) throws IOException {
        if (usesRuns()) {
            // rules.md U2
            return new Packed(false, null);
        }
        writes.enter();
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            TreeStretch stretch = TreeStretch.read(txn, database(Table.DATA), direct(from), pageBytes);
            boolean worthIt = stretch.pack(txn, database(Table.DATA), pageBytes);
            if (worthIt) {
                growFile(stretch.entries().size(), stretch.bytes());
                commitAndMeasure(txn);
            }
            return new Packed(worthIt, stretch.end());
        } finally {
            writes.exit();
        }
    }

    /** Whether that freed pages, and where the stretch ended; null at the end of the table. */
    record Packed(boolean freed, @Nullable Bytes end) {}

    /** As that transaction sees it. */
    static long checkpoint(MainEnvironment of, Txn<ByteBuffer> txn) {
        return fact(of.facts, txn, CHECKPOINT_KEY, 0);
    }

    LmdbReader newReader() {
        return new LmdbReader(this, calls.newGate());
    }

    Dbi<ByteBuffer> database(Table table) {
        return main.database(table);
    }

    boolean isClosing() {
        return calls.isClosing();
    }

    /**
     * Refuses new readers, waits for those under way and closes. After the timeout it leaves the environment open, which costs nothing but
     * memory in a process that ends, and returns false: closing it under a reader would crash the JVM.
     */
    boolean close(long timeoutMillis, List<LmdbReader> readers) {
        if (!calls.close(timeoutMillis)) {
            return false;
        }
        readers.forEach(LmdbReader::closeTransaction);
        runs.close();
        main.close();
        return true;
    }

    private synchronized long fact(Bytes name, long absent) {
        try (Txn<ByteBuffer> txn = env.txnRead()) {
            return fact(txn, name, absent);
        }
    }

    private long fact(Txn<ByteBuffer> txn, Bytes name, long absent) {
        return fact(facts, txn, name, absent);
    }

    private static long fact(Dbi<ByteBuffer> facts, Txn<ByteBuffer> txn, Bytes name, long absent) {
        ByteBuffer found = facts.get(txn, direct(name));
        return found == null ? absent : found.order(ByteOrder.BIG_ENDIAN).getLong();
    }

    private void putFact(Txn<ByteBuffer> txn, Bytes name, long fact) {
        ByteBuffer bytes = ByteBuffer.allocateDirect(Long.BYTES).putLong(fact).flip();
        facts.put(txn, direct(name), bytes);
    }

    private static ByteBuffer direct(Bytes bytes) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes.length());
        bytes.putInto(buffer);
        return buffer.flip();
    }
}
