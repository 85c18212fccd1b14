package dev.quorate.core.scaling;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A member that may own slots, with what gossip says about it.
 *
 * @param work null if it has announced none
 * @param downFor null unless the members agree that it does not run
 */
public record ScalingMember(
        NodeEntry entry, @Nullable Work work, @Nullable Duration downFor) {
    NodeId id() {
        return entry.id();
    }

    double weight() {
        return entry.placement().weight();
    }

    /** Whether it counts as a node of the cluster: it is not leaving. */
    boolean stays() {
        return entry.status() == NodeStatus.NORMAL;
    }

    boolean isDown() {
        return downFor != null;
    }
}
