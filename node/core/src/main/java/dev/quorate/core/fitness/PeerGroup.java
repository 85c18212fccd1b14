package dev.quorate.core.fitness;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.ring.NodeEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The few peers with which a node compares itself, so that the cost of pings does not grow with the cluster. A majority is always one of the group
 * with this node in it. Confined to the event loop.
 */
final class PeerGroup {
    private static final int MOST_PEERS = 4;
    private static final long CHOSEN_FOR_NANOS = Duration.ofSeconds(1).toNanos();

    /** Less than the silence after which a peer is given up. So a peer that was heard within it proves that this node is not cut off. */
    private static final long LATELY_NANOS = Duration.ofMillis(500).toNanos();

    /** A peer that has been silent for so long may have recovered from whatever it announced last. */
    private static final long OUTDATED_NANOS = Duration.ofSeconds(3).toNanos();

    private static final long ROUTE_KEPT_NANOS = Duration.ofMinutes(5).toNanos();

    private final NodeContext node;
    private final PeerCalls peers;
    private List<NodeId> members = List.of();
    private long chosenAtNanos;
    private long routesKeptSinceNanos;

    PeerGroup(NodeContext node) {
        this.node = node;
        this.peers = node.peers();
        this.routesKeptSinceNanos = node.clock().nanos();
    }

    /**
     * Peers that answer come first, so that a node does not limp because a few neighbours have lost their power. Then come those of this datacenter,
     * those on other hosts, which do not share this node's disk or processors, and the next ids.
     */
    void choose(long nowNanos) {
        if (!members.isEmpty() && nowNanos - chosenAtNanos < CHOSEN_FOR_NANOS) {
            return;
        }
        chosenAtNanos = nowNanos;
        NodeEntry own = node.ring().state().node(node.self());
        String host = own == null ? "" : own.placement().host();
        Predicate<NodeEntry> isFar = entry -> own != null && !own.placement().sharesDatacenterWith(entry.placement());
        members = node.ring().state().active().stream()
                .filter(entry -> !entry.id().equals(node.self()))
                .sorted(Comparator.<NodeEntry>comparingInt(entry -> doubtAbout(entry.id(), nowNanos))
                        .thenComparing(isFar::test)
                        .thenComparing(entry -> entry.placement().host().equals(host))
                        .thenComparing(entry -> entry.id().compareTo(node.self()) < 0))
                .limit(MOST_PEERS)
                .map(NodeEntry::id)
                .toList();
        peers.monitor(members);
        if (nowNanos - routesKeptSinceNanos >= ROUTE_KEPT_NANOS) {
            routesKeptSinceNanos = nowNanos;
            // Routes between datacenters change for good. Within one, a longer way is a fault for as long as it lasts.
            node.ring().state().active().stream().filter(isFar).forEach(entry -> peers.acceptDistance(entry.id()));
        }
    }

    /** A node that is cut off keeps its silent peers, since it can only compare itself with those whose delay it knows. */
    private int doubtAbout(NodeId peer, long nowNanos) {
        if (peers.answering(peer) && (members.contains(peer) || peers.heardSince(peer, nowNanos - LATELY_NANOS))) {
            return 0;
        }
        return isDead(peer) ? 3 : peers.delayNanos(peer) == PeerReply.Pong.NO_DELAY ? 2 : 1;
    }

    List<NodeId> members() {
        return members;
    }

    /** The lag within which a majority answers; at least the cap if none does. */
    long networkNanos() {
        long[] lags = new long[members.size() + 1];
        for (int i = 0; i < members.size(); i++) {
            NodeId peer = members.get(i);
            lags[i] = peers.answering(peer) ? peers.lagNanos(peer) : Delays.CAP_NANOS;
        }
        Arrays.sort(lags);
        return lags[majority() - 1];
    }

    /**
     * Returns the delay that a majority stays within, if each of them is that fast; otherwise -1. A silent peer counts with its last delay, since this
     * node may be the one that is cut off, and as fast once that is outdated. A dead peer has none.
     */
    long majorityDelayNanos(LongPredicate fast) {
        List<Long> delays = new ArrayList<>(members.size());
        for (NodeId peer : members) {
            long delayNanos = mayHaveRecovered(peer) ? 0 : peers.delayNanos(peer);
            if (delayNanos != PeerReply.Pong.NO_DELAY && fast.test(delayNanos)) {
                delays.add(delayNanos);
            }
        }
        delays.sort(null);
        return delays.size() < majority() ? -1 : delays.get(majority() - 1);
    }

    /** This node counts too. Behind a busy line, a peer answers whatever its lag. */
    boolean hasAnsweringMajority() {
        int answering = 1;
        for (NodeId peer : members) {
            answering += peers.answering(peer) ? 1 : 0;
        }
        return answering >= majority();
    }

    boolean hasFitPeer() {
        return members.stream().anyMatch(peer -> !isDead(peer) && (peers.share(peer) > 0 || mayHaveRecovered(peer)));
    }

    /** Otherwise a node that was cut off while its peers were slow, or had just started, would ask for calls until it is connected again. */
    private boolean mayHaveRecovered(NodeId peer) {
        return !peers.answering(peer)
                && peers.delayNanos(peer) != PeerReply.Pong.NO_DELAY
                && !peers.heardSince(peer, node.clock().nanos() - OUTDATED_NANOS)
                && networkNanos() >= Delays.CAP_NANOS;
    }

    private boolean isDead(NodeId peer) {
        return !peers.connected(peer) && peers.delayNanos(peer) == PeerReply.Pong.NO_DELAY;
    }

    private int majority() {
        return (members.size() + 1) / 2 + 1;
    }
}
