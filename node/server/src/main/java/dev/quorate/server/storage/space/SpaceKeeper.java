package dev.quorate.server.storage.space;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.server.log.CommitLog;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.storage.DiskSpace;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.StorageStats.CompactionProgress;
import dev.quorate.server.storage.StorageStats.FileUsage;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.TableSizes;
import dev.quorate.server.storage.runs.DamagedBlockException;
import dev.quorate.server.storage.runs.Merge;
import dev.quorate.server.storage.runs.MergeAdvisor;
import dev.quorate.server.storage.runs.MergePolicy;
import dev.quorate.server.storage.runs.Merger;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunRange;
import dev.quorate.server.storage.runs.RunReader;
import dev.quorate.server.storage.runs.RunStore;
import dev.quorate.server.storage.runs.ValueGarbage;
import dev.quorate.server.system.Daemons;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the space of old records to the file system, and keeps the room that this needs. Its thread estimates the live data, begins
 * {@link Compactions}, sets the threshold of merges, and sizes the {@link SpareFile}. docs/internals/space.md has the rules.
 */
public final class SpaceKeeper implements MergeAdvisor {
    /** The most entries that a flush writes in one of its small transactions. Each may change a page of its own. */
    public static final int TRANSACTION_ENTRIES = 8192;

    private static final Logger LOG = LoggerFactory.getLogger(SpaceKeeper.class);

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long BUSY_PERIOD_NANOS = SECOND_NANOS / 4;
    private static final long MERGE_RETRY_NANOS = 2 * SECOND_NANOS;
    private static final long SPARE_RETRY_NANOS = 3 * SECOND_NANOS;
    private static final long LIMITS_PERIOD_NANOS = 30 * SECOND_NANOS;

    /** For the first run of a node, which a start on a full disk may have to write. A small disk gives only this part of itself. */
    private static final long MIN_SPARE_BYTES = 1 << 20;

    private static final int MIN_SPARE_PART = 64;

    /** A node is idle if it has logged fewer batches than this in that time. */
    private static final int IDLE_BATCHES = 100;

    private static final long IDLE_NANOS = 10 * SECOND_NANOS;

    private static final int BUSY_STALE_PART = 2;
    private static final int IDLE_STALE_PART = 16;

    /** Estimates are a second apart for each such amount of data, up to the longest time. */
    private static final long ESTIMATED_BYTES_A_SECOND = 64 << 20;

    private static final int LONGEST_ESTIMATE_SECONDS = 60;

    /** A compaction merges only runs, so it waits until the writes before it are flushed. Any thread may call. */
    public interface Flushes {
        /** The checkpoint whose records all readers can see. */
        long flushedLsn();

        /** Flushes the memory tables of all loops, unless a flush is under way. */
        void flushSoon();
    }

    private final StorageConfig config;
    private final DiskSpace disk;
    private final LmdbTables tables;
    private final CommitLog log;
    private final Flushes flushes;
    private final RunStore runs;
    private final Headroom room;
    private final Merger merger;
    private final Compactions compactions;
    private final FatalErrors fatalErrors;
    private final Thread thread = Daemons.thread("quorate-space", this::run);
    private volatile long liveRunBytes = Long.MAX_VALUE;
    private volatile List<String> warnings = List.of();
    private volatile boolean spareWaitsForMerges;
    private volatile boolean closed;

    // Guarded by the merger.
    private final Map<RangeId, Long> retryAtNanos = new HashMap<>();

    // Of its thread.
    private final RunReader reader;
    private RunRange estimated = RunRange.EMPTY;
    private double garbage;
    private int stalePart = BUSY_STALE_PART;
    private boolean wasIdle;
    private long windowLsn;
    private long windowNanos = System.nanoTime();
    private long nextEstimateNanos = windowNanos;
    private long nextLimitsNanos = windowNanos;
    private long nextSpareNanos = windowNanos;

