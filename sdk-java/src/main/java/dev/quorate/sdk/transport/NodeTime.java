package dev.quorate.sdk.transport;

/** Estimates the time of a node from the last message of its Pipeline. Not thread-safe. */
public final class NodeTime {
    private long timeMillis;
    private long leadMillis;
    private long toldAtNanos;

    /** Takes the message's numbers, because kvctl has other classes for messages than the SDK's jar. */
    public void told(long clusterMillis, long hybridLeadMillis, long nowNanos) {
        timeMillis = clusterMillis;
        leadMillis = hybridLeadMillis;
        toldAtNanos = nowNanos;
    }

    /** False until a node has told its time. */
    public boolean isKnown() {
        return timeMillis != 0;
    }

    /** The time that the node would give a write now; 0 unless it is known. */
    public long millis(long nowNanos) {
        return isKnown() ? timeMillis + Math.max(leadMillis, (nowNanos - toldAtNanos) / 1_000_000) : 0;
    }
}
