package dev.quorate.core.membership;

import dev.quorate.core.membership.MemberView.Verdict;
import dev.quorate.core.model.NodeId;
import java.util.List;

/**
 * Receives the decisions of a node about the others: for logs, and for a simulation that checks the reasons. Called on
 * the event loop.
 */
public interface MembershipListener {
    /** This node got no answer from a member, neither directly nor through other nodes, and accuses it. */
    default void accuses(NodeId accused, long heartbeat) {}

    /** The state of a member has changed for this node. */
    default void judged(NodeId member, Verdict before, Verdict now, List<NodeId> accusers) {}

    /**
     * Other nodes knew a later heartbeat of this node than it had reached: it has a new disk or an older copy, or runs
     * twice.
     */
    default void rolledBack(long own, long known) {}

    /** Follows {@link #rolledBack} unless the disk is new. The node recovers its slots. */
    default void foundOldCopy(long own, long known) {}

    /** A peer remembers that this node's log was synced beyond the end that this process found. The node recovers its slots. */
    default void foundShorterLog(NodeId peer, long ownLsn, long knownLsn) {}

    /** The node's trust in its time has changed, it has set its wall clock aside or uses it again, or the clocks have begun to disagree. */
    default void clockJudged(ClockStatus before, ClockStatus now) {}

    /** The cluster's time has moved by this much against the monotonic clock; back if it is negative. */
    default void timeMoved(long millis) {}
}
