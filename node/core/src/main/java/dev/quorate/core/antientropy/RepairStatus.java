package dev.quorate.core.antientropy;

import dev.quorate.core.model.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of anti-entropy on this node, for operators.
 *
 * @param recoveringSlots whose reads this node does not answer yet
 * @param suspectLeaves leaves that have to be computed again
 * @param scrubbedLeaves in this round of the scrub
 * @param damagedRecords that the scrub has found since the process started
 */
public record RepairStatus(
        int recoveringSlots, int suspectLeaves, int scrubbedLeaves, long damagedRecords, List<PeerStatus> peers) {
    /** That of a node, from those of its shards. */
    public static RepairStatus sum(List<RepairStatus> shards) {
        SortedMap<NodeId, PeerStatus> peers = new TreeMap<>();
        shards.forEach(shard -> shard.peers.forEach(peer -> peers.merge(peer.node, peer, PeerStatus::plus)));
        return new RepairStatus(
                shards.stream().mapToInt(RepairStatus::recoveringSlots).sum(),
                shards.stream().mapToInt(RepairStatus::suspectLeaves).sum(),
                shards.get(0).scrubbedLeaves,
                shards.stream().mapToLong(RepairStatus::damagedRecords).sum(),
                List.copyOf(peers.values()));
    }

    /**
     * One peer with which this node shares slots.
     *
     * @param state in one word
     * @param lastCompleteMillisAgo -1 if no exchange was completed yet
     * @param keysLeft records that the exchange under way has still to compare
     * @param millisLeft estimated from its pace; -1 if unknown
     * @param pulled records fetched, over all exchanges of this process
     * @param pushed records sent
     * @param repairPending whether an operator's repair waits for an exchange that began after it
     * @param problem why the last exchange was not completed; empty if it was
     */
    public record PeerStatus(
            NodeId node,
            Activity state,
            int sharedSlots,
            int recoveringSlots,
            long lastCompleteMillisAgo,
            int slotsDone,
            int slotsInExchange,
            long keysLeft,
            long millisLeft,
            long comparedKeys,
            long pulled,
            long pushed,
            long completedExchanges,
            boolean repairPending,
            String problem) {
        /** An exchange of the node is complete when those of all its shards are. */
        PeerStatus plus(PeerStatus other) {
            boolean timeIsKnown = knowsTimeLeft() && other.knowsTimeLeft();
            return new PeerStatus(
                    node,
                    state.compareTo(other.state) > 0 ? state : other.state,
                    sharedSlots + other.sharedSlots,
                    recoveringSlots + other.recoveringSlots,
                    lastCompleteMillisAgo < 0 || other.lastCompleteMillisAgo < 0
                            ? -1
                            : Math.max(lastCompleteMillisAgo, other.lastCompleteMillisAgo),
                    slotsDone + other.slotsDone,
                    slotsInExchange + other.slotsInExchange,
                    keysLeft + other.keysLeft,
                    timeIsKnown ? Math.max(millisLeft, other.millisLeft) : -1,
                    comparedKeys + other.comparedKeys,
                    pulled + other.pulled,
                    pushed + other.pushed,
                    Math.min(completedExchanges, other.completedExchanges),
                    repairPending || other.repairPending,
                    problem.isEmpty() ? other.problem : problem);
        }

        private boolean knowsTimeLeft() {
            return state != Activity.EXCHANGING || millisLeft >= 0;
        }
    }

    /** The present activity with a peer. Of several shards, the last in this order counts. */
    public enum Activity {
        WAITING,
        EXCHANGING,
        UNREACHABLE
    }
}
