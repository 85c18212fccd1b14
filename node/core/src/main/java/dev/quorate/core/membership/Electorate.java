package dev.quorate.core.membership;

import dev.quorate.core.model.NodeId;
import java.util.List;

/**
 * Chooses the nodes whose wall clocks decide the time of a node. A node of this release asks all members, so that a minority of wrong clocks does no
 * harm (clocks.md Z1). A node of release 1.0.0 goes by its own clock, which the simulation reproduces with another electorate.
 */
@FunctionalInterface
public interface Electorate {
    Electorate ALL_MEMBERS = (self, members) -> members;

    List<NodeId> of(NodeId self, List<NodeId> members);
}
