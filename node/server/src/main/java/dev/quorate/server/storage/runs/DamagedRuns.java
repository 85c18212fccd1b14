package dev.quorate.server.storage.runs;

import dev.quorate.core.storage.HashSpans;
import dev.quorate.core.storage.StorageDamage;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.system.Daemons;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the runs in which a read has met damage (rules.md R7). It first finds their sound blocks. If none is missing, it rewrites the run at once.
 * Otherwise it reports the gaps, keeps merges away from the run, and waits until core permits their erasure. Any thread may call; the work runs on one of
 * its own.
 */
public final class DamagedRuns implements MergeAdvisor {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedRuns.class);

    /** Beyond this, core gets neighbouring gaps as one span. */
    private static final int MOST_SPANS = 256;

    /** So many runs above a damaged one are merged among themselves, so that their range goes on taking more. */
    private static final int PILED_RUNS = 4;

    private final RunStore store;
    private final Merger merger;
    private final FatalErrors fatalErrors;
    // Holds at most one task for each run, and one erasure.
    private final ThreadPoolExecutor worker = Daemons.pool("quorate-damage", 1, 1, new LinkedBlockingQueue<>());
    private final Set<RunFile> suspected = ConcurrentHashMap.newKeySet();
    // Changed and read by the worker; other threads only read.
    private final Set<RunFile> damaged = ConcurrentHashMap.newKeySet();
    private final RunReader reader;

    private volatile HashSpans found = HashSpans.NONE;
    private volatile Runnable listener = () -> {};

    /** Call before the merger starts. */
    public DamagedRuns(RunStore store, Merger merger, FatalErrors fatalErrors) {
        this.store = store;
        this.merger = merger;
        this.fatalErrors = fatalErrors;
        this.reader = store.newReader();
        store.onDamage(this::suspect);
        merger.advise(this);
    }

    /** The port for core, which calls back on that loop. */
    public StorageDamage on(Executor loop) {
        return new StorageDamage() {
            @Override
            public void watch(Runnable next) {
                listener = () -> loop.execute(next);
            }

            @Override
            public HashSpans found() {
                return found;
            }

            @Override
            public CompletionStage<Void> erase(HashSpans permitted) {
                CompletableFuture<Void> done = new CompletableFuture<>();
                submit(() -> {
                    rewriteWithin(permitted);
                    loop.execute(() -> done.complete(null));
                });
                return done;
            }
        };
    }

    private void suspect(RunFile run) {
        if (suspected.add(run)) {
            submit(() -> examine(run));
        }
    }

    private void examine(RunFile run) throws IOException, InterruptedException {
        try {
            if (!reader.enter().allRuns().contains(run)) {
                return;
            }
            run.findSoundBlocks(this::stopIfClosed);
            damaged.add(run);
        } finally {
            reader.exit();
            suspected.remove(run);
        }
        store.counts().damagedRuns.increment();
        HashSpans gaps = gapsOf(run);
        if (gaps.isEmpty()) {
            LOG.warn(
                    "{} is damaged, but still shows which records it holds. The node rewrites the file, and repairs or reports each record that it cannot"
                            + " read. Next: check the disk",
                    run.file());
            rewrite(run);
            // Without room, it is read as it is, until a merge takes it.
            damaged.remove(run);
        } else {
            LOG.error(
                    "{} is damaged: the records in {} spans of hashes between {} and {} cannot be read. The node goes on, and fetches them from the other"
                            + " replicas. Next: check the disk, and run 'kvctl repair status', which says whether keys had no other replica",
                    run.file(),
                    gaps.ranges().size(),
                    gaps.ranges().get(0).first(),
                    gaps.ranges().get(gaps.ranges().size() - 1).last());
        }
        publish();
        listener.run();
    }

    /** The oldest run goes first, because the erasure in a newer one reads it. */
    private void rewriteWithin(HashSpans permitted) throws IOException, InterruptedException {
        List<RunFile> oldestFirst = new ArrayList<>(damaged);
        oldestFirst.sort(
                Comparator.comparingInt(store.root().allRuns()::indexOf).reversed());
        for (RunFile run : oldestFirst) {
            if (gapsOf(run).minus(permitted).isEmpty() && rewrite(run)) {
                damaged.remove(run);
            }
        }
        publish();
        merger.wake();
    }

    /** Returns false if the run is still listed. Nothing has changed then. */
    private boolean rewrite(RunFile run) throws IOException, InterruptedException {
        // A merge may have begun before the damage was known. The call to wake waits for one that is just beginning.
        merger.wake();
        if (merger.running().stream().anyMatch(merge -> merge.inputs().contains(run))) {
            merger.exclusively(() -> {});
        }
        RunRange range = store.root().find(run.info().range());
        if (range == null || !range.runs().contains(run)) {
            return true;
        }
        Merge alone = new Merge(range, List.of(run), false);
        Pace pace = this::stopIfClosed;
        try {
            store.replace(
                    alone.inputs(),
                    store.write(
                            new ErasingCursor(run, reader, pace),
                            alone.outputDepth(),
                            alone.outputLsn(),
                            alone::hasNothingOlder,
                            pace));
            // The merger may be choosing from a tree that lists the run. It must count as damaged until that ends
            // (rules.md R6).
            merger.wake();
            LOG.info("replaced the damaged file {} by its readable records", run.file());
            return true;
        } catch (DamagedBlockException further) {
            return false;
        } catch (IOException | RuntimeException failure) {
            if (!store.isLackOfRoom(failure)) {
                throw failure;
            }
            LOG.warn(
                    "the disk has no room to replace the damaged file {}. Nothing was changed. Next: free {} bytes",
                    run.file(),
                    run.info().fileBytes());
            merger.lackedRoom(alone, failure);
            return false;
        }
    }

    private static HashSpans gapsOf(RunFile run) {
        return run.gaps().within(run.info().range().hashes());
    }

    private void publish() {
        found = damaged.stream()
                .map(DamagedRuns::gapsOf)
                .reduce(HashSpans.NONE, HashSpans::plus)
                .widenedTo(MOST_SPANS);
    }

    @Override
    public @Nullable Merge amend(Merge merge) {
        List<Run> newer = merge.inputs().stream()
                .takeWhile(run -> !suspected.contains(run) && !damaged.contains(run))
                .toList();
        if (newer.size() == merge.inputs().size()) {
            return merge;
        }
        return newer.size() < PILED_RUNS ? null : new Merge(merge.range(), newer, false);
    }

    @Override
    public boolean failed(Merge merge, Exception failure) {
        return failure instanceof DamagedBlockException;
    }

    private interface RepairTask {
        void run() throws IOException, InterruptedException;
    }

    private synchronized void submit(RepairTask task) {
        if (!worker.isShutdown()) {
            worker.execute(() -> {
                try {
                    task.run();
                } catch (CancellationException closed) {
                    LOG.debug("the repair of a run was cancelled");
                } catch (IOException | InterruptedException | RuntimeException | Error failure) {
                    fatalErrors.stopProcess("repair of a damaged run", failure);
                }
            });
        }
    }

    private void stopIfClosed() {
        if (worker.isShutdown()) {
            throw new CancellationException();
        }
    }

    /** Cancels the work under way, and returns when it has ended. The next start meets the damage again. */
    public void close() throws InterruptedException {
        synchronized (this) {
            worker.shutdown();
        }
        worker.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }
}