    public SpaceKeeper(
            StorageConfig config,
            DiskSpace disk,
            LmdbTables tables,
            CommitLog log,
            Headroom room,
            Merger merger,
            Flushes flushes,
            FatalErrors fatalErrors) {
        this.config = config;
        this.disk = disk;
        this.tables = tables;
        this.log = log;
        this.flushes = flushes;
        this.runs = tables.runs();
        this.room = room;
        this.merger = merger;
        this.reader = runs.newReader();
        this.compactions = new Compactions(runs::root, System.nanoTime());
        this.fatalErrors = fatalErrors;
    }

    /** Call before the first write. */
    public void start() {
        if (runs.root().runCount() == 0) {
            // The disk may fill before the thread has looked at it.
            keepSpare(System.nanoTime(), false);
        }
        merger.advise(this);
        thread.start();
    }

    public void close() throws InterruptedException {
        closed = true;
        LockSupport.unpark(thread);
        thread.join();
    }

    /** From any thread: compacts all that was committed before. */
    public void compact() {
        compactions.request(log.appendedLsn());
        LockSupport.unpark(thread);
    }

    /** From any thread. */
    public void removed(KeyRange hashes, long bytes) {
        KeyHash first = RunReader.firstOf(hashes);
        KeyHash last = RunReader.lastOf(hashes);
        if (bytes > 0 && first != null && last != null) {
            compactions.removed(first, last, bytes, log.appendedLsn(), System.nanoTime());
        }
    }

    /** Returns when the merges under way have ended. A flush that fills the disk again and again would make each of them fail. */
    public void awaitRunningMerges() throws InterruptedException {
        List<Merge> before = merger.running();
        while (!Collections.disjoint(before, merger.running())) {
            TimeUnit.NANOSECONDS.sleep(BUSY_PERIOD_NANOS);
        }
    }

    public @Nullable CompactionProgress compaction() {
        CompactionProgress progress = compactions.progress();
        String obstacle = obstacle();
        return progress == null || obstacle.isEmpty()
                ? progress
                : new CompactionProgress(progress.doneBytes(), progress.totalBytes(), obstacle);
    }

    /** What holds a compaction up from outside; empty if nothing does. */
    private String obstacle() {
        boolean flushWaits = room.isUsedUp() && compactions.awaitedLsn(System.nanoTime()) > flushes.flushedLsn();
        return flushWaits ? Objects.requireNonNullElse(room.shortage(), "") : "";
    }

    public List<String> warnings() {
        return warnings;
    }

    /** From any thread, cheap. */
    public FileUsage usage() {
        RunRange root = runs.root();
        long logBytes = log.segments() * config.segmentBytes();
        long spareBytes = room.spare().bytes();
        return new FileUsage(
                tables.sizes().liveMainBytes()
                        + Math.min(liveRunBytes, runFileBytes(root))
                        + runs.valueGarbage().liveFileBytes(),
                tables.sizes().extentBytes() + root.fileBytes() + logBytes + spareBytes + room.snapshotBytes(),
                logBytes,
                spareBytes + tables.sizes().setAsideBytes(),
                root.runCount());
    }

    public void publish(Metrics metrics) {
        metrics.gauge("storage_live_bytes", "Estimate of the live data", () -> usage().liveBytes());
        metrics.gauge("storage_disk_in_use_bytes", "All files of the node", () -> usage().inUseBytes());
        metrics.gauge("storage_spare_bytes", "Room held for deletes on a full disk", () -> usage().spareBytes());
        metrics.gauge("storage_order_bytes", "Index of the sort keys of all partitions", tables.sizes()::orderBytes);
        metrics.gauge(
                "storage_index_bytes",
                "Page cache that filters and block indexes need",
                () -> MachineLimits.indexBytes(runs.root()));
        metrics.gauge(
                "storage_warnings",
                "Limits of memory, maps and open files that are too low for the data",
                () -> warnings.size());
        metrics.gauge("storage_compaction_left_bytes", "Data that a compaction has yet to merge", () -> {
            CompactionProgress progress = compactions.progress();
            return progress == null ? 0 : progress.totalBytes() - progress.doneBytes();
        });
    }

    @Override
    public @Nullable Merge propose(RunRange range, MergePolicy policy) {
        return range.id().equals(compactions.current()) ? policy.whole(range) : null;
    }

