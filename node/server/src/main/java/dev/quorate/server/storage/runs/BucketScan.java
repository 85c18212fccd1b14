package dev.quorate.server.storage.runs;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Storage.Entry;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.Page;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.server.storage.runs.BucketIndex.BucketLists;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One page of the records of some buckets. It goes from span to span, takes candidates from the {@link BucketIndex} of each run there, and gets each. The
 * get finds the newest entry, so a record that was replaced or deleted in a newer run does not appear.
 */
public final class BucketScan {
    /** If this part of the entries has no lists, reading all runs in order is cheaper than the gets. */
    private static final int UNLISTED_PART = 4;

    private static final int MOST_STEPS = 128;
    /** Each get may wait for the disk, and a page has to reach its coordinator before the timeout. */
    private static final long PAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final RunReader reader;
    private final Set<Integer> bucketIds;
    private final ScanBudget budget;
    private final long beganNanos = System.nanoTime();
    private final List<Entry> entries = new ArrayList<>();
    private int gets;
    private long bytes;

    // Of the present step: all hashes up to its end that may have a record of the buckets.
    private final NavigableSet<KeyHash> candidates = new TreeSet<>();
    private KeyHash stepEnd = KeyHash.HIGHEST;

    private BucketScan(RunReader reader, Set<Integer> bucketIds, ScanBudget budget) {
        this.reader = reader;
        this.bucketIds = bucketIds;
        this.budget = budget;
    }

    /** Null if the index does not help at the start of the range. The caller then scans all records, which also deals with damaged blocks. */
    public static @Nullable Page page(RunReader reader, Set<Integer> bucketIds, KeyRange range, ScanBudget budget) {
        KeyHash first = RunReader.firstOf(range);
        KeyHash last = RunReader.lastOf(range);
        if (first == null || last == null || first.compareTo(last) > 0) {
            return null;
        }
        RunRange root = reader.enter();
        try {
            return new BucketScan(reader, bucketIds, budget).read(root, first, last);
        } catch (DamagedBlockException damaged) {
            return null;
        } finally {
            reader.exit();
        }
    }

    private @Nullable Page read(RunRange root, KeyHash first, KeyHash last) {
        @Nullable KeyHash covered = null;
        for (int step = 0;
                step < MOST_STEPS && findCandidates(root, covered == null ? first : covered.next(), last);
                step++) {
            covered = getCandidates();
            if (covered.equals(last)) {
                return new Page(entries, null);
            }
            if (isSpent()) {
                break;
            }
        }
        return covered == null ? null : new Page(entries, covered.toBytes());
    }

    /** Returns false if too much would have to be read whole. */
    private boolean findCandidates(RunRange root, KeyHash from, KeyHash last) {
        candidates.clear();
        stepEnd = last;
        List<Run> unlisted = new ArrayList<>();
        double density = 0;
        for (RunRange range = root; range != null; range = range.towards(from.high())) {
            // The quarter with this hash may be empty while the next one has runs.
            endStepAt(RangeId.of(from.high(), range.id().depth() + (range.isDivided() ? 1 : 0))
                    .last());
            for (Run run : range.runs()) {
                BucketLists span = BucketIndex.read(run.bucketIndex(from), from, bucketIds);
                endStepAt(span.to());
                density += density(run);
                List<ByteBuffer> lists = span.lists();
                if (lists == null) {
                    unlisted.add(run);
                } else {
                    lists.forEach(list -> addListed(list, from));
                }
            }
        }
        if (unlisted.stream().mapToDouble(BucketScan::density).sum() * UNLISTED_PART > density) {
            return false;
        }
        unlisted.forEach(run -> addUnlisted(run, from));
        return true;
    }

    /** The entries that the run would have if its range were the root. */
    private static double density(Run run) {
        return Math.scalb((double) run.info().entries(), 2 * run.info().range().depth());
    }

    private void addListed(ByteBuffer list, KeyHash from) {
        int at = BucketIndex.ceiling(list, from);
        while (at < list.limit() && add(BucketIndex.hashAt(list, at))) {
            at += KeyHash.LENGTH;
        }
    }

    private void addUnlisted(Run run, KeyHash from) {
        long readBytes = 0;
        try (RunCursor entry = run.cursor(reader, from, stepEnd)) {
            while (entry.next()) {
                if (!entry.isMarker()
                        && BucketIndex.isWanted(BucketIndex.bucketOf(entry), bucketIds)
                        && !add(entry.hash())) {
                    return;
                }
                readBytes += KeyHash.LENGTH + Math.max(0, entry.length());
                if (readBytes >= budget.maxBytes()) {
                    endStepAt(entry.hash());
                    return;
                }
            }
        }
    }

    /** Returns false if the hash lies beyond the step, which ends where its candidates would exceed the budget. */
    private boolean add(KeyHash hash) {
        if (hash.compareTo(stepEnd) > 0) {
            return false;
        }
        candidates.add(hash);
        if (candidates.size() > budget.maxEntries() - gets) {
            candidates.pollLast();
            stepEnd = candidates.last();
        }
        return true;
    }

    private void endStepAt(KeyHash hash) {
        if (hash.compareTo(stepEnd) < 0) {
            stepEnd = hash;
            candidates.tailSet(hash, false).clear();
        }
    }

    /** Returns the hash up to which the page is complete. */
    private KeyHash getCandidates() {
        for (KeyHash hash : candidates) {
            Bytes key = hash.toBytes();
            Bytes record = reader.get(key);
            gets++;
            if (record != null) {
                entries.add(new Entry(key, record));
                bytes += key.length() + record.length();
            }
            if (isSpent() && !hash.equals(candidates.last())) {
                return hash;
            }
        }
        return stepEnd;
    }

    private boolean isSpent() {
        return gets >= budget.maxEntries()
                || bytes >= budget.maxBytes()
                || System.nanoTime() - beganNanos >= PAGE_NANOS;
    }
}
