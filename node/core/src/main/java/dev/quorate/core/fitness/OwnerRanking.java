package dev.quorate.core.fitness;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.OwnerOrder;
import dev.quorate.core.peer.PeerCalls;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies {@link OwnerOrder} to what one event loop knows about itself and its peers. Confined to the event loop. */
public final class OwnerRanking {
    private final NodeContext node;
    private final PeerCalls peers;
    private final FitnessMonitor monitor;

    public OwnerRanking(NodeContext node, FitnessMonitor monitor) {
        this.node = node;
        this.peers = node.peers();
        this.monitor = monitor;
    }

    /**
     * Returns the same list if no owner lags or is on its ramp, as in a healthy cluster.
     *
     * @param owners reachable ones, in the order that holds among equals. It has settled the datacenters already
     */
    public List<NodeId> rank(List<NodeId> owners, Key key) {
        if (owners.size() < 2 || areAllFit(owners)) {
            return owners;
        }
        List<NodeId> ranked = new ArrayList<>(owners.size());
        for (int place : OwnerOrder.order(standings(owners), OwnerOrder.draw(key.bytes()), false)) {
            ranked.add(owners.get(place));
        }
        return ranked;
    }

    /** Whether a call that waits at one of these owners is worth a second attempt at the other. */
    public boolean isWorthHedging(NodeId waiting, NodeId other, List<NodeId> owners) {
        List<OwnerOrder.Owner> all = standings(owners);
        return OwnerOrder.isWorthHedging(all.get(owners.indexOf(waiting)), all.get(owners.indexOf(other)), all);
    }

    /** The best other owner, if this node limps and that one is fit and answers; else null. */
    public @Nullable NodeId relief(List<NodeId> owners, Key key) {
        if (!monitor.limps()) {
            return null;
        }
        for (NodeId owner : rank(reachablePeers(owners), key)) {
            if (peers.share(owner) > 0 && !peers.isQuiet(owner)) {
                return owner;
            }
        }
        return null;
    }

    /** Whether a client is better off at another of these owners: this node limps, and one of them is fit, or it reaches none. */
    public boolean sendsAway(List<NodeId> owners) {
        if (!monitor.limps()) {
            return false;
        }
        List<NodeId> others = reachablePeers(owners);
        return others.isEmpty()
                ? !owners.equals(List.of(node.self()))
                : others.stream().anyMatch(owner -> peers.share(owner) > 0);
    }

    /** Whether this node itself is the slow one. */
    public boolean limps() {
        return monitor.limps();
    }

    /** Whether this node neither limps, nor is on its ramp, nor stops. */
    public boolean hasFullShare() {
        return monitor.share() == OwnerOrder.FULL_SHARE;
    }

    /** The average wait for this node's log. */
    public long ownSyncNanos() {
        return monitor.diskNanos();
    }

    /** The peers whose silence this loop notices without calling them. */
    public List<NodeId> watchedPeers() {
        return monitor.group();
    }

    private List<NodeId> reachablePeers(List<NodeId> owners) {
        return owners.stream()
                .filter(owner -> !owner.equals(node.self()) && peers.reachable(owner))
                .toList();
    }

    private boolean areAllFit(List<NodeId> owners) {
        for (int i = 0; i < owners.size(); i++) {
            NodeId owner = owners.get(i);
            if (owner.equals(node.self()) ? monitor.share() < OwnerOrder.FULL_SHARE : !peers.isFit(owner)) {
                return false;
            }
        }
        return true;
    }

    /** This node has the least lag of its peers: it cannot coordinate faster than the best of them answers. */
    private List<OwnerOrder.Owner> standings(List<NodeId> owners) {
        List<OwnerOrder.Owner> all = new ArrayList<>(owners.size());
        long leastNanos = Long.MAX_VALUE;
        for (NodeId owner : owners) {
            if (!owner.equals(node.self())) {
                OwnerOrder.Owner peer = peers.standing(owner);
                all.add(peer);
                leastNanos = Math.min(leastNanos, peer.lagNanos());
            }
        }
        int own = owners.indexOf(node.self());
        if (own >= 0) {
            all.add(own, new OwnerOrder.Owner(all.isEmpty() ? 0 : leastNanos, monitor.share(), 0, false));
        }
        return all;
    }
}