    /** A merge is tried even if its inputs exceed the free space: most of them may be garbage. */
    @Override
    public boolean allows(Merge merge, List<Merge> running) {
        retryAtNanos.values().removeIf(nanos -> System.nanoTime() - nanos >= 0);
        if (spareWaitsForMerges || retryAtNanos.containsKey(merge.range().id())) {
            return false;
        }
        long bytes = merge.inputBytes()
                + running.stream().mapToLong(Merge::inputBytes).sum();
        return running.isEmpty() || (!room.isUsedUp() && bytes < room.roomForMerges());
    }

    @Override
    public void merged(Merge merge) {
        compactions.merged(merge);
    }

    @Override
    public boolean failed(Merge merge, Exception failure) {
        if (!runs.isLackOfRoom(failure)) {
            return false;
        }
        if (!room.releaseSpare(failure)) {
            long mib = (CompactionPass.fileBytes(merge.inputs()) >> 20) + 1;
            // Each attempt fills the disk, so large ones are rare: one more pause for each 64 MiB.
            retryAtNanos.put(merge.range().id(), System.nanoTime() + MERGE_RETRY_NANOS * Math.min(1 + mib / 64, 15));
            runs.valueGarbage().skip(merge);
            compactions.skip(
                    merge.range(),
                    "a merge needs up to %d MiB in %s. Next: free or add disk space there"
                            .formatted(mib, disk.directory()));
        }
        return true;
    }

    private void run() {
        try {
            while (!closed) {
                boolean busy = look(System.nanoTime());
                if (!closed) {
                    LockSupport.parkNanos(this, busy ? BUSY_PERIOD_NANOS : SECOND_NANOS);
                }
            }
        } catch (RuntimeException | Error failure) {
            fatalErrors.stopProcess("upkeep of the disk space", failure);
        }
    }

    /** Returns whether to look again soon. */
    private boolean look(long nanos) {
        boolean idle = isIdle(nanos);
        boolean rangesDone = compactions.isAtEnd();
        ValueGarbage values = runs.valueGarbage();
        if (rangesDone && compactions.turnToValues()) {
            values.compact();
        }
        values.estimate(room.shortage() != null);
        boolean passEnds = rangesDone && compactions.valuesLeft(values.uncompactedBytes());
        // Before the end shows in the status, so that the figures beside it are those of the result.
        if (passEnds || nanos - nextEstimateNanos >= 0) {
            estimate(nanos);
        }
        keepSpare(nanos, passEnds || idle || room.shortage() != null);
        if (passEnds) {
            compactions.end(nanos);
        }
        if (compactions.awaitedLsn(nanos) > flushes.flushedLsn()) {
            flushes.flushSoon();
        }
        boolean isShort = room.shortage() != null;
        compactions.beginIfDue(
                new Compactions.StoreCondition(nanos, flushes.flushedLsn(), isShort, idle, garbageOfRuns()));
        setStalePart(idle || isShort ? IDLE_STALE_PART : stalePart(usage().liveBytes(), room.limitBytes()));
        merger.wake();
        checkLimits(nanos);
        return !idle || isShort || compactions.progress() != null;
    }

    private boolean isIdle(long nanos) {
        long lsn = log.appendedLsn();
        boolean active = lsn - windowLsn >= IDLE_BATCHES;
        if (active || nanos - windowNanos >= IDLE_NANOS) {
            wasIdle = !active;
            windowLsn = lsn;
            windowNanos = nanos;
        }
        return wasIdle;
    }

    /** Garbage may take half of the room that the live data leaves, so that it causes no shortage by itself. */
    static int stalePart(long liveBytes, long limitBytes) {
        double part = Math.ceil(2.0 * liveBytes / Math.max(1, limitBytes - liveBytes));
        return (int) Math.max(BUSY_STALE_PART, Math.min(IDLE_STALE_PART, part));
    }

    private void setStalePart(int part) {
        if (part != stalePart) {
            stalePart = part;
            MergePolicy policy = merger.policy();
            merger.setPolicy(new MergePolicy(policy.tableBytes(), policy.mostRangeBytes(), part, policy.seed()));
        }
    }

