package dev.quorate.core.membership;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Heartbeat;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.RingState;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds out that this node's disk has gone back to a snapshot of its latest run, which heartbeats cannot tell from a crash (rules.md A25). In each
 * answer to gossip, a member says how far its own log is synced, and how far that of the asking member was. Confined to the event loop.
 */
final class LogPositions {
    private enum Finding {
        /** No peer has remembered more than the disk holds. */
        UNSUSPECTED,
        /** The disk has gone back, and a further restart would not know that yet. */
        ROLLED_BACK,
        /** The disk is new, or its slots are durably marked as recovering, so it does not matter what peers remember. */
        RECOVERING
    }

    private final NodeContext node;
    private final Membership.Host host;
    private final MembershipListener listener;
    private final long replayedLsn;
    private final SortedMap<NodeId, Long> lsnsOfPeers = new TreeMap<>();
    private final SortedSet<NodeId> compared = new TreeSet<>();
    private Finding finding;

    /** Create it before the process writes anything. */
    LogPositions(NodeContext node, long boot, Membership.Host host, MembershipListener listener) {
        this.node = node;
        this.host = host;
        this.listener = listener;
        this.replayedLsn = node.storage().syncedLsn();
        this.finding = replayedLsn == 0 || Heartbeat.startNo(boot) == 1 ? Finding.RECOVERING : Finding.UNSUSPECTED;
        node.ring().onChange((before, now) -> {
            lsnsOfPeers
                    .keySet()
                    .removeIf(
                            peer -> !now.isActive(peer) || !diskOf(peer, before).equals(diskOf(peer, now)));
            compared.removeIf(peer -> !now.isActive(peer));
        });
    }

    private static String diskOf(NodeId member, RingState ring) {
        NodeEntry entry = ring.node(member);
        return entry == null ? "" : entry.uuid();
    }

    /** What to tell the peer of this node's log. It is 0 while the peer may hold the only evidence of a rollback, which the number would replace. */
    long ownLsnFor(NodeId peer) {
        boolean settled = finding == Finding.RECOVERING || finding == Finding.UNSUSPECTED && compared.contains(peer);
        return settled ? node.storage().syncedLsn() : 0;
    }

    /** 0 if the peer has told this process nothing. */
    long lsnOf(NodeId peer) {
        return lsnsOfPeers.getOrDefault(peer, 0L);
    }

    void answered(NodeId peer, PeerReply.GossipReply reply) {
        if (reply.syncedLsn() != 0) {
            lsnsOfPeers.put(peer, reply.syncedLsn());
        }
        // Only the peer's first answer is sure to speak of a former process.
        if (compared.add(peer) && finding == Finding.UNSUSPECTED && reply.askersLsn() > replayedLsn) {
            finding = Finding.ROLLED_BACK;
            listener.foundShorterLog(peer, replayedLsn, reply.askersLsn());
            host.foundOldCopy();
        }
    }

    /** All slots are durably marked as recovering, for whatever reason. */
    void recovers() {
        finding = Finding.RECOVERING;
    }
}
