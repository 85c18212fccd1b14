package dev.quorate.core.storage;

import dev.quorate.core.model.KeyHash;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The latest keys whose records this shard gave away or lost, numbered. Two equal looks at a key prove that it held nothing else in between only if the
 * key is not among them (rules.md G5). Of earlier removals it keeps only the last number in each range of hashes, so the purge of a large slot holds up
 * the collection of that slot alone. Confined to the event loop.
 */
public final class RemovalLog {
    /** About 3 MB. */
    static final int KEPT = 100_000;

    static final int RANGE_BITS = 12;

    private final ArrayDeque<KeyHash> latest = new ArrayDeque<>();
    // Empty until the first key is dropped from the latest.
    private long[] lastDroppedByRange = new long[0];
    // Empty until the first span is added.
    private long[] lastSpanByRange = new long[0];
    // Empty until the first removal.
    private long[] lastByRange = new long[0];
    private @Nullable Runnable beforeNext;
    private long count;
    private long spans;

    void add(KeyHash hash) {
        Runnable waiting = beforeNext;
        if (waiting != null) {
            beforeNext = null;
            waiting.run();
        }
        count++;
        if (lastByRange.length == 0) {
            lastByRange = new long[1 << RANGE_BITS];
        }
        lastByRange[hash.slot(RANGE_BITS)] = count;
        if (latest.size() == KEPT) {
            if (lastDroppedByRange.length == 0) {
                lastDroppedByRange = new long[1 << RANGE_BITS];
            }
            lastDroppedByRange[latest.removeLast().slot(RANGE_BITS)] = count - KEPT;
        }
        latest.addFirst(hash);
    }

    /** Any key of the span may be lost. It counts as one removal. */
    public void add(HashRange span) {
        add(span.first());
        spans++;
        if (lastSpanByRange.length == 0) {
            lastSpanByRange = new long[1 << RANGE_BITS];
        }
        Arrays.fill(lastSpanByRange, span.first().slot(RANGE_BITS), span.last().slot(RANGE_BITS) + 1, count);
        Arrays.fill(lastByRange, span.first().slot(RANGE_BITS), span.last().slot(RANGE_BITS) + 1, count);
    }

    /** Runs the task once, before storage receives the next removal. */
    public void beforeNextRemoval(Runnable task) {
        beforeNext = task;
    }

    /** Whether a record of these leaves, both included, or of leaves nearby was removed since {@link #count} was that number. */
    public boolean anySince(long formerCount, int firstLeaf, int lastLeaf) {
        return count > 0 && LastRemovals.anySince(lastByRange, formerCount, firstLeaf, lastLeaf);
    }

    public LastRemovals lastRemovals() {
        return new LastRemovals(lastByRange);
    }

    /** The removals that were of whole spans. */
    public long spans() {
        return spans;
    }

    /** Whether the hash may lie in a span that was added since {@link #count} was that number. */
    boolean isInSpanSince(long formerCount, KeyHash hash) {
        return spans > 0 && lastSpanByRange[hash.slot(RANGE_BITS)] > formerCount;
    }

    /** Removals since the process began. */
    public long count() {
        return count;
    }

    /** The positions in {@code hashes} of those that may have been removed since {@link #count} was that number. */
    public BitSet removedSince(long formerCount, List<KeyHash> hashes) {
        BitSet removed = new BitSet();
        long since = count - formerCount;
        if (since > 0) {
            Set<KeyHash> untouched = new HashSet<>(hashes);
            latest.stream().limit(since).forEach(untouched::remove);
            for (int i = 0; i < hashes.size(); i++) {
                KeyHash hash = hashes.get(i);
                removed.set(
                        i,
                        !untouched.contains(hash)
                                || isInSpanSince(formerCount, hash)
                                || since > KEPT && wasDroppedSince(formerCount, hash));
            }
        }
        return removed;
    }

    private boolean wasDroppedSince(long formerCount, KeyHash hash) {
        return lastDroppedByRange.length > 0 && lastDroppedByRange[hash.slot(RANGE_BITS)] > formerCount;
    }
}
