package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.runtime.Metrics;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The summaries of whole spans that queries have computed. Writes only drop them. All owners run this code, so they would agree on a summary that it keeps
 * wrongly, and hide a write (queries.md Q12). Confined to the event loop.
 */
public final class SpanCache {
    /** A computation that meets more writes keeps nothing. */
    private static final int MAX_NOTED_KEYS = 4096;

    private static final int GROUP_BYTES = 256;

    // The least recently used group comes first.
    private final Map<KeyHash, GroupSpans> groups = new LinkedHashMap<>();
    private final Metrics.Counter evicted;
    private long bytes;

    SpanCache(Metrics metrics) {
        this.evicted = metrics.counter(
                "query_spans_evicted_total", "Summaries of spans forgotten or not kept: their cache was full");
        metrics.gauge(
                "query_span_cache_bytes", "Memory of the summaries that let queries pass deleted keys", () -> bytes);
    }

    private static final class GroupSpans {
        // By their lower cuts. They never overlap, so at most one encloses a key.
        final NavigableMap<Bytes, SpanSummary> kept = new TreeMap<>();
        final List<SpanComputation> computations = new ArrayList<>(1);
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    /** Call for each record that is stored or erased, also if it is new or keeps its digest. */
    void changed(OrderTable.OrderKey key) {
        GroupSpans group = groups.get(key.group());
        if (group == null) {
            return;
        }
        group.computations.forEach(computation -> computation.note(key.sortKey()));
        Map.Entry<Bytes, SpanSummary> below = group.kept.floorEntry(key.sortKey());
        if (below != null && below.getValue().range().contains(key.sortKey())) {
            drop(group, below.getValue());
            removeIfUnused(key.group(), group);
        }
    }

    /** For changes of records or entries that name no key. */
    public void forgetAll() {
        groups.values().forEach(group -> group.computations.forEach(computation -> computation.spoiled = true));
        groups.clear();
        bytes = 0;
    }

    /** For checks. */
    public void forEach(BiConsumer<KeyHash, SpanSummary> action) {
        groups.forEach((hash, group) -> group.kept.values().forEach(span -> action.accept(hash, span)));
    }

    private void drop(GroupSpans group, SpanSummary span) {
        group.kept.remove(span.range().from());
        bytes -= span.heapBytes();
    }

    private void removeIfUnused(KeyHash hash, GroupSpans group) {
        if (group.kept.isEmpty() && group.computations.isEmpty() && groups.remove(hash, group)) {
            bytes -= GROUP_BYTES;
        }
    }

    /** Call before the first listing, and {@link SpanComputation#end} it. */
    public SpanComputation begin(KeyHash hash, long maxBytes) {
        GroupSpans group = groups.remove(hash);
        if (group == null) {
            group = new GroupSpans();
            bytes += GROUP_BYTES;
        }
        groups.put(hash, group);
        SpanComputation computation = new SpanComputation(hash, group, maxBytes);
        group.computations.add(computation);
        return computation;
    }

    /** One request's use of a group's summaries. It notes the keys that change meanwhile, and keeps only the spans without them. */
    public final class SpanComputation {
        private final KeyHash hash;
        private final GroupSpans group;
        private final long maxBytes;
        private final NavigableSet<Bytes> changedKeys = new TreeSet<>();
        private boolean spoiled;

        private SpanComputation(KeyHash hash, GroupSpans group, long maxBytes) {
            this.hash = hash;
            this.group = group;
            this.maxBytes = maxBytes;
        }

        private void note(Bytes sortKey) {
            spoiled |= changedKeys.size() >= MAX_NOTED_KEYS;
            if (!spoiled) {
                changedKeys.add(sortKey);
            }
        }

        /** The kept spans that may lie in the range, in the direction of the query. There may be gaps. Use it within this task. */
        public Iterable<SpanSummary> kept(Storage.KeyRange range, boolean reverse) {
            if (spoiled) {
                return List.of();
            }
            Bytes end = range.endExclusive();
            return reverse
                    ? (end == null ? group.kept : group.kept.headMap(end, false))
                            .descendingMap()
                            .values()
                    : group.kept.tailMap(range.from(), true).values();
        }

        public void keep(SpanSummary span) {
            Bytes changed = changedKeys.ceiling(span.range().from());
            if (spoiled || changed != null && span.range().contains(changed)) {
                return;
            }
            dropOverlapping(span.range());
            if (makesRoom(span.heapBytes())) {
                group.kept.put(span.range().from(), span);
                bytes += span.heapBytes();
            } else {
                evicted.increment();
            }
        }

        /** Cuts come and go with their keys. */
        private void dropOverlapping(Storage.KeyRange range) {
            Bytes end = range.endExclusive();
            while (true) {
                Map.Entry<Bytes, SpanSummary> last = end == null ? group.kept.lastEntry() : group.kept.lowerEntry(end);
                if (last == null
                        || new Storage.KeyRange(
                                        range.from(), last.getValue().range().endExclusive())
                                .isEmpty()) {
                    return;
                }
                drop(group, last.getValue());
            }
        }

        /** A group that fills the cache alone keeps its first spans, or each query would push out those that the next one needs first. */
        private boolean makesRoom(long added) {
            Iterator<GroupSpans> oldest = groups.values().iterator();
            while (bytes + added > maxBytes && oldest.hasNext()) {
                GroupSpans other = oldest.next();
                if (other.computations.isEmpty()) {
                    evicted.add(other.kept.size());
                    bytes -= GROUP_BYTES
                            + other.kept.values().stream()
                                    .mapToLong(SpanSummary::heapBytes)
                                    .sum();
                    oldest.remove();
                }
            }
            return bytes + added <= maxBytes;
        }

        public void end() {
            group.computations.remove(this);
            removeIfUnused(hash, group);
        }
    }
}
