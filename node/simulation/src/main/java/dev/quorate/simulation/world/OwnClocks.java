package dev.quorate.simulation.world;

import dev.quorate.core.membership.Electorate;
import dev.quorate.core.model.NodeId;
import java.util.List;

/**
 * Each node goes by the clock of its machine. The other protocols must bear clocks that differ, which a cluster that
 * agrees on the time would seldom ask of them.
 */
public final class OwnClocks implements Electorate {
    @Override
    public List<NodeId> of(NodeId self, List<NodeId> members) {
        return List.of(self);
    }
}
