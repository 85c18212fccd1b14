package dev.quorate.core.lifecycle;

import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.LoopLag;
import java.time.Duration;

/**
 * The pauses between the steps of collections and sweeps. Confined to the event loop.
 *
 * @param yields whether they are longer while clients wait
 */
record BackgroundPace(LocalReplica local, LoopLag lag, boolean yields) {
    // Of a node.
    private static final int KEYS_PER_SECOND = 50_000;
    private static final long BYTES_PER_SECOND = 32 << 20;

    private static final Duration BUSY_LAG = Duration.ofMillis(10);

    /** A node whose clients wait goes on at this fraction of its pace. If it stopped, its disk would fill while it is busy. */
    private static final int SLOWER_IF_BUSY = 4;

    /** For a collection that has fallen behind: the clients that keep the node busy are those that delete. */
    BackgroundPace unyielding() {
        return new BackgroundPace(local, lag, false);
    }

    /** Runs the next step once this much work is paid for. */
    void after(int keys, long bytes, Runnable next) {
        double seconds = Math.max(
                (double) keys / local.range().share(KEYS_PER_SECOND),
                (double) bytes / local.range().share(BYTES_PER_SECOND));
        int weight = yields && lag.average().compareTo(BUSY_LAG) > 0 ? SLOWER_IF_BUSY : 1;
        local.node().timers().after(Duration.ofNanos((long) (weight * seconds * 1e9)), next);
    }
}
