package dev.quorate.simulation.world;

import dev.quorate.core.Router;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.OwnerOrder;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import java.time.Duration;
import java.util.function.Consumer;

/** The calls of the network into a process, which runs all of core or a {@link PartialCore}. Called on its loop. */
public interface Receiver {
    void onRequest(NodeId from, PeerRequest request, Duration timeout, Consumer<PeerReply> answer);

    void onReply(NodeId peer, long connection, long operationId, PeerReply reply);

    void onConnectionLost(NodeId peer, long connection);

    /** The share that its answers carry. */
    default int share() {
        return OwnerOrder.FULL_SHARE;
    }

    /** An answer has brought the share of its sender. */
    default void onShare(NodeId peer, int share) {}

    /** The time that its answers carry; 0 for none. */
    default long confirmedMillis() {
        return 0;
    }

    /** An answer has brought the time of its sender. */
    default void onTime(long clusterMillis) {}

    static Receiver of(Router router) {
        return new Receiver() {
            @Override
            public void onRequest(NodeId from, PeerRequest request, Duration timeout, Consumer<PeerReply> answer) {
                router.onPeerRequest(from, request, timeout, answer);
            }

            @Override
            public void onReply(NodeId peer, long connection, long operationId, PeerReply reply) {
                router.peers().onReply(peer, connection, operationId, reply);
            }

            @Override
            public int share() {
                return router.share();
            }

            @Override
            public void onShare(NodeId peer, int share) {
                router.peers().onShare(peer, share);
            }

            @Override
            public long confirmedMillis() {
                return router.time().confirmedMillis();
            }

            @Override
            public void onTime(long clusterMillis) {
                router.time().heard(clusterMillis);
            }

            @Override
            public void onConnectionLost(NodeId peer, long connection) {
                router.onConnectionLost(peer, connection);
            }
        };
    }
}
