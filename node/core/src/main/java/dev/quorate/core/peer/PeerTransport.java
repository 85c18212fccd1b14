package dev.quorate.core.peer;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Feature;
import java.time.Duration;
import java.util.List;

/**
 * Sends requests to peers in batches over long-lived streams. Called on the event loop; calls back into {@link
 * PeerCalls} on it.
 *
 * <p>A connection is one stream to a peer, from its opening to its end. Its number is never reused within the process.
 */
public interface PeerTransport {
    /** Returned by {@link #send} if the request has not left this process and will not. */
    long NOT_SENT = 0;

    /** Returned by {@link #send} if the message is larger than the peer can receive, and nothing left this process. */
    long TOO_LARGE = -1;

    /** The longest wait of a request after {@link #sendDeferred}. It is below the time after which a waiting request causes a ping. */
    Duration DEFERRAL = Duration.ofMillis(8);

    /** Whether a connection to the peer is up and its greeting was accepted. */
    boolean reachable(NodeId peer);

    /** The reason why the peer is not reachable, in words; empty if it is. */
    String unreachableBecause(NodeId peer);

    /** The highest level that the peer's release supports, by its greeting; 0 without a connection. */
    default int levelOf(NodeId peer) {
        return reachable(peer) ? Feature.LATEST_LEVEL : 0;
    }

    /**
     * Sends one request. Never blocks and never throws for a peer that is down.
     *
     * @param timeout time left, which travels with the request
     * @return the number of the connection that carries it, {@link #NOT_SENT} or {@link #TOO_LARGE}
     */
    long send(NodeId peer, long operationId, PeerRequest request, Duration timeout);

    /**
     * Like {@link #send}, for a request that no client waits for. It leaves with the next message to the peer, or after {@link #DEFERRAL}, so that many
     * requests share the peer's wake-up and sync.
     */
    default long sendDeferred(NodeId peer, long operationId, PeerRequest request, Duration timeout) {
        return send(peer, operationId, request, timeout);
    }

    /** Sends the deferred requests to the peer now, if there are any. */
    default void hurry(NodeId peer) {}

    /** Names the few peers by whose pings this loop measures the network (limping.md K1). The way to them should not lead through another loop. */
    default void monitor(List<NodeId> peers) {}
}
