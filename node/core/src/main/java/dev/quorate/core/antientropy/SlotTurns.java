package dev.quorate.core.antientropy;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Lets one exchange at a time read a slot, whichever node leads it. A node that has missed writes takes part in two exchanges with each other owner. They
 * begin together, and would all read and send the same records. No safety rule rests on a turn: it lapses when its exchange has sent no page for a while.
 * Confined to the event loop.
 */
final class SlotTurns {
    private enum TurnKind {
        /** This node leads, and waits for the peer to agree. */
        ASKED,
        READING,
        RECOVERING
    }

    private record SlotTurn(NodeId leader, NodeId responder, TurnKind kind, long heardAtNanos) {
        boolean isOf(NodeId leading, NodeId responding) {
            return leader.equals(leading) && responder.equals(responding);
        }
    }

    private final LocalReplica local;
    private final NodeContext node;
    private final long lapseNanos;
    // By slot. A lapsed one stays until it is replaced.
    private final SortedMap<Integer, SlotTurn> turns = new TreeMap<>();
    // The peers from which this node is fetching slots that recover.
    private final SortedSet<NodeId> recoveringFrom = new TreeSet<>();
    private final Metrics.Counter postponed;

    SlotTurns(LocalReplica local, Duration lapse) {
        this.local = local;
        this.node = local.node();
        this.lapseNanos = lapse.toNanos();
        this.postponed = node.metrics()
                .counter("anti_entropy_slots_postponed_total", "Times a slot was left to another exchange for now");
    }

    /** For a repair that this node leads. The peer has to agree too. */
    boolean ask(int slot, NodeId peer) {
        return isFreeFor(slot, node.self(), peer) && take(slot, node.self(), peer, TurnKind.ASKED);
    }

    /** The peer has agreed. Returns false if this node has given the turn away meanwhile. */
    boolean confirm(int slot, NodeId peer) {
        return isFreeFor(slot, node.self(), peer) && take(slot, node.self(), peer, TurnKind.READING);
    }

    /** Reads wait for a recovery, so it gives way only to that from another peer. */
    boolean recover(int slot, NodeId peer) {
        SlotTurn turn = current(slot);
        boolean taken = turn != null && turn.kind == TurnKind.RECOVERING && !turn.responder.equals(peer);
        return !taken && take(slot, node.self(), peer, TurnKind.RECOVERING);
    }

    /** For a repair that a peer leads. Nodes that ask each other at the same moment would all refuse, so the lower id wins. */
    boolean grant(int slot, NodeId leader) {
        SlotTurn turn = current(slot);
        boolean outranks = turn != null && turn.kind == TurnKind.ASKED && leader.compareTo(node.self()) < 0;
        return (outranks || isFreeFor(slot, leader, node.self()))
                && !isAboutToRecover(slot)
                && take(slot, leader, node.self(), TurnKind.READING);
    }

    /** That exchange goes on with another page. */
    void renew(int slot, NodeId leader, NodeId responder) {
        SlotTurn turn = turns.get(slot);
        if (turn != null && turn.isOf(leader, responder)) {
            take(slot, leader, responder, turn.kind);
        }
    }

    /** The exchange that this node leads has completed the slot. */
    void release(int slot, NodeId peer) {
        turns.computeIfPresent(slot, (same, turn) -> turn.isOf(node.self(), peer) ? null : turn);
    }

    void countPostponed() {
        postponed.increment();
    }

    void recoveryBegan(NodeId peer) {
        recoveringFrom.add(peer);
    }

    /** The exchange that this node has led with that peer is over. */
    void ended(NodeId peer) {
        recoveringFrom.remove(peer);
        turns.values().removeIf(turn -> turn.isOf(node.self(), peer));
    }

    private boolean isAboutToRecover(int slot) {
        return !recoveringFrom.isEmpty() && local.recovering().contains(slot);
    }

    private boolean isFreeFor(int slot, NodeId leader, NodeId responder) {
        SlotTurn turn = current(slot);
        return turn == null || turn.isOf(leader, responder);
    }

    private @Nullable SlotTurn current(int slot) {
        SlotTurn turn = turns.get(slot);
        return turn != null && node.clock().nanos() - turn.heardAtNanos < lapseNanos ? turn : null;
    }

    /** Always returns true. */
    private boolean take(int slot, NodeId leader, NodeId responder, TurnKind kind) {
        turns.put(slot, new SlotTurn(leader, responder, kind, node.clock().nanos()));
        return true;
    }
}
