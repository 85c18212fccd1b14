package dev.quorate.core.fitness;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.AwakeClock;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.Storage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long the writes of one event loop wait for the log, with one barrier at a time. So the writes themselves pay nothing for it. Confined
 * to the event loop.
 */
final class SyncTimer {
    /** Without further writes, a sync counts for so many times its duration. Otherwise one slow sync would make an idle node limp for ever. */
    private static final int AFTERMATH = 5;

    private static final long LONGEST_AFTERMATH_NANOS = Duration.ofSeconds(1).toNanos();

    private final NodeContext node;
    private final AwakeClock clock;
    private boolean waiting;
    private long begunNanos;
    private long lastNanos;
    private long endedNanos;

    // Of the last sample, if no write was unsynced then.
    private Storage.@Nullable Durable idleAt;
    private long idleAtNanos;

    SyncTimer(NodeContext node) {
        this.node = node;
        this.clock = node.peers().awakeClock();
    }

    /** Returns the duration of the last sync, or the age of the one under way if that is longer. */
    long sample() {
        long nowNanos = clock.nanos();
        if (!waiting) {
            CompletableFuture<Storage.Durable> synced = node.storage().barrier().toCompletableFuture();
            if (synced.isDone() && !synced.isCompletedExceptionally()) {
                foundIdle(synced.getNow(null), nowNanos);
            } else if (!synced.isDone()) {
                idleAt = null;
                waiting = true;
                begunNanos = nowNanos;
                Watched.whenComplete(synced, node.loop(), (durable, failure) -> ended());
            }
        }
        boolean recent = nowNanos - endedNanos <= Math.min(LONGEST_AFTERMATH_NANOS, AFTERMATH * lastNanos);
        return Math.max(recent ? lastNanos : 0, waiting ? nowNanos - begunNanos : 0);
    }

    /** For how long the sync under way has lasted; 0 if there is none. */
    long waitingNanos() {
        return waiting ? clock.nanos() - begunNanos : 0;
    }

    /** Samples seldom meet a quick sync. Without this, the slow one before it would go on counting, and the node would limp after its disk has recovered. */
    private void foundIdle(Storage.Durable durable, long nowNanos) {
        if (idleAt != null && !durable.equals(idleAt)) {
            lastNanos = Math.min(lastNanos, nowNanos - idleAtNanos);
        }
        idleAt = durable;
        idleAtNanos = nowNanos;
    }

    private void ended() {
        waiting = false;
        endedNanos = clock.nanos();
        lastNanos = endedNanos - begunNanos;
    }
}
