package dev.quorate.core.version;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Changes sets, whose items are siblings, so that the ordinary merge makes an observed-remove set (rules.md N6). It has no state.
 */
public final class SetRules {
    /** A removal is remembered at least this long. */
    public static final Duration REMEMBERED = Duration.ofDays(30);

    /**
     * Writes leave an expired item in the set for so long, since a touch of it may be under way. That covers {@link #MAX_TOUCH_DELAY_SECONDS}, the
     * difference between two clocks, and the write's read of a majority.
     */
    public static final int GRACE_SECONDS = 5;

    /** A touch that ends so long after the expiry that it extends does not count, since a write may have dropped the item. */
    public static final int MAX_TOUCH_DELAY_SECONDS = 2;

    /**
     * The record after a client's write. Every write also supersedes tombstones and expired items.
     *
     * @param written the added items, or else one tombstone; newly minted, ascending by dot
     * @param superseded selects the items that are removed or added again
     * @param ownFrom the first of its own dots that the write may claim to have seen
     * @param droppableSeconds items that expire later are kept; at most {@code nowSeconds}
     */
    StoredRecord write(
            @Nullable StoredRecord held,
            Key key,
            List<Sibling> written,
            Predicate<Bytes> superseded,
            long ownFrom,
            int nowSeconds,
            int droppableSeconds) {
        Dot last = written.get(written.size() - 1).dot();
        CausalContext context =
                held == null ? CausalContext.EMPTY : held.object().context();
        List<Sibling> siblings = new ArrayList<>();
        for (Sibling sibling : held == null ? List.<Sibling>of() : held.object().siblings()) {
            if (sibling.isValue() && sibling.expirySeconds() > droppableSeconds && !superseded.test(sibling.value())) {
                siblings.add(sibling);
            } else {
                context = renewed(context, sibling.dot(), nowSeconds);
            }
        }
        siblings.addAll(written);
        context = context.withInterval(last.actor(), ownFrom, last.sequence(), nowSeconds);
        return new StoredRecord(
                key,
                VersionedObject.of(pruned(context, siblings, nowSeconds), siblings),
                new StoredRecord.OwnInterval(last.actor().boot(), ownFrom),
                held == null ? List.of() : held.hints());
    }

    /** The interval of a superseded item is the only trace of its removal, so its age counts from now. */
    private CausalContext renewed(CausalContext context, Dot superseded, int nowSeconds) {
        return context.withInterval(superseded.actor(), superseded.sequence(), superseded.sequence(), nowSeconds);
    }

    /** Whether all replicas are taken to know of the removals in an interval of that age. */
    private boolean mayPrune(int ageSeconds) {
        return ageSeconds > REMEMBERED.toSeconds();
    }

    private CausalContext pruned(CausalContext context, List<Sibling> siblings, int nowSeconds) {
        // The marks come last, and have a bound of their own.
        int intervals = context.entryCount() - RepetitionMarks.count(context);
        int excess = intervals - VersionRules.CONTEXT_ENTRIES_KEPT;
        if (excess <= 0) {
            return context;
        }
        BitSet living = new BitSet();
        siblings.forEach(sibling -> living.set(context.entryCovering(sibling.dot())));
        List<Integer> oldest = IntStream.range(0, intervals)
                .filter(entry -> !living.get(entry) && mayPrune(nowSeconds - context.secondsOf(entry)))
                .boxed()
                .sorted(Comparator.comparingInt(context::secondsOf))
                .limit(excess)
                .toList();
        boolean[] dropped = new boolean[context.entryCount()];
        oldest.forEach(entry -> dropped[entry] = true);
        return context.withoutEntries(dropped, oldest.size());
    }

    /** Each item once, ascending by its bytes. Concurrent adds leave several copies, of which the one that expires last counts. */
    public static List<Sibling> distinct(List<Sibling> items) {
        SortedMap<Bytes, Sibling> byValue = new TreeMap<>();
        for (Sibling item : items) {
            byValue.merge(item.value(), item, (a, b) -> a.expirySeconds() >= b.expirySeconds() ? a : b);
        }
        return new ArrayList<>(byValue.values());
    }
}
