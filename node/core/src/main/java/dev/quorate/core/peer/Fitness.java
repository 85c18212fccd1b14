package dev.quorate.core.peer;

import dev.quorate.core.model.NodeId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one event loop knows about the speed of its node, for operators and load balancers. The share and the limp are those of the whole node; the
 * delays are this loop's moving averages over half a second.
 *
 * @param share from 0 to {@link OwnerOrder#FULL_SHARE}: how many of its keys the node asks for
 * @param limp why the share is 0; null if it is not, or if the node has just started or is stopping
 * @param latePeers those that answer this node's pings much later than the others, ascending
 * @param hasFitPeer whether a peer that is not known to be dead has announced a share above 0, or may have one since this node was cut off
 */
public record Fitness(
        int share,
        @Nullable Limp limp,
        Duration diskDelay,
        Duration pauseDelay,
        Duration networkDelay,
        List<NodeId> latePeers,
        boolean hasFitPeer) {

    /** What makes a node slow. */
    public enum LimpCause {
        /** Writes wait long for the sync of the log. */
        DISK,
        /** Puts are refused for lack of space. */
        FULL_DISK,
        /** The process or one of its event loops does not run at times. */
        PAUSES,
        /** A majority of the peers answers late. */
        NETWORK,
        /** A majority of the peers does not answer. */
        CUT_OFF
    }

    /**
     * Why a node is much slower than its peers.
     *
     * @param longest the longest recent sync, pause or lag; zero for {@link LimpCause#FULL_DISK} and {@link LimpCause#CUT_OFF}
     * @param others the delay that a majority of the nodes stays within
     */
    public record Limp(LimpCause cause, Duration longest, Duration others) {}

    /** Whether a load balancer should send calls here. If no node is better, each has to serve. */
    public boolean isFit() {
        return share > 0 || !hasFitPeer;
    }
}
