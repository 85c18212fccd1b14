package dev.quorate.cli.connect;

import dev.quorate.proto.kv.v1.PipelineResponse;

/** The cluster's time, as the last message of a Pipeline has told it. Not thread-safe. */
public final class NodeTime {
    private long timeMillis;
    private long leadMillis;
    private long toldAtNanos;

    void note(PipelineResponse message) {
        if (message.getTimeMillis() != 0) {
            timeMillis = message.getTimeMillis();
            leadMillis = message.getLeadMillis();
            toldAtNanos = System.nanoTime();
        }
    }

    /** False until a node has told its time, which those up to release 1.1.0 never do. */
    public boolean isKnown() {
        return timeMillis != 0;
    }

    /** The time that the node would give a write now. */
    public long millis() {
        return timeMillis + Math.max(leadMillis, (System.nanoTime() - toldAtNanos) / 1_000_000);
    }
}
