package dev.quorate.core.membership;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Work;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one member as a node sees it, for operators.
 *
 * @param heartbeat see {@link dev.quorate.core.peer.Heartbeat}
 * @param age since the heartbeat last grew; null if none was received
 * @param accusers members whose accusation of it is valid, perhaps with this node among them
 * @param load 0 to 100, as the member announced it
 * @param work as the member announced it; null if it has not
 */
public record MemberView(
        NodeId node,
        Verdict verdict,
        long heartbeat,
        @Nullable Duration age,
        List<NodeId> accusers,
        int load,
        @Nullable Work work) {

    /** Whether the members agree that it does not run. */
    public boolean isDown() {
        return verdict == Verdict.DOWN || verdict == Verdict.SHUTDOWN;
    }
    /** The state of a member as one node sees it. Only {@code ALIVE} members are sent requests. */
    public enum Verdict {
        ALIVE,
        /** This node gets no answer from the member, though others may. This node sends its requests to other owners. */
        LOCAL_UNREACHABLE,
        /** Members on two hosts got no answer from it, neither directly nor through others. */
        DOWN,
        /** The member announced its shutdown. */
        SHUTDOWN
    }
}
