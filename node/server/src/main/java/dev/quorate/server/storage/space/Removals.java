package dev.quorate.server.storage.space;

import dev.quorate.core.model.KeyHash;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunRange;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that sweeps and purges have removed since the last compaction, by range of hashes, so that the next one merges only where it frees
 * space. Not thread-safe.
 */
final class Removals {
    private static final int DEPTH = 6;

    /** A range is rewritten if that returns this part of it. Otherwise the drop of a tiny bucket would rewrite a terabyte. */
    private static final int WORTHWHILE_PART = 128;

    private final double[] bytes = new double[1 << (2 * DEPTH)];

    /** Both ends are inclusive. */
    void add(KeyHash first, KeyHash last, long removedBytes) {
        int from = place(first);
        int end = place(last) + 1;
        for (int place = from; place < end; place++) {
            bytes[place] += (double) removedBytes / (end - from);
        }
    }

    /** The ranges that are worth a merge, with those above them; null if none is. What was removed elsewhere keeps adding up. */
    @Nullable
    Predicate<RangeId> take(RunRange root) {
        BitSet taken = new BitSet();
        double withValues = 1 + (double) root.values().bytes() / Math.max(1, root.bytes());
        for (RunRange range : root.ranges()) {
            int from = place(range.id().first());
            int end = place(range.id().last()) + 1;
            if (Arrays.stream(bytes, from, end).sum() * WORTHWHILE_PART >= range.bytes() * withValues) {
                IntStream.range(from, end).filter(place -> bytes[place] > 0).forEach(taken::set);
            }
        }
        taken.stream().forEach(place -> bytes[place] = 0);
        return taken.isEmpty()
                ? null
                : id -> !taken.get(place(id.first()), place(id.last()) + 1).isEmpty();
    }

    private static int place(KeyHash hash) {
        return (int) RangeId.of(hash.high(), DEPTH).prefix();
    }
}
