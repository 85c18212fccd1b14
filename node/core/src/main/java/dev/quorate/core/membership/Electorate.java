package dev.quorate.core.membership;

import dev.quorate.core.model.NodeId;
import java.util.List;

/**
 * Chooses the nodes whose wall clocks decide the time of a node. A real node asks all members, so that a minority of wrong clocks does no
 * harm (clocks.md Z1). The simulation also lets nodes go by their own clocks, to show that the other protocols bear clocks that differ.
 */
@FunctionalInterface
public interface Electorate {
    Electorate ALL_MEMBERS = (self, members) -> members;

    List<NodeId> of(NodeId self, List<NodeId> members);
}
