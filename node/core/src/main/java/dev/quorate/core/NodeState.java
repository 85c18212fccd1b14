package dev.quorate.core;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.ring.RingState;

/** The phases of a node's process. */
public enum NodeState {
    /** Loading; answers no clients. */
    STARTING,
    READY,
    /** Completes operations under way, accepts no new ones from clients, and still serves peers if it has been ready. */
    DRAINING,
    /** Its disk is a copy from before the floor, or was given up, so it serves neither clients nor peers (rules.md G10). */
    OLD_COPY;

    /** Whether a peer gets more than pings and the ring: the node has loaded, both are members, and the peer's disk was not given up (rules.md Y6). */
    boolean servesPeer(NodeContext node, NodeId peer) {
        RingState ring = node.ring().state();
        return this != STARTING
                && this != OLD_COPY
                && ring.isActive(node.self())
                && ring.isActive(peer)
                && !ring.isVacant(peer);
    }
}
