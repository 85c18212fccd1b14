package dev.quorate.core.storage;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.ShardRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A set of hashes, as ascending ranges that neither overlap nor touch. Immutable. */
public record HashSpans(List<HashRange> ranges) {
    public static final HashSpans NONE = new HashSpans(List.of());

    /** Takes ranges in any order, and joins those that overlap or touch. */
    public HashSpans {
        List<HashRange> joined = new ArrayList<>();
        for (HashRange next :
                ranges.stream().sorted(Comparator.comparing(HashRange::first)).toList()) {
            HashRange before = joined.isEmpty() ? null : joined.get(joined.size() - 1);
            if (before == null || !before.meets(next) && !before.last().next().equals(next.first())) {
                joined.add(next);
            } else if (next.last().compareTo(before.last()) > 0) {
                joined.set(joined.size() - 1, before.until(next.last()));
            }
        }
        ranges = List.copyOf(joined);
    }

    public static HashSpans of(HashRange range) {
        return new HashSpans(List.of(range));
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public boolean meets(HashRange range) {
        for (HashRange own : ranges) {
            if (own.meets(range)) {
                return true;
            }
        }
        return false;
    }

    public HashSpans plus(HashSpans other) {
        return new HashSpans(
                Stream.concat(ranges.stream(), other.ranges.stream()).toList());
    }

    public HashSpans minus(HashSpans other) {
        return complement().plus(other).complement();
    }

    public HashSpans complement() {
        List<HashRange> gaps = new ArrayList<>();
        KeyHash from = KeyHash.LOWEST;
        for (HashRange range : ranges) {
            if (!range.first().equals(from)) {
                gaps.add(new HashRange(from, range.first().previous()));
            }
            if (range.last().equals(KeyHash.HIGHEST)) {
                return new HashSpans(gaps);
            }
            from = range.last().next();
        }
        gaps.add(new HashRange(from, KeyHash.HIGHEST));
        return new HashSpans(gaps);
    }

    public HashSpans within(HashRange range) {
        return minus(of(range).complement());
    }

    /** The part that belongs to one event loop. */
    public HashSpans within(ShardRange shard) {
        return within(HashRange.ofLeaves(shard.firstSlot(LeafSums.DEPTH), shard.endSlot(LeafSums.DEPTH) - 1));
    }

    /** A superset with at most so many ranges, made by closing the smallest gaps. */
    public HashSpans widenedTo(int mostRanges) {
        return plus(new HashSpans(IntStream.range(1, ranges.size())
                .mapToObj(index -> new HashRange(
                        ranges.get(index - 1).last(), ranges.get(index).first()))
                .sorted(Comparator.comparing(
                        (HashRange gap) -> gap.last().high() - gap.first().high(), Long::compareUnsigned))
                .limit(Math.max(0, ranges.size() - mostRanges))
                .toList()));
    }

    /** The slots, or leaves, that have any of these hashes. */
    public BitSet slots(int log2Slots) {
        BitSet slots = new BitSet();
        ranges.forEach(
                range -> slots.set(range.first().slot(log2Slots), range.last().slot(log2Slots) + 1));
        return slots;
    }
}
