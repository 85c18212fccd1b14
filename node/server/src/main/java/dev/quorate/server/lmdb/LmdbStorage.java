package dev.quorate.server.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.StorageFailedException;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.Mutation;
import dev.quorate.server.log.CommitLog;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.log.DiskLogFiles;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.log.LogFiles;
import dev.quorate.server.system.NativeLibraries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Meta;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The real storage of a node. A write goes to the active memory table and to the commit log, whose sync acknowledges it; full or old memory
 * tables are frozen and flushed to LMDB behind the log's back. A read looks in the memory tables, newest first, and then in LMDB.
 *
 * <p>In its directory: {@code LOCK}, {@code log/} (see {@link CommitLog}), {@code lmdb/}. LMDB together with the log after LMDB's checkpoint is
 * complete at every moment; after an orderly {@link #close} LMDB alone is.
 *
 * <p>What is refused when:
 *
 * <ul>
 *   <li>queue of the log or, while two tables are frozen, the active table above 50 %: background writes; above 75 %: clients; full: all
 *       (OVERLOADED)
 *   <li>free disk and reusable pages below the reserve, or LMDB's map above 90 % ({@link Headroom}): values from clients and background writes
 *       (STORAGE_FULL); deletions and merges go on, in the log's preallocated segments
 *   <li>the disk has nothing left, and LMDB goes on in what was set aside: replicated values as well (STORAGE_FULL); deletions go on
 *   <li>the log cannot be written, or has no segment left and no room for another, or the flush is stuck on a full disk and memory is used up:
 *       all (STORAGE_FULL)
 * </ul>
 */
public final class LmdbStorage implements Storage {
    private static final Logger LOG = LoggerFactory.getLogger(LmdbStorage.class);

    private static final int BACKGROUND_PERCENT = 50;
    private static final int CLIENT_PERCENT = 75;
    private static final long LEAST_MAP_BYTES = 1L << 30;
    private static final long MOST_MAP_BYTES = 1L << 40;

    /** With more than this many segments to replay, the start waits until they are flushed, or crashes in a loop would fill the disk. */
    private static final int MOST_SEGMENTS_AT_START = 8;

    /** Replay flushes after this many full tables. Only a node that crashed again and again leaves more. */
    private static final int REPLAYED_TABLES = 4;

    /** While room is short, deletions reach LMDB after this time, which is when they give pages back. */
    private static final long SHORT_FLUSH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final StorageConfig config;
    private final EventLoop loop;
    private final FatalErrors fatalErrors;
    private final DirectoryLock lock;
    private final DiskSpace disk;
    private final Headroom room;
    private final LmdbTables tables;
    private final CommitLog log;
    private final Flusher flusher;
    private final DiskWatcher diskWatcher;
    private final Reads reads;
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicBoolean failed = new AtomicBoolean();

    // Of the loop.
    private final MemoryTables memory;
    private long checkpointLsn;
    // Set once closed or failed: why nothing is served any more.
    private @Nullable StorageFailedException ended;

    private LmdbStorage(
            StorageConfig config,
            EventLoop loop,
            Metrics metrics,
            FatalErrors fatalErrors,
            DirectoryLock lock,
            DiskLogFiles logFiles)
            throws IOException {
        this.config = config;
        this.loop = loop;
        this.fatalErrors = fatalErrors;
        this.lock = lock;
        this.disk = new DiskSpace(config.directory(), config.diskReserveBytes(), config.diskReservePercent());
        Path lmdbDirectory = DataDirectory.create(config.directory().resolve("lmdb"));
        this.memory = new MemoryTables(config.memoryTableBytes());
        this.diskWatcher = new DiskWatcher(logFiles, disk, this::fatal);
        // The first segment of a new log takes the disk a while: meanwhile LMDB is loaded and opened.
        boolean isNew = logFiles.names().isEmpty() && !Files.exists(lmdbDirectory.resolve(LmdbFile.NAME));
        CompletableFuture<CommitLog.Recovery> newLog = isNew ? createLog(logFiles) : null;
        try {
            this.tables = LmdbTables.open(lmdbDirectory, mapBytes(), config.reads());
        } catch (IOException | RuntimeException failure) {
            if (newLog != null) {
                // Its writes must end before the directory is released.
                newLog.handle((created, alsoFailed) -> true).join();
            }
            throw failure;
        }
        try {
            this.flusher = new Flusher(tables, disk, new FlushEvents());
            this.room = flusher.room();
            this.checkpointLsn = tables.checkpoint();
            CommitLog.Recovery recovery = newLog == null
                    ? recover(logFiles, checkpointLsn, tables.run() != 0, tables.closedCleanly())
                    : result(newLog);
            if (recovery.lacksSegment()) {
                // What LMDB takes over, the log can write over.
                flushReplayed();
                recovery.checkpointed(checkpointLsn);
            }
            long run = nextRun(Math.max(tables.run() >>> 32, recovery.highestRun() >>> 32));
            flusher.startRun(run);
            this.log = recovery.start(run, loop, metrics, this::fatal);
            this.reads = new Reads(config, loop, tables, this::fatal);
            LOG.info(
                    "opened storage {}: checkpoint {}, replayed to LSN {} from {} segments, {} bytes in LMDB",
                    config.directory(),
                    checkpointLsn,
                    recovery.lastLsn(),
                    recovery.neededSegments(),
                    tables.usedBytes());
            if (recovery.neededSegments() > MOST_SEGMENTS_AT_START) {
                flushReplayed();
            }
            log.checkpointed(checkpointLsn);
            flusher.setFirstSpaceAside();
            room.look();
            flusher.start();
            diskWatcher.start(tables, reads, log, room, () -> loop.execute(this::flushEarly));
        } catch (IOException | RuntimeException failure) {
            tables.close(0, List.of());
            throw failure;
        }
        metrics.gauge("storage_memory_table_bytes", "Data in memory tables", memory::bytes);
        metrics.gauge("storage_frozen_tables", "Memory tables waiting for their flush", memory::frozen);
        metrics.gauge("storage_data_file_bytes", "Data in LMDB", tables::usedBytes);
        metrics.gauge(
                "storage_refuses_puts",
                "1 while puts are refused for lack of disk space",
                () -> room.shortage() == null ? 0 : 1);
        metrics.gauge("storage_reusable_bytes", "Free space within LMDB's file", tables::reusableBytes);
        metrics.gauge("storage_free_disk_bytes", "Free space on the disk", disk::freeBytes);
        metrics.gauge("storage_disk_bytes", "Size of the disk", disk::totalBytes);
        metrics.gauge("storage_limit_bytes", "Data at which puts are refused", room::limitBytes);
        metrics.gauge("storage_untaken_read_bytes", "Bytes read but not processed", reads::untakenBytes);
        metrics.gauge("storage_checkpoint_lsn", "Log position stored in LMDB", () -> checkpointLsn);
        metrics.gauge("storage_synced_lsn", "Log position synced to disk", log::syncedLsn);
        loop.execute(this::tick);
    }

    private CommitLog.Recovery recover(LogFiles files, long checkpoint, boolean ranBefore, boolean closedCleanly)
            throws IOException {
        return CommitLog.recover(
                files, config.logLimits(), checkpoint, ranBefore, closedCleanly, diskWatcher::soon, this::replay);
    }

    private CompletableFuture<CommitLog.Recovery> createLog(LogFiles files) {
        CompletableFuture<CommitLog.Recovery> created = new CompletableFuture<>();
        Runnable create = () -> {
            try {
                created.complete(recover(files, 0, false, false));
            } catch (IOException | RuntimeException | Error failure) {
                created.completeExceptionally(failure);
            }
        };
        new Thread(create, "quorate-new-log").start();
        return created;
    }

    private static CommitLog.Recovery result(CompletableFuture<CommitLog.Recovery> newLog) throws IOException {
        try {
            return newLog.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw new IllegalStateException(failed.getCause());
        }
    }

    /** Loads and binds the native library, which {@link #open} needs: slow, once in a process, and good on any thread. */
    public static void loadLibrary() {
        if (NativeLibraries.prepare()) {
            Meta.version();
        }
    }

    /** As {@link #loadLibrary()}, from the data directory if the program's will not do. Netty finds its library there too, if it loads later. */
    public static void loadLibrary(Path data) throws IOException {
        DataDirectory.requireAccess(DataDirectory.create(data));
        NativeLibraries.prepare(data);
    }

    /**
     * Opens or creates the storage and recovers all writes that an earlier process acknowledged. Call it before the loop serves anything, not on the
     * loop. Throws {@code CorruptStorageException} if synced bytes cannot be read, and {@link DirectoryInUseException} if another storage uses the
     * directory.
     */
    public static LmdbStorage open(StorageConfig config, EventLoop loop, Metrics metrics, FatalErrors fatalErrors)
            throws IOException {
        DataDirectory.create(config.directory());
        DirectoryLock lock = DirectoryLock.acquire(config.directory());
        try {
            NativeLibraries.prepare(config.directory());
            DataDirectory.turnOffCopyOnWrite(config.directory());
            Path logDirectory = DataDirectory.create(config.directory().resolve("log"));
            DiskLogFiles files = new DiskLogFiles(logDirectory);
            LmdbStorage storage = new LmdbStorage(config, loop, metrics, fatalErrors, lock, files);
            DiskLogFiles.syncDirectory(config.directory());
            return storage;
        } catch (LmdbException failure) {
            lock.close();
            throw new CorruptStorageException(
                    "LMDB in " + config.directory() + " cannot be used: " + failure.getMessage(), failure);
        } catch (IOException | RuntimeException failure) {
            lock.close();
            throw failure;
        }
    }

    @Override
    public CompletionStage<@Nullable Bytes> get(Table table, Bytes key) {
        if (ended != null) {
            return CompletableFuture.failedFuture(ended);
        }
        if (table.combining()) {
            KeyRange only = new KeyRange(key, KeyRange.ALL.after(key).from());
            return scan(table, only, new ScanBudget(1, 1))
                    .<@Nullable Bytes>thenApply(page -> page.entries().isEmpty()
                            ? null
                            : page.entries().get(0).value());
        }
        @Nullable Mutation change = memory.get(table, key);
        if (change != null) {
            return CompletableFuture.completedFuture(change.value());
        }
        if (reads.onLoop()) {
            return reads.getNow(table, key);
        }
        // What is not in memory now, LMDB has: tables are dropped after their commit, and the reader begins later.
        return reads.getFromPool(table, key).thenApply(value -> {
            @Nullable Mutation newer = memory.get(table, key);
            return newer == null ? value : newer.value();
        });
    }

    @Override
    public CompletionStage<Page> scan(Table table, KeyRange range, ScanBudget budget) {
        if (ended != null) {
            return CompletableFuture.failedFuture(ended);
        }
        Bytes end = range.endExclusive();
        if (end != null && range.from().compareTo(end) >= 0) {
            return CompletableFuture.completedFuture(new Page(List.of(), null));
        }
        if (reads.onLoop()) {
            return reads.scanNow(table, range, budget)
                    .thenApply(found -> ScanMerge.page(memory.newestFirst(), table, range, budget, found));
        }
        // Pinned before LMDB is read: a table flushed and dropped meanwhile may be newer than what the reader saw.
        List<MemoryTable> pinned = memory.newestFirst();
        pinned.forEach(MemoryTable::pin);
        CompletionStage<Page> page = reads.scanFromPool(table, range, budget).thenApply(found -> {
            List<MemoryTable> newestFirst = memory.newestFirst();
            long oldest = newestFirst.get(newestFirst.size() - 1).generation();
            for (MemoryTable each : pinned) {
                if (each.generation() < oldest) {
                    newestFirst.add(each);
                }
            }
            return ScanMerge.page(newestFirst, table, range, budget, found);
        });
        return page.whenComplete((merged, failure) -> pinned.forEach(memory::unpin));
    }

    @Override
    public CompletionStage<Durable> commit(WriteBatch batch) {
        if (ended != null) {
            return CompletableFuture.failedFuture(ended);
        }
        log.checkSize(batch);
        CompletionStage<Durable> durable = log.append(batch);
        memory.apply(log.appendedLsn(), batch);
        freezeIfFull();
        return durable;
    }

    @Override
    public CompletionStage<Durable> barrier() {
        return ended != null ? CompletableFuture.failedFuture(ended) : log.barrier();
    }

    @Override
    public @Nullable Pressure refusal(WriteKind kind) {
        if (ended != null) {
            return Pressure.OVERLOADED;
        }
        if (room.isLogBlocked()) {
            return Pressure.STORAGE_FULL;
        }
        if (!log.hasSpace()) {
            return Pressure.OVERLOADED;
        }
        boolean hasRoom = switch (kind) {
            case CLIENT_PUT, BACKGROUND -> room.shortage() == null && !room.isUsedUp();
            case REPLICA_PUT -> !room.isUsedUp();
            case CLIENT_DELETE, REPLICA_MERGE, BACKGROUND_DELETE -> true;
        };
        if (!hasRoom) {
            return Pressure.STORAGE_FULL;
        }
        int limit = switch (kind) {
            case BACKGROUND, BACKGROUND_DELETE -> BACKGROUND_PERCENT;
            case CLIENT_PUT, CLIENT_DELETE -> CLIENT_PERCENT;
            case REPLICA_PUT, REPLICA_MERGE -> 100;
        };
        if (log.queuePercent() >= limit) {
            return Pressure.OVERLOADED;
        }
        if (memory.percent() >= limit) {
            return room.isUsedUp() ? Pressure.STORAGE_FULL : Pressure.OVERLOADED;
        }
        return null;
    }

    @Override
    public long largestBatchBytes() {
        return config.largestBatchBytes();
    }

    @Override
    public int load() {
        return Math.min(100, Math.max(log.queuePercent(), memory.percent()));
    }

    @Override
    public Space space() {
        return new Space(tables.usedBytes(), room.limitBytes());
    }

    /** On the loop. */
    public StorageStats stats() {
        return new StorageStats(
                log.appendedLsn(),
                log.syncedLsn(),
                checkpointLsn,
                memory.bytes(),
                tables.usedBytes(),
                disk.freeBytes(),
                room.shortage() != null,
                room.isUsedUp(),
                Objects.requireNonNullElse(room.shortage(), ""));
    }

    /**
     * Flushes everything, so that LMDB alone is complete, and releases the directory. Not on the loop, which must still run: pending commits
     * complete, later ones fail. If the flush does not end in time, the log keeps what LMDB lacks.
     */
    public void close() throws IOException, InterruptedException {
        if (!stopped.compareAndSet(false, true)) {
            return;
        }
        long deadlineNanos = System.nanoTime() + config.closeTimeout().toNanos();
        CompletableFuture<Void> flushed =
                CompletableFuture.supplyAsync(this::closeOnLoop, loop).thenCompose(stage -> stage);
        try {
            flushed.get(config.closeTimeout().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException incomplete) {
            LOG.warn(
                    "{} is closed before all writes are in LMDB; the next start replays them from the log",
                    config.directory(),
                    incomplete);
        }
        long remainingMillis = Math.max(100, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
        diskWatcher.close();
        flusher.halt();
        boolean logClosed = log.close(remainingMillis);
        boolean readersGone = tables.close(remainingMillis, reads.close());
        if (logClosed && readersGone) {
            lock.close();
        } else {
            // The lock stays until the process ends: what still runs may still write.
            LOG.error(
                    "{} could not be closed in time (log closed: {}, reads ended: {})",
                    config.directory(),
                    logClosed,
                    readersGone);
        }
    }

    private CompletionStage<Void> closeOnLoop() {
        ended = closing();
        long lastLsn = log.appendedLsn();
        return log.barrier().thenCompose(durable -> {
            if (!memory.active().isEmpty()) {
                flusher.flush(memory.freeze());
            }
            return flusher.closeCleanly(lastLsn);
        });
    }

    /** Ends as a crash would, for tests: nothing is flushed, nothing queued is written. Not on the loop. */
    void halt() throws IOException, InterruptedException {
        stopped.set(true);
        CompletableFuture.runAsync(() -> ended = closing(), loop).join();
        log.halt();
        diskWatcher.close();
        flusher.halt();
        tables.close(config.closeTimeout().toMillis(), reads.close());
        lock.close();
    }

    private void tick() {
        if (ended != null) {
            return;
        }
        if (memory.canFreeze()
                && memory.activeNanos() >= config.memoryTableAge().toNanos()) {
            freeze();
        }
        loop.after(config.memoryTableAge().dividedBy(4), this::tick);
    }

    private void freezeIfFull() {
        if (memory.canFreeze() && memory.activeIsFull()) {
            freeze();
        }
    }

    private void freeze() {
        MemoryTable full = memory.freeze();
        // Only what the log has synced may reach LMDB; a failed barrier means that the process ends.
        log.barrier().thenRun(() -> flusher.flush(full));
    }

    /** Off the loop, before it serves. */
    private void replay(long lsn, WriteBatch batch) throws IOException {
        memory.apply(lsn, batch);
        if (memory.active().bytes() >= REPLAYED_TABLES * memory.tableBytes()) {
            flushReplayed();
        }
    }

    /** Off the loop, before it serves. What was replayed is on the disk, so it may go to LMDB. */
    private void flushReplayed() throws IOException {
        if (memory.active().isEmpty()) {
            return;
        }
        MemoryTable replayed = memory.freeze();
        flusher.flushBeforeStart(replayed);
        checkpointLsn = replayed.lastLsn();
        memory.flushed(replayed);
    }

    private final class FlushEvents implements Flusher.Events {
        @Override
        public void flushed(MemoryTable table) {
            Check.state(table.lastLsn() <= log.syncedLsn(), "LMDB holds LSN %d before the log", table.lastLsn());
            log.checkpointed(table.lastLsn());
            diskWatcher.segmentFreed();
            loop.execute(() -> {
                checkpointLsn = table.lastLsn();
                memory.flushed(table);
                if (ended == null) {
                    freezeIfFull();
                }
            });
        }

        @Override
        public void failed(Throwable cause) {
            fatal("flush to LMDB", cause);
        }
    }

    /** What is in LMDB takes no segment of the log, and deletions give room there. */
    private void flushEarly() {
        boolean due = !log.hasSpace() || memory.activeNanos() >= SHORT_FLUSH_NANOS;
        if (ended == null && due && memory.frozen() == 0 && !memory.active().isEmpty()) {
            freeze();
        }
    }

    private void fatal(String what, Throwable cause) {
        if (!failed.compareAndSet(false, true)) {
            return;
        }
        LOG.error("the storage in {} has to stop: {} failed", config.directory(), what, cause);
        StorageFailedException failure = new StorageFailedException(what + " failed: " + cause.getMessage(), cause);
        try {
            loop.execute(() -> ended = failure);
        } finally {
            fatalErrors.stopProcess(what, cause);
        }
    }

    private static StorageFailedException closing() {
        return new StorageFailedException("the storage is closed", new IllegalStateException("closed"));
    }

    private long mapBytes() throws IOException {
        if (config.mapBytes() != 0) {
            return config.mapBytes();
        }
        // Address space costs nothing, but a map beyond the disk would only move the error from LMDB to the disk.
        return Math.min(MOST_MAP_BYTES, Math.max(LEAST_MAP_BYTES, disk.totalBytes()));
    }

    private static long nextRun(long highestStart) {
        return (highestStart + 1) << 32 | new SecureRandom().nextInt() & 0xffffffffL;
    }
}
