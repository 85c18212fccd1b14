package dev.quorate.core.coordination.read;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that one read may ask, best first: this node, the reachable owners in its datacenter, those in others, then fallbacks. Among near owners
 * and among far ones, the order of preference decides, unless the view prefers an owner. Peers that are late or
 * on their ramp then move back. This class only chooses; it sends nothing.
 */
final class ReadTargets {
    /** What the coordinator knows about the nodes. It is itself reachable and near. */
    interface NodeView {
        NodeId self();

        boolean isReachable(NodeId other);

        /** See {@link dev.quorate.core.peer.PeerCalls#prefers}. */
        boolean prefers(NodeId one, NodeId other);

        /** See {@link dev.quorate.core.fitness.OwnerRanking#rank}. */
        List<NodeId> rank(List<NodeId> peers, Key key);

        /** Whether the node is in the coordinator's datacenter. */
        boolean isNear(NodeId other);
    }

    private final NodeView view;
    private final List<NodeId> owners;
    private final boolean localQuorum;
    private final List<NodeId> nodes;
    private final int reachableOwners;
    /** For each fallback, the position of its owner. Null without fallbacks, as in most reads. */
    private @Nullable List<Integer> fallbackPositions;

    private int taken;

    /** @param owners those that count for the quorum, in the order of preference; a position is an index in this list */
    ReadTargets(NodeView view, Key key, List<NodeId> owners, boolean localQuorum) {
        this.view = view;
        this.owners = owners;
        this.localQuorum = localQuorum;
        this.nodes = reachableInOrder(view, key, owners);
        this.reachableOwners = nodes.size();
    }

    static List<NodeId> reachableInOrder(NodeView view, Key key, List<NodeId> owners) {
        NodeId self = view.self();
        List<NodeId> ordered = new ArrayList<>(owners.size());
        if (owners.contains(self)) {
            ordered.add(self);
        }
        int firstPeer = ordered.size();
        int firstFar = firstPeer;
        for (int position = 0; position < owners.size(); position++) {
            NodeId owner = owners.get(position);
            if (!owner.equals(self) && view.isReachable(owner)) {
                boolean near = view.isNear(owner);
                int place = near ? firstPeer : firstFar;
                int end = near ? firstFar++ : ordered.size();
                while (place < end && !view.prefers(owner, ordered.get(place))) {
                    place++;
                }
                ordered.add(place, owner);
            }
        }
        List<NodeId> peers = ordered.subList(firstPeer, ordered.size());
        List<NodeId> ranked = view.rank(peers, key);
        if (ranked != peers) {
            Collections.copy(peers, ranked);
        }
        return ordered;
    }

    /**
     * Adds a fallback for the owner at a position, and returns false if none is left.
     *
     * @param candidates the fallbacks of that owner, best first
     */
    boolean addFallback(int position, List<NodeId> candidates) {
        NodeId fallback = choose(candidates);
        if (fallback == null) {
            return false;
        }
        if (fallbackPositions == null) {
            fallbackPositions = new ArrayList<>(owners.size());
        }
        fallbackPositions.add(position);
        nodes.add(fallback);
        return true;
    }

    private @Nullable NodeId choose(List<NodeId> candidates) {
        // A coordinator that does not own the key asks itself first.
        if (!nodes.contains(view.self())) {
            return view.self();
        }
        for (NodeId candidate : candidates) {
            boolean counts = !localQuorum || view.isNear(candidate);
            if (counts && !nodes.contains(candidate) && view.isReachable(candidate)) {
                return candidate;
            }
        }
        return null;
    }

    int size() {
        return nodes.size();
    }

    int reachableOwners() {
        return reachableOwners;
    }

    /** Marks the first targets as asked, all before any of them can fail and call for the next one. */
    void takeFirst(int count) {
        taken = count;
    }

    boolean hasNext() {
        return taken < nodes.size();
    }

    /** Marks one more target as asked, and returns its index. */
    int takeNext() {
        return taken++;
    }

    List<NodeId> all() {
        return nodes;
    }

    List<NodeId> taken() {
        return nodes.subList(0, taken);
    }

    NodeId node(int index) {
        return nodes.get(index);
    }

    boolean isFallback(int index) {
        return index >= reachableOwners;
    }

    /** The position of the owner that this target is, or stands in for. */
    int position(int index) {
        List<Integer> positions = fallbackPositions;
        return isFallback(index) && positions != null
                ? positions.get(index - reachableOwners)
                : owners.indexOf(nodes.get(index));
    }
}
