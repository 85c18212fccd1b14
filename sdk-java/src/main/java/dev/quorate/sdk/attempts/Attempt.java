package dev.quorate.sdk.attempts;

import java.util.concurrent.TimeUnit;

/**
 * A call at one node. Only {@link Attempts} makes and changes it, and ignores news of one that is no longer open.
 *
 * @param <N> a node
 */
public final class Attempt<N extends Target> {
    /** A healthy node takes longer for more keys, and a needless second attempt doubles its work. */
    private static final long MILLIS_PER_KEY = 10;

    final N node;
    final boolean isHedge;
    final long startNanos;
    final boolean beganConnected;

    boolean open = true;
    boolean sent;
    long sentAtNanos;
    long extraNanos;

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

    /** For a transaction that is leaving: its keys and its transfer make it overdue later. The window of a write covers its transfer by itself. */
    public void allowForTransaction(int keys, long transferMillis) {
        extraNanos = TimeUnit.MILLISECONDS.toNanos(keys * MILLIS_PER_KEY + transferMillis);
    }

    boolean isUnanswered() {
        return open && sent;
    }
}
