package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.server.grpc.ConnectionEnd;

/** Receives the events of the transport, on the event loop. */
public interface PeerEvents {
    void onPeerReply(NodeId peer, long connection, long operationId, PeerReply reply);

    /** A relayed request has not left the first loop. See {@link dev.quorate.core.peer.PeerCalls#onUnsent}. */
    void onUnsent(NodeId peer, long operationId, long reason);

    void onConnectionLost(NodeId peer, long connection);

    /** The peer asks for this share of its keys, from 0 to 100. */
    default void onShare(NodeId peer, int share) {}

    /** A message to or from the peer takes long, and has just made progress. */
    default void onLineBusy(NodeId peer) {}

    /** A peer has sent its confirmed time, or 0, with the answers that follow. */
    default void onTime(long clusterMillis) {}

    /** Whether gossip says that the peer stops in good order. Only the first loop knows. */
    default boolean isShuttingDown(NodeId peer) {
        return false;
    }

    /** The peer's greeting has this version of the ring. */
    void onRingVersion(NodeId peer, long packedVersion);

    /** The peer proved its identity over a new connection, and reported its addresses. */
    void onFound(NodeId peer, PeerProof.Location there);

    /** The peer has a ring in which this node is no longer a member, or in which its disk is not welcome. */
    void onRefusedAsGone(NodeId peer, ConnectionEnd refusal);
}
