package dev.quorate.server.storage.conversion;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.OldTree;
import dev.quorate.server.storage.lmdb.TablesCopy;
import dev.quorate.server.storage.runs.Merge;
import dev.quorate.server.storage.runs.MergeAdvisor;
import dev.quorate.server.storage.runs.MergePolicy;
import dev.quorate.server.storage.runs.Merger;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunInfo;
import dev.quorate.server.storage.runs.RunRange;
import dev.quorate.server.system.Daemons;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the records from the B-tree of earlier formats into runs while the node serves. The flusher makes the switch, ordinary merges convert the ranges,
 * and a thread of this class punches holes and replaces {@code data.mdb}. Its only durable state is the manifest. docs/internals/conversion.md explains it.
 */
public final class Conversion implements MergeAdvisor {
    private static final Logger LOG = LoggerFactory.getLogger(Conversion.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Without an old tree, the file is replaced when its free pages exceed this plus four times its tables. Flushes alone free at most twice the tables. */
    private static final long TOLERATED_FREE_BYTES = 32L << 20;

    private final LmdbTables tables;
    private final Merger merger;
    private final ConversionDisk disk;
    private final ConversionReport report;
    private final Thread thread;

    private volatile boolean allowed;
    private volatile boolean stopped;

    // Whether the thread has found room for one more range.
    private volatile boolean granted;
    private volatile boolean holes;

    // A write has found no room. Under a quota, the free space that the disk reports does not show that.
    private volatile boolean wasFull;

    // Of the flusher: the plan of a switch that waits for room.
    private List<RunInfo> postponed = List.of();
    private long plannedAtNanos;

    // Of the thread.
    private final PagePuncher puncher;
    private @Nullable List<RunInfo> unpunched;
    private boolean freePagesPunched;
    private long probeAtNanos = System.nanoTime();
    private long workingSinceNanos;

    public Conversion(LmdbTables tables, Merger merger, ConversionDisk disk, FatalErrors fatalErrors)
            throws IOException {
        this.tables = tables;
        this.merger = merger;
        this.disk = disk;
        this.report = new ConversionReport(tables);
        this.puncher = new PagePuncher(tables, this::pause);
        this.thread = Daemons.thread("quorate-convert", () -> run(fatalErrors));
        TablesCopy.deleteBeside(tables.file());
        if (tables.usesRuns() && !tables.isTreeEmpty()) {
            account(0);
        }
    }

    public ConversionReport report() {
        return report;
    }

    /** The node has a ring with the level of runs on its disk. From any thread. */
    public void allow() {
        allowed = true;
    }

    /**
     * Switches to runs if the level and the disk allow it, and returns whether they are in use. Only the flusher may call, between two flushes.
     *
     * @param loggedLevel a level that the commit log has synced, or 0
     */
    public boolean begin(int loggedLevel) throws IOException {
        if (tables.usesRuns()) {
            return true;
        }
        long level = Math.max(Math.max(tables.level(), loggedLevel), allowed ? Feature.RUNS.level() : 0);
        if (level < Feature.RUNS.level()) {
            return false;
        }
        if (!postponed.isEmpty() && System.nanoTime() - plannedAtNanos < RETRY_NANOS && missingToBegin(postponed) > 0) {
            return false;
        }
        List<RunInfo> ranges = ConversionPlan.of(tables, merger.policy());
        postponed = ranges;
        plannedAtNanos = System.nanoTime();
        if (ranges.isEmpty()) {
            // The spare file is made only after the switch. Until then, only the B-tree has space for a full disk.
            if (!disk.measure(false).fitsFirstRun(merger.policy().tableBytes())) {
                return false;
            }
            report.finished();
        } else {
            holes = disk.punchesHoles();
            long missing = missingToBegin(ranges);
            report.update(0, tables.sizes().oldTreeBytes(), missing);
            if (missing > 0) {
                return false;
            }
        }
        return commitSwitch(ranges, level);
    }

    private long missingToBegin(List<RunInfo> ranges) {
        return disk.measure(holes)
                .missingToBegin(
                        ranges, tables.sizes().reusableBytes(), merger.policy().tableBytes());
    }

    /** One transaction raises the format and lists the old tree (rules.md U2). */
    private boolean commitSwitch(List<RunInfo> ranges, long level) throws IOException {
        List<TableMutation> format =
                List.of(new TableMutation(Table.META, Storage.FORMAT_ENTRY, Bytes.owning(new byte[] {(byte) level})));
        try {
            tables.runs()
                    .commit(
                            List.of(),
                            ranges.stream().map(tables.oldTree()::open).toList(),
                            (removed, added) -> tables.commitRuns(removed, added, format, null));
        } catch (IOException | RuntimeException failure) {
            if (tables.lackOfRoom(failure) == null) {
                throw failure;
            }
            return false;
        }
        LockSupport.unpark(thread);
        return true;
    }

    @Override
    public @Nullable Merge propose(RunRange range, MergePolicy policy) {
        return !granted || OldTree.rangesAmong(range.runs()).isEmpty() ? null : policy.whole(range);
    }

    /** While a range waits for room, the runs above its part of the tree are merged among themselves. They would otherwise pile up and stop all flushes. */
    @Override
    public Merge amend(Merge merge) {
        int newer = merge.inputs().size() - 1;
        return !granted && converts(merge) && newer > MergePolicy.USUAL_RUNS
                ? new Merge(merge.range(), merge.inputs().subList(0, newer), false)
                : merge;
    }

    @Override
    public boolean allows(Merge merge, List<Merge> running) {
        return !converts(merge) || (granted && running.stream().noneMatch(Conversion::converts));
    }

    @Override
    public void merged(Merge merge) {
        if (converts(merge)) {
            granted = false;
            LockSupport.unpark(thread);
        }
    }

    @Override
    public boolean failed(Merge merge, Exception failure) {
        if (tables.runs().isLackOfRoom(failure)) {
            wasFull = true;
        }
        return false;
    }

    private static boolean converts(Merge merge) {
        return !OldTree.rangesAmong(merge.inputs()).isEmpty();
    }

    public void start() {
        thread.start();
    }

    /** Returns when the thread has ended. */
    public void stop() throws InterruptedException {
        stopped = true;
        LockSupport.unpark(thread);
        thread.join();
    }

    private void run(FatalErrors fatalErrors) {
        try {
            while (!stopped) {
                long waitNanos = step();
                if (!stopped) {
                    LockSupport.parkNanos(this, waitNanos);
                }
            }
        } catch (CancellationException cancelled) {
            LOG.debug("the conversion continues at the next start");
        } catch (IOException | RuntimeException | Error failure) {
            fatalErrors.stopProcess("conversion to sorted runs", failure);
        }
    }

    /** Does the next piece of the thread's work, and returns the nanoseconds after which to call it again. */
    long step() throws IOException {
        workingSinceNanos = System.nanoTime();
        if (!tables.usesRuns()) {
            return PERIOD_NANOS;
        }
        long copyBytes = ConversionRoom.fileBytes(tables.sizes().otherTablesBytes());
        if (tables.sizes().oldTreeBytes() == 0) {
            boolean bloated = tables.sizes().reusableBytes()
                    > TOLERATED_FREE_BYTES + 4 * tables.sizes().otherTablesBytes();
            return bloated && disk.measure(false).missingFor(copyBytes, copyBytes) == 0 ? replaceFile() : PERIOD_NANOS;
        }
        if (!holes && workingSinceNanos - probeAtNanos >= 0) {
            holes = disk.punchesHoles();
            probeAtNanos = workingSinceNanos + RETRY_NANOS;
        }
        List<RunInfo> remaining = remaining();
        long nextBytes = remaining.isEmpty() ? copyBytes : ConversionRoom.largestFileBytes(remaining);
        ConversionRoom room = disk.measure(holes);
        // Replacing the file frees all of it at once, so holes come before that only if it would touch the reserve.
        boolean wantsHoles = remaining.isEmpty()
                ? holes && room.freeBytes() < nextBytes + room.reserveBytes()
                : room.wantsHolesBefore(nextBytes);
        if ((wantsHoles || (holes && wasFull)) && punchSomething(remaining, nextBytes)) {
            account(0);
            return 0;
        }
        boolean underWay = merger.running().stream().anyMatch(Conversion::converts);
        long missing = room.missingFor(nextBytes, ConversionRoom.fileBytes(remaining) + copyBytes);
        account(underWay ? 0 : missing);
        if (remaining.isEmpty()) {
            return missing == 0 ? replaceFile() : PERIOD_NANOS;
        }
        granted = missing == 0;
        merger.wake();
        return PERIOD_NANOS;
    }

    private List<RunInfo> remaining() {
        return OldTree.rangesAmong(tables.runs().root().allRuns());
    }

    private void account(long missingBytes) throws IOException {
        double left = (double) remaining().stream().mapToLong(RunInfo::entries).sum() / tables.oldTreeEntries();
        long converted = (long) (tables.sizes().oldTreeBytes() * Math.max(0, 1 - left));
        tables.sizes().accountForConversion(tables.file(), converted);
        report.update(converted, tables.sizes().oldTreeBytes(), missingBytes);
    }

    /** Returns false if nothing is left to punch. */
    private boolean punchSomething(List<RunInfo> remaining, long nextBytes) throws IOException {
        if (unpunched == null) {
            unpunched = ConversionPlan.of(tables, merger.policy());
        }
        try {
            if (!freePagesPunched && tables.sizes().reusableBytes() > nextBytes) {
                puncher.punchFreePages();
                freePagesPunched = true;
                return true;
            }
            // Backwards, because the range that was converted last is still in the page cache.
            for (int at = unpunched.size() - 1; at >= 0; at--) {
                RangeId range = unpunched.get(at).range();
                if (remaining.stream().noneMatch(other -> overlap(range, other.range()))) {
                    puncher.punchRange(range);
                    unpunched.remove(at);
                    return true;
                }
            }
            return false;
        } catch (IOException refused) {
            LOG.warn("the conversion cannot return space yet, and tries again: {}", refused.getMessage());
            holes = false;
            probeAtNanos = System.nanoTime() + RETRY_NANOS;
            return true;
        }
    }

    private static boolean overlap(RangeId one, RangeId other) {
        return one.contains(other.first().high()) || other.contains(one.first().high());
    }

    private long replaceFile() throws IOException {
        if (!tables.tryToBeginCopy()) {
            return PERIOD_NANOS;
        }
        try {
            if (new TablesCopy(tables).replaceFile(this::pause)) {
                report.finished();
                // The copy has no free pages, and a full disk needs a few.
                tables.setAside(0);
                return PERIOD_NANOS;
            }
            LOG.info("{} changed faster than it was copied; the node tries again", tables.file());
        } catch (IOException | RuntimeException failure) {
            if (tables.lackOfRoom(failure) == null) {
                throw failure;
            }
            wasFull = true;
            LOG.warn(
                    "the disk has no room for a smaller copy of {}; the node tries again: {}",
                    tables.file(),
                    failure.getMessage());
        } finally {
            tables.endCopy();
        }
        return RETRY_NANOS;
    }

    /** Leaves time on the disk to the commit log, and the tables to the flusher. */
    private void pause() {
        if (stopped) {
            throw new CancellationException();
        }
        LockSupport.parkNanos(Math.min(System.nanoTime() - workingSinceNanos, LONGEST_PAUSE_NANOS));
        workingSinceNanos = System.nanoTime();
    }
}