    private void estimate(long nanos) {
        RunRange root = reader.enter();
        try {
            if (root != estimated) {
                estimated = root;
                nextEstimateNanos = nanos
                        + SECOND_NANOS
                                * Math.min(1 + root.bytes() / ESTIMATED_BYTES_A_SECOND, LONGEST_ESTIMATE_SECONDS);
                garbage = 1 - LiveShare.of(root, reader);
            }
        } catch (DamagedBlockException | LmdbException damage) {
            LOG.debug("the estimate of the live data met damage, which reads and merges handle", damage);
        } finally {
            reader.exit();
        }
        liveRunBytes = Math.round((1 - garbage) * runFileBytes(root));
    }

    private static long runFileBytes(RunRange root) {
        return root.fileBytes() - root.values().fileBytes();
    }

    /** Of all files. That of the value files is not counted, since it returns without a pass. */
    private double garbageOfRuns() {
        RunRange root = runs.root();
        return garbage * runFileBytes(root) / Math.max(1, root.fileBytes());
    }

    /**
     * The pages that {@code data.mdb} lacks to delete entries of the table order. LMDB copies each page that it changes, and uses the former one again two
     * transactions later.
     */
    static long spareForOrder(TableSizes sizes) {
        long copied = Math.min(sizes.orderBytes(), 2L * TRANSACTION_ENTRIES * sizes.pageBytes());
        return Math.max(0, copied - sizes.reusableBytes());
    }

    /** Room to flush two memory tables, and then for the largest merge. A node with few runs has little to free, and keeps little. */
    static long spareBytes(RunRange root, long tableBytes, long orderBytes, long diskBytes) {
        long ofFlushes = Math.min(2 * tableBytes, root.fileBytes() / 2);
        long ofValues = root.values().runs().stream()
                .mapToLong(file -> file.info().fileBytes())
                .max()
                .orElse(0);
        return Math.min(
                ofFlushes + orderBytes + Math.max(ofValues, CompactionPass.largestMergeBytes(root, ofFlushes)),
                diskBytes / 4);
    }

    /** @param mayShrink false under load, where the largest range changes with each merge */
    private void keepSpare(long nanos, boolean mayShrink) {
        SpareFile spare = room.spare();
        spare.measure();
        long wanted = Math.max(
                Math.min(MIN_SPARE_BYTES, disk.totalBytes() / MIN_SPARE_PART),
                spareBytes(
                        runs.root(), merger.policy().tableBytes(), spareForOrder(tables.sizes()), disk.totalBytes()));
        if (room.lacksSpare()) {
            restoreSpare(wanted, nanos);
            return;
        }
        nextSpareNanos = nanos + SPARE_RETRY_NANOS;
        if (spare.bytes() < wanted || (mayShrink && spare.bytes() > wanted)) {
            room.resizeSpare(wanted);
        }
    }

    /** Between two merges: under a quota, even a failed attempt takes all room for a moment. */
    private void restoreSpare(long wanted, long nanos) {
        room.spareNeeds(wanted);
        boolean merges = compactions.current() != null || merger.awaitingBytes() > 0;
        boolean fits = disk.measure() + room.spare().bytes() >= (merges ? 2 : 1) * wanted;
        spareWaitsForMerges = fits && nanos - nextSpareNanos >= 0;
        if (spareWaitsForMerges && merger.running().isEmpty()) {
            room.resizeSpare(wanted);
            nextSpareNanos = System.nanoTime() + SPARE_RETRY_NANOS;
            spareWaitsForMerges = false;
        }
    }

    private void checkLimits(long nanos) {
        RunRange root = runs.root();
        if (nanos - nextLimitsNanos >= 0 && (root.runCount() > 0 || !warnings.isEmpty())) {
            nextLimitsNanos = nanos + LIMITS_PERIOD_NANOS;
            List<String> now = MachineLimits.measure()
                    .warnings(
                            MachineLimits.indexBytes(root),
                            root.runCount() + root.values().runCount());
            if (now.size() > warnings.size()) {
                now.forEach(warning -> LOG.warn("{}", warning));
            }
            warnings = List.copyOf(now);
        }
    }
}
