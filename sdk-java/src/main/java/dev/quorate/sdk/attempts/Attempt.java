package dev.quorate.sdk.attempts;

import java.util.concurrent.TimeUnit;

/**
 * A call at one node. Only {@link Attempts} makes and changes it, and ignores news of one that is no longer open.
 *
 * @param <N> a node
 */
public final class Attempt<N extends Target> {
    final N node;
    final boolean isHedge;
    final long startNanos;
    final boolean beganConnected;

    boolean open = true;
    boolean sent;
    long sentAtNanos;
    long transferNanos;

    Attempt(N node, boolean isHedge, long startNanos) {
        this.node = node;
        this.isHedge = isHedge;
        this.startNanos = startNanos;
        this.beganConnected = node.isConnected();
    }

    public N node() {
        return node;
    }

    /** At most one hedge and one other attempt of a call are open at a time. */
    public boolean isHedge() {
        return isHedge;
    }

    public long startNanos() {
        return startNanos;
    }

    /** For a transaction that is leaving: it is overdue so much later. The window of a write covers that by itself. */
    public void allowForTransfer(long millis) {
        transferNanos = TimeUnit.MILLISECONDS.toNanos(millis);
    }

    boolean isUnanswered() {
        return open && sent;
    }
}
