package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.quorum.TokenBucket;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Metrics;
import org.jspecify.annotations.Nullable;

/**
 * Finds sloppy writes whose owners are late. That says nothing about the owners: only {@code PeerHealth} judges a peer silent. All wait for the same time, so they time out in the order in which
 * they began: a list and one timer for its head serve any number of them, and a write that is answered in time costs
 * two links and no object. Confined to the event loop.
 */
final class FallbackTimer {
    /**
     * Requests to fallbacks that may be saved up. Limited, so that a generally slow cluster does not double its own
     * load.
     */
    static final double BURST = 1024;

    static final double PER_WRITE = 0.1;

    private final NodeContext node;
    private final long patienceNanos;
    private final TokenBucket permits = new TokenBucket(BURST);
    private final Metrics.Counter notAsked;
    private @Nullable WriteFanOut first;
    private @Nullable WriteFanOut last;
    private boolean armed;

    FallbackTimer(LocalReplica local) {
        this.node = local.node();
        this.patienceNanos = local.config().standInAfter().toNanos();
        this.notAsked =
                node.metrics().counter("stand_ins_not_asked_total", "Fallbacks not asked: too many silent owners");
    }

    void watch(WriteFanOut write) {
        permits.accrue(PER_WRITE);
        append(write);
        arm();
    }

    private void append(WriteFanOut write) {
        write.lateAtNanos = node.clock().nanos() + patienceNanos;
        write.watched = true;
        WriteFanOut tail = last;
        write.watchedBefore = tail;
        if (tail == null) {
            first = write;
        } else {
            tail.watchedAfter = write;
        }
        last = write;
    }

    /** Has no effect on a write that is not watched. */
    void forget(WriteFanOut write) {
        if (!write.watched) {
            return;
        }
        WriteFanOut before = write.watchedBefore;
        WriteFanOut after = write.watchedAfter;
        if (before == null) {
            first = after;
        } else {
            before.watchedAfter = after;
        }
        if (after == null) {
            last = before;
        } else {
            after.watchedBefore = before;
        }
        write.watched = false;
        write.watchedBefore = null;
        write.watchedAfter = null;
    }

    /** Whether a fallback may be asked because an owner does not answer. */
    boolean mayAsk() {
        boolean may = permits.take();
        if (!may) {
            notAsked.increment();
        }
        return may;
    }

    private void arm() {
        WriteFanOut oldest = first;
        if (armed || oldest == null) {
            return;
        }
        armed = true;
        node.timers().after(node.timeUntil(oldest.lateAtNanos), this::fire);
    }

    private void fire() {
        armed = false;
        long nowNanos = node.clock().nanos();
        for (WriteFanOut oldest = first; oldest != null && oldest.lateAtNanos <= nowNanos; oldest = first) {
            forget(oldest);
            if (oldest.ownersAreLate() && !oldest.watched) {
                append(oldest);
            }
        }
        arm();
    }
}
