package dev.quorate.server.grpc.peer;

import dev.quorate.proto.peer.v1.PeerGreeting;

/**
 * Limits between nodes. A refused message would end the stream with all its other requests. So the greeting of each node has its limit, and
 * other nodes send nothing larger.
 *
 * @param queueBytes that may wait for one peer, in each direction
 * @param messageBytes of the largest message that this node receives
 */
public record PeerLimits(long queueBytes, int messageBytes) {
    /** A message with fewer bytes takes further requests or answers. */
    static final int BATCH_BYTES = 1 << 20;

    /** Every node can receive this. */
    private static final int LEAST_BYTES = 8 << 20;

    /** For the framing of up to a mebibyte of small messages around a large one. */
    private static final int FRAMING_BYTES = 1 << 20;

    /** Large enough for every record that fits in the commit log, and for the others in its message. */
    public static PeerLimits of(long queueBytes, long largestBatchBytes) {
        long messageBytes = Math.max(LEAST_BYTES, largestBatchBytes + BATCH_BYTES + FRAMING_BYTES);
        return new PeerLimits(queueBytes, (int) messageBytes);
    }

    /** Adds the limit of this node to its greeting. */
    PeerGreeting addTo(PeerGreeting greeting) {
        return greeting.toBuilder().setMaxMessageBytes(messageBytes).build();
    }

    /** The largest single request or answer for the peer with this greeting. */
    static int largestOperation(PeerGreeting greeting) {
        return Math.max(LEAST_BYTES, greeting.getMaxMessageBytes()) - BATCH_BYTES - FRAMING_BYTES;
    }
}
