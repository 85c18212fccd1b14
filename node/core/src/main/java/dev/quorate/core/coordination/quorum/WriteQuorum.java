package dev.quorate.core.coordination.quorum;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgements of one write, by position in the key's row: an owner and its fallback count as one. Confined to
 * the coordinator's event loop.
 */
public final class WriteQuorum {
    public enum WriteDecision {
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
    private final @Nullable Consistency level;
    // For a joint quorum, a bit for each position of an old owner, and how many of these are required.
    private int old;
    private int requiredOfOld;
    private boolean superseded;
    // One bit for each position.
    private int held;
    private int heldByOwner;
    private int lost;
    private int ownerFailed;
    private boolean settled;

    WriteQuorum(int positions, int required, int ownersRequired) {
        this(positions, ANYWHERE, required, ownersRequired, null);
    }

    /**
     * @param counted for a local quorum, a bit for each position in the coordinator's datacenter
     * @param level from which {@code required} was computed; null for a number
     */
    WriteQuorum(int positions, int counted, int required, int ownersRequired, @Nullable Consistency level) {
        this.level = level;
        this.counted = counted;
        this.positions = positions;
        this.required = required;
        this.ownersRequired = ownersRequired;
        this.acknowledged = new ArrayList<>(positions);
    }

    /** Also requires so many of the first positions, which are those of the old owners (rules.md H1). */
    WriteQuorum jointly(int oldOwners, int requiredOfThem) {
        old = (1 << oldOwners) - 1;
        requiredOfOld = requiredOfThem;
        return this;
    }

    /** Returns an empty quorum for the same request under the present phase. */
    public WriteQuorum successor(QuorumSizes sizes, Key key, List<NodeId> owners) {
        return sizes.forWrite(key, level, isLocal(), required, Math.min(ownersRequired, owners.size()), owners);
    }

    /** The write continues under another phase, in which the positions may have other owners. */
    public void supersede() {
        superseded = true;
    }

    public boolean isSuperseded() {
        return superseded;
    }

    public int required() {
        return required;
    }

    /** Whether these positions include a majority of the old owners: of all, or of those that count. True if there are none. */
    public boolean includeOldMajority(int bits, boolean ofAll) {
        int judges = ofAll ? old : old & counted;
        return judges == 0 || 2 * Integer.bitCount(bits & judges) > Integer.bitCount(judges);
    }

    /** Adds the cause if the old owners are what is missing. */
    public Failure explain(Failure notMet) {
        return count(held & old) >= requiredOfOld
                ? notMet
                : notMet.with(
                        "cause",
                        "while the replicas are raised, a write also needs " + requiredOfOld + " of the " + count(old)
                                + " old owners, and " + count(held & old) + " stored it");
    }

    /** @param asOwner false for a fallback */
    public WriteDecision acknowledged(int position, NodeId node, boolean asOwner) {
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
    public WriteDecision ownerFailed(int position) {
        ownerFailed |= 1 << position;
        return decide();
    }

    /** Neither the owner nor a fallback can store the write. */
    public WriteDecision lost(int position) {
        lost |= 1 << position;
        ownerFailed |= 1 << position;
        return decide();
    }

    public boolean isLocal() {
        return counted != ANYWHERE;
    }

    public boolean counts(int position) {
        return (counted & 1 << position) != 0;
    }

    private int count(int bits) {
        return Integer.bitCount(bits & counted & (1 << positions) - 1);
    }

    public boolean isHeld(int position) {
        return (held & 1 << position) != 0;
    }

    public boolean isSettled() {
        return settled;
    }

    public List<NodeId> acknowledged() {
        return acknowledged;
    }

    /** Stays below the quorum while fallbacks stand in for required old owners, so that such a write is not reported as strict. */
    public int primaries() {
        int missingOfOld = requiredOfOld - count(heldByOwner & old);
        return missingOfOld > 0 ? Math.min(count(heldByOwner), required - missingOfOld) : count(heldByOwner);
    }

    private boolean suffice(int stored, int storedByOwners) {
        return count(stored) >= required
                && count(storedByOwners) >= ownersRequired
                && count(stored & old) >= requiredOfOld
                && count(storedByOwners & old) >= Math.min(ownersRequired, requiredOfOld);
    }

    private WriteDecision decide() {
        if (settled) {
            return WriteDecision.WAIT;
        }
        boolean met = suffice(held, heldByOwner);
        boolean outOfReach = !suffice(~lost | held, ~ownerFailed | heldByOwner);
        if (!met && !outOfReach) {
            return WriteDecision.WAIT;
        }
        settled = true;
        return met ? WriteDecision.MET : WriteDecision.OUT_OF_REACH;
    }
}
