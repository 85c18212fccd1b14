package dev.quorate.core.link;

import dev.quorate.core.node.NodeServices;
import java.time.Duration;

/**
 * The latest ring of a linked cluster at which this node is known to have still been a member of its own. Records are sent under that ring. A node that is
 * cut off from its cluster may have been given up, and the other cluster's floor then refuses what it holds (rules.md Y8). Confined to the event loop.
 */
final class MembershipProof {
    private final NodeServices whole;
    private final Duration timeout;
    private long provenAsOf;
    private boolean asking;
    private boolean refused;

    MembershipProof(NodeServices whole, Duration timeout) {
        this.whole = whole;
        this.timeout = timeout;
    }

    /** Asks this cluster's voters if the other cluster has a later ring than the last proof. They answer only members. */
    void renew(long theirRing) {
        if (!asking && theirRing > provenAsOf) {
            asking = true;
            whole.readRing(timeout, own -> {
                asking = false;
                refused = own == 0;
                provenAsOf = refused ? provenAsOf : theirRing;
            });
        }
    }

    /** 0 before the first proof. */
    long asOf() {
        return provenAsOf;
    }

    /** Whether the voters did not answer the last question. */
    boolean isRefused() {
        return refused;
    }
}
