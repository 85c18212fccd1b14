package dev.quorate.sdk.transport;

import java.util.concurrent.TimeUnit;

/**
 * What one more call at a node is expected to cost; low is better. It only decides between owners that are equal in lateness, share and datacenter. Confined to
 * the client's loop.
 */
public final class NodeCost {
    /** With so many calls in flight, batches are large enough, and the queue is about as long as a sync. */
    private static final int MOST_TOGETHER = 64;

    /** The node with the calls always seems slower than an idle one. */
    private static final int TOLERATED_SLOWNESS = 3;

    private static final double NEW_SAMPLE_WEIGHT = 0.05;
    private static final double MOST_REFUSED = 0.99;
    private static final long FADE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Outbox outbox;
    private final Outstanding outstanding;
    private final ExpectedLatency latency = new ExpectedLatency();

    /** The recent fraction of calls that the node has refused. */
    private double refused;

    private int load;
    private long answeredAtNanos;

    NodeCost(Outbox outbox, Outstanding outstanding) {
        this.outbox = outbox;
        this.outstanding = outstanding;
    }

    public double ofCall() {
        int inFlight = inFlight();
        return latency.nanos(inFlight) * (1 + inFlight) * factor();
    }

    /**
     * The same for the node that got the call before. Calls that travel together share their messages to the node and its peers, and the syncs there. That
     * saves more than a short queue costs, so only a node that is busy, much slower than another or pausing loses the next call.
     */
    public double ofFollowingCall(long nowNanos) {
        int inFlight = inFlight();
        if (inFlight == 0 || inFlight >= MOST_TOGETHER) {
            return ofCall();
        }
        double silentNanos = outstanding.count() == 0 ? 0 : (double) (nowNanos - answeredAtNanos);
        return Math.min(ofCall(), Math.max(latency.nanos(inFlight), silentNanos) * factor() / TOLERATED_SLOWNESS);
    }

    private int inFlight() {
        return outbox.size() + outstanding.count();
    }

    /** The cost is that of a served call: a node that refuses every other one needs two attempts for it. */
    private double factor() {
        return (1 + load / 50.0) / (1 - refused);
    }

    /** What was measured on an earlier connection says nothing about this one. */
    void connected(long nowNanos) {
        latency.forget();
        refused = 0;
        load = 0;
        answeredAtNanos = nowNanos;
    }

    void loadReported(int reported) {
        load = reported;
    }

    void served(long tookNanos, long nowNanos) {
        answeredAtNanos = nowNanos;
        latency.answeredAfter((double) tookNanos);
        refused = refused < 1e-6 ? 0 : refused * (1 - NEW_SAMPLE_WEIGHT);
    }

    /** An error is often quicker than any work, so its time can only raise the cost. */
    void failed(long tookNanos, long nowNanos) {
        answeredAtNanos = nowNanos;
        latency.failedAfter((double) tookNanos);
    }

    /** The node has refused or failed a call that another one may serve. */
    public void refused() {
        refused += NEW_SAMPLE_WEIGHT * (MOST_REFUSED - refused);
    }

    void waitedInVain(long waitedNanos) {
        latency.waitedInVain((double) waitedNanos);
    }

    /** A node that was slow or refused calls long ago must get another chance. */
    void upkeep(long nowNanos) {
        if (nowNanos - answeredAtNanos > FADE_AFTER_NANOS) {
            latency.fade();
            refused /= 2;
        }
    }
}
