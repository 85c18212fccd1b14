package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.Loops;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The way to the peers for each event loop but the first, which alone searches for them. While that one has a stream to a peer, this loop opens its
 * own to the same address. Until then, and to earlier releases, which keep one stream of each peer, it sends through the first loop. Confined to
 * its loop.
 */
public final class FollowingTransport implements PeerTransport {
    /** Above these bits, the id of an operation that the first loop sends has the loop that waits for it. */
    static final int ID_BITS = 56;

    /**
     * The stream of the first loop to a peer.
     *
     * @param connection its number; 0 if there is none
     * @param problem why it takes no requests; empty if it does
     * @param takesSeveral whether the peer keeps a stream for each loop
     */
    record FirstStream(long connection, String address, int level, boolean takesSeveral, String problem) {}

    private final PeerGrpcTransport own;
    private final PeerGrpcTransport first;
    private final Loops loops;
    private final int loop;
    private final Map<NodeId, FirstStream> streams = new HashMap<>();

    /** Call in the order of the loops. Start {@code own} without peers, and before {@code first}. */
    public FollowingTransport(PeerGrpcTransport own, PeerGrpcTransport first) {
        this.own = own;
        this.first = first;
        this.loops = own.context.loop().loops();
        this.loop = own.context.loop().index();
        first.followers.add(this);
    }

    /** @param now null if the peer is no member any more */
    void learn(NodeId peer, @Nullable FirstStream now) {
        FirstStream before = now == null ? streams.remove(peer) : streams.put(peer, now);
        if (before != null && before.connection != 0 && (now == null || now.connection != before.connection)) {
            own.partFrom(peer);
            own.events().onConnectionLost(peer, before.connection);
        }
        if (now != null && now.connection != 0 && now.takesSeveral) {
            own.meet(new TreeMap<>(Map.of(peer, new PeerRoute(List.of(now.address), true))));
        }
    }

    /** An answer that came to the first loop. */
    void answered(NodeId peer, long connection, long taggedId, PeerReply reply) {
        own.events().onPeerReply(peer, connection, taggedId & (1L << ID_BITS) - 1, reply);
    }

    @Override
    public boolean reachable(NodeId peer) {
        // Not through the first loop once its own stream has failed: the peer's loop may hang (rules.md C9).
        if (own.hasTried(peer)) {
            return own.reachable(peer);
        }
        FirstStream stream = streams.get(peer);
        return stream != null && stream.problem.isEmpty();
    }

    @Override
    public String unreachableBecause(NodeId peer) {
        if (own.hasTried(peer)) {
            return own.unreachableBecause(peer);
        }
        FirstStream stream = streams.get(peer);
        return stream == null ? "not connected yet" : stream.problem;
    }

    @Override
    public int levelOf(NodeId peer) {
        FirstStream stream = streams.get(peer);
        return stream != null && reachable(peer) ? stream.level : 0;
    }

    @Override
    public long sendDeferred(NodeId peer, long operationId, PeerRequest request, Duration timeout) {
        return own.hasTried(peer)
                ? own.sendDeferred(peer, operationId, request, timeout)
                : send(peer, operationId, request, timeout);
    }

    @Override
    public void hurry(NodeId peer) {
        own.hurry(peer);
    }

    @Override
    public long send(NodeId peer, long operationId, PeerRequest request, Duration timeout) {
        if (own.hasTried(peer)) {
            return own.send(peer, operationId, request, timeout);
        }
        FirstStream stream = streams.get(peer);
        long taggedId = (long) loop << ID_BITS | operationId;
        return stream != null
                        && stream.problem.isEmpty()
                        && loops.offer(
                                Loops.FIRST,
                                request.valueBytes(),
                                () -> first.relay(peer, stream.connection, taggedId, request, timeout))
                ? stream.connection
                : NOT_SENT;
    }
}
