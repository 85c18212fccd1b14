package dev.quorate.core.replica;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The calls about which a repetition has asked this shard. From then on, the shard builds and takes none of their earlier attempts (rules.md O13).
 * Confined to the event loop.
 */
public final class CallFences {
    static final int MAX_FENCES = 65_536;

    private record Fence(int attempt, long sinceNanos) {}

    private final NodeContext node;
    private final long keptNanos;
    /** By call, the oldest first. */
    private final Map<Long, Fence> fences = new LinkedHashMap<>();

    private final Metrics.Counter evicted;
    /** Since then, this process has each fence. */
    private long completeSinceNanos;

    CallFences(NodeContext node, Duration maxTimeout) {
        this.node = node;
        this.keptNanos = maxTimeout.toNanos() + RecentCalls.TRANSIT_NANOS;
        this.completeSinceNanos = node.clock().nanos();
        this.evicted = node.metrics().counter("call_fences_evicted_total", "Repeated calls forgotten early: too many");
    }

    /** Stops the attempts of the call before this one. */
    public void raise(long call, int attempt) {
        if (stops(call, attempt)) {
            return;
        }
        long nowNanos = node.clock().nanos();
        fences.remove(call);
        for (Iterator<Fence> oldestFirst = fences.values().iterator(); oldestFirst.hasNext(); ) {
            Fence oldest = oldestFirst.next();
            boolean needed = nowNanos - oldest.sinceNanos <= keptNanos;
            if (needed && fences.size() < MAX_FENCES) {
                break;
            }
            evicted.add(needed ? 1 : 0);
            completeSinceNanos = oldest.sinceNanos + 1;
            oldestFirst.remove();
        }
        fences.put(call, new Fence(attempt, nowNanos));
    }

    /** Whether a later attempt of the call has asked. */
    public boolean stops(long call, int attempt) {
        Fence fence = fences.isEmpty() ? null : fences.get(call);
        return fence != null && attempt < fence.attempt && node.clock().nanos() - fence.sinceNanos <= keptNanos;
    }

    /** Whether {@link #stops} is right for an attempt of that age. A former process may have been asked about an older one. */
    boolean reachBack(int ageMillis) {
        return ageMillis == 0 || node.clock().nanos() - ageMillis * 1_000_000L >= completeSinceNanos;
    }
}
