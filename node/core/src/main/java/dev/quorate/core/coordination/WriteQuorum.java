package dev.quorate.core.coordination;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * The acknowledgements of one write, by position in the key's row: an owner and its fallback count as one. Confined to
 * the coordinator's event loop.
 */
final class WriteQuorum {
    enum WriteDecision {
        WAIT,
        /** Exactly once: enough nodes have stored it durably. */
        MET,
        /** Exactly once: so many positions failed that the quorum cannot be reached. */
        OUT_OF_REACH
    }

    /** For a quorum to which all datacenters count. */
    static final int ANYWHERE = -1;

    private final int positions;
    private final int counted;
    private final int required;
    private final int ownersRequired;
    private final List<NodeId> acknowledged;
    // One bit for each position.
    private int held;
    private int heldByOwner;
    private int lost;
    private int ownerFailed;
    private boolean settled;

    WriteQuorum(int positions, int required, int ownersRequired) {
        this(positions, ANYWHERE, required, ownersRequired);
    }

    /** @param counted for a local quorum, a bit for each position in the coordinator's datacenter */
    WriteQuorum(int positions, int counted, int required, int ownersRequired) {
        this.counted = counted;
        this.positions = positions;
        this.required = required;
        this.ownersRequired = ownersRequired;
        this.acknowledged = new ArrayList<>(positions);
    }

    /** @param asOwner false for a fallback */
    WriteDecision acknowledged(int position, NodeId node, boolean asOwner) {
        // The network may deliver twice; a node counts once.
        if (counts(position) && !acknowledged.contains(node)) {
            acknowledged.add(node);
        }
        Check.state(position >= 0 && position < positions, "an acknowledgement for no position of the row");
        held |= 1 << position;
        if (asOwner) {
            heldByOwner |= 1 << position;
        }
        return decide();
    }

    /** The owner does not store the write; a fallback still may. */
    WriteDecision ownerFailed(int position) {
        ownerFailed |= 1 << position;
        return decide();
    }

    /** Neither the owner nor a fallback can store the write. */
    WriteDecision lost(int position) {
        lost |= 1 << position;
        ownerFailed |= 1 << position;
        return decide();
    }

    boolean isLocal() {
        return counted != ANYWHERE;
    }

    boolean counts(int position) {
        return (counted & 1 << position) != 0;
    }

    private int count(int bits) {
        return Integer.bitCount(bits & counted & (1 << positions) - 1);
    }

    boolean isHeld(int position) {
        return (held & 1 << position) != 0;
    }

    boolean isSettled() {
        return settled;
    }

    List<NodeId> acknowledged() {
        return acknowledged;
    }

    int primaries() {
        return count(heldByOwner);
    }

    private WriteDecision decide() {
        if (settled) {
            return WriteDecision.WAIT;
        }
        boolean met = count(held) >= required && primaries() >= ownersRequired;
        boolean outOfReach = count(~lost | held) < required || count(~ownerFailed | heldByOwner) < ownersRequired;
        if (!met && !outOfReach) {
            return WriteDecision.WAIT;
        }
        settled = true;
        return met ? WriteDecision.MET : WriteDecision.OUT_OF_REACH;
    }
}
