package dev.quorate.core.consensus;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.HashSpans;
import java.util.LinkedHashMap;
import java.util.Map;

/** The last ballot of each key in whose term this coordinator may go on without a prepare (consensus.md P5). Confined to the event loop. */
final class Terms {
    static final int MAX_KEYS = 65_536;

    // The key that was written longest ago comes first.
    private final Map<KeyHash, Long> lastBallots = new LinkedHashMap<>();
    private final Metrics.Counter evicted;

    Terms(Metrics metrics) {
        evicted = metrics.counter("consensus_terms_evicted_total", "Terms given up: too many keys");
        metrics.gauge("consensus_terms", "Keys whose next write needs no prepare", lastBallots::size);
    }

    /** Returns the last ballot, or 0, and forgets it: a ballot must never be proposed twice, so only a successful accept continues the term. */
    long take(KeyHash hash) {
        Long last = lastBallots.remove(hash);
        return last == null ? 0 : last;
    }

    void endWithin(HashSpans spans) {
        lastBallots.keySet().removeIf(hash -> spans.meets(HashRange.of(hash)));
    }

    void keep(KeyHash hash, long ballot) {
        lastBallots.put(hash, ballot);
        if (lastBallots.size() > MAX_KEYS) {
            evicted.increment();
            lastBallots.remove(lastBallots.keySet().iterator().next());
        }
    }
}
