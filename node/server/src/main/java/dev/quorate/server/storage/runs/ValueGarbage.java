package dev.quorate.server.storage.runs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the dead share of each value file from a sample of its records, and so knows which merge of value files is due. A count in the manifest
 * would learn of a dead record only when a merge meets its reference, which may be days later. One thread calls {@link #estimate}, and any thread the rest.
 */
public final class ValueGarbage {
    private static final int SAMPLE = 64;
    private static final int THOROUGH_SAMPLE = 4096;
    private static final int FILES_PER_CALL = 4;
    private static final int FILES_PER_FLUSH = 8;
    private static final long LONGEST_CALL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A compaction, or a shortage of space, rewrites a file for this part of it. */
    private static final int WORTHWHILE_PART = 64;

    private static final double HURRIED_SHARE = 0.4;

    /** It was made after so many flushes, and after the compaction that reaches up to that file id had begun. */
    private record DeadEstimate(double share, long flushes, long compactionId) {
        static final DeadEstimate NONE = new DeadEstimate(0, -1, 0);
    }

    private final RunStore store;
    // By the ids of files.
    private final Map<Long, DeadEstimate> estimates = new ConcurrentHashMap<>();
    private final Set<Long> damaged = ConcurrentHashMap.newKeySet();
    private final Set<Long> toRewrite = ConcurrentHashMap.newKeySet();
    private volatile long compactionId;
    private volatile boolean isShort;

    // Of the estimating thread.
    private final RunReader reader;
    private long seenFlushes;

    ValueGarbage(RunStore store) {
        this.store = store;
        this.reader = store.newReader();
    }

    /** Has each file that exists or is being written examined closely, and rewritten if that returns space. Call on the estimating thread. */
    public void compact() {
        compactionId = store.nextId();
    }

    private boolean awaitsExamination(Run file) {
        return file.info().id() < compactionId && estimateOf(file).compactionId() != compactionId;
    }

    void foundDamage(Run file) {
        if (damaged.add(file.info().id())) {
            store.counts().damagedRuns.increment();
        }
    }

    /** The size of the files that {@link #compact} has yet to deal with. */
    public long uncompactedBytes() {
        return RunRange.sum(
                files(),
                file -> awaitsExamination(file)
                                || toRewrite.contains(file.info().id())
                        ? file.info().fileBytes()
                        : 0);
    }

    /** The compaction goes on without the inputs of that merge. */
    public void skip(Merge merge) {
        merge.inputs().forEach(file -> toRewrite.remove(file.info().id()));
    }

    public long liveFileBytes() {
        return RunRange.sum(
                files(),
                file -> Math.round((1 - estimateOf(file).share()) * file.info().fileBytes()));
    }

    /** Renews the oldest estimates: the more was flushed since the last call, the more. Call it about every second, or more often. */
    public void estimate(boolean spaceIsShort) {
        estimate(spaceIsShort, LONGEST_CALL_NANOS);
    }

    void estimate(boolean spaceIsShort, long mostNanos) {
        isShort = spaceIsShort;
        long startNanos = System.nanoTime();
        long flushes = store.counts().flushes.sum();
        long allowed = spaceIsShort ? Long.MAX_VALUE : FILES_PER_CALL + FILES_PER_FLUSH * (flushes - seenFlushes);
        seenFlushes = flushes;
        List<Run> files = new ArrayList<>(files());
        Set<Long> ids = files.stream().map(file -> file.info().id()).collect(Collectors.toSet());
        Stream.of(estimates.keySet(), damaged, toRewrite).forEach(known -> known.retainAll(ids));
        files.sort(Comparator.comparingLong(file -> estimateOf(file).flushes()));
        for (Run file : files) {
            long before = estimateOf(file).flushes();
            boolean thorough = awaitsExamination(file);
            if (thorough || before < 0 || (before < flushes && allowed-- > 0)) {
                examine(file, thorough, flushes);
                if (System.nanoTime() - startNanos > mostNanos) {
                    return;
                }
            }
        }
    }

    private void examine(Run file, boolean thorough, long flushes) {
        long id = file.info().id();
        double share = deadShare((RunFile) file, thorough ? THOROUGH_SAMPLE : SAMPLE);
        if (thorough && share * WORTHWHILE_PART >= 1) {
            toRewrite.add(id);
        }
        estimates.put(id, new DeadEstimate(share, flushes, compactionId));
    }

    /**
     * Takes blocks by their number and not by hash, because a move fills a file with few slots, and removes whole slots. Each block is a read of its own,
     * so merges do not wait for the whole sample.
     */
    private double deadShare(RunFile file, int sample) {
        long blocks = reader.read(root -> root.values().runs().contains(file) ? file.blockCount() : 0);
        long parts = Math.min(blocks, sample * blocks / file.info().entries() + 1);
        long bytes = 0;
        long deadBytes = 0;
        for (long part = 0; part < parts; part++) {
            long number = ThreadLocalRandom.current().nextLong(part * blocks / parts, (part + 1) * blocks / parts);
            try {
                if (!reader.enter().values().runs().contains(file)) {
                    break;
                }
                Block block = file.blockAt(reader, number);
                for (int entry = 0; entry < block.count(); entry++) {
                    bytes += block.length(entry);
                    deadBytes += reader.mayNeed(file, block.high(entry), block.low(entry)) ? 0 : block.length(entry);
                }
            } catch (DamagedBlockException damage) {
                foundDamage(file);
            } finally {
                reader.exit();
            }
        }
        return (double) deadBytes / Math.max(1, bytes);
    }

    public @Nullable Merge due(MergePolicy merges) {
        RunRange values = store.root().values();
        ValuePolicy policy = policy(values, merges);
        Merge merge = policy.around(damaged);
        merge = merge == null ? policy.around(toRewrite) : merge;
        return merge == null ? policy.due(isShort ? WORTHWHILE_PART : merges.stalePart()) : merge;
    }

    /** Whether merges of value files fall behind the flushes. */
    boolean pilesUp(MergePolicy merges) {
        RunRange values = store.root().values();
        return values.runCount() > ValuePolicy.HURRIED_FILES
                || policy(values, merges).deadShare() > HURRIED_SHARE;
    }

    private ValuePolicy policy(RunRange values, MergePolicy merges) {
        return new ValuePolicy(
                values,
                values.runs().stream()
                        .mapToDouble(file -> estimateOf(file).share())
                        .toArray(),
                merges.tableBytes());
    }

    private DeadEstimate estimateOf(Run file) {
        return estimates.getOrDefault(file.info().id(), DeadEstimate.NONE);
    }

    private List<Run> files() {
        return store.root().values().runs();
    }
}
