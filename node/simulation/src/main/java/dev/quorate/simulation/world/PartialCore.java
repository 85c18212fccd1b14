package dev.quorate.simulation.world;

import dev.quorate.core.NodeEnvironment;
import dev.quorate.core.membership.Membership;
import dev.quorate.core.membership.MembershipConfig;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.RingState;
import java.time.Duration;
import java.util.function.Consumer;

/** A node that runs one part of core, such as membership or topology, and answers all other requests like a ping. */
public final class PartialCore implements Receiver {
    /** The part that runs. */
    public interface Part {
        /** Returns false if the request is not for this part. */
        boolean onPeerRequest(NodeId from, PeerRequest request, Consumer<PeerReply> answer);
    }

    private final NodeEnvironment ports;
    private final NodeContext node;
    private Part part = (from, request, answer) -> false;

    public PartialCore(NodeId self, RingState ring, NodeEnvironment ports) {
        this.ports = ports;
        this.node = ports.context(self, ring);
    }

    public NodeContext context() {
        return node;
    }

    public CurrentRing ring() {
        return node.ring();
    }

    public PeerCalls peers() {
        return node.peers();
    }

    public void run(Part only) {
        part = only;
    }

    /** Makes gossip and failure detection the part that runs. The caller starts it. */
    public Membership runMembership() {
        Membership.Host idle = new Membership.Host() {
            @Override
            public int load() {
                return 0;
            }

            @Override
            public long ringInUse() {
                return ring().state().version().packed();
            }

            @Override
            public void heardOfRing(NodeId member, long version) {}
        };
        Membership membership = new Membership(node, MembershipConfig.DEFAULTS, ports.boots(), idle, ports.members());
        peers().consult(membership);
        run((from, request, answer) -> {
            if (request instanceof PeerRequest.OfMembership ofMembership) {
                membership.onPeerRequest(from, ofMembership, answer);
                return true;
            }
            return false;
        });
        return membership;
    }

    @Override
    public void onRequest(NodeId from, PeerRequest request, Duration timeout, Consumer<PeerReply> answer) {
        if (!part.onPeerRequest(from, request, answer)) {
            answer.accept(PeerReply.Pong.INSTANCE);
        }
    }

    @Override
    public void onReply(NodeId peer, long connection, long operationId, PeerReply reply) {
        peers().onReply(peer, connection, operationId, reply);
    }

    @Override
    public void onConnectionLost(NodeId peer, long connection) {
        peers().onConnectionLost(peer, connection);
    }
}
