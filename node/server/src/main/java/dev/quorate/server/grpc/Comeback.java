package dev.quorate.server.grpc;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;

/** What a member tells a node whose disk it refuses. The member decides, because the ring on that disk may be older than the setting replace-after. */
public enum Comeback {
    /** The node waits for an operator. */
    NONE,
    /** The node sets its data aside and asks for admission. That data may hold the only copy of some writes. */
    KEEPING_DATA,
    /** The same, but the other owners have all writes that two nodes acknowledged, so the node may delete that data later. */
    DATA_EXPENDABLE;

    /** For a node that has left this ring, or was removed from it. An operator's replacement may have been unsafe. */
    public static Comeback afterRemoval(RingState ring, NodeId node) {
        if (ring.statusOf(node) != NodeStatus.REMOVED || !ring.scaling().replaces()) {
            return NONE;
        }
        return ring.replacements().awaits(node) ? DATA_EXPENDABLE : KEEPING_DATA;
    }
}
