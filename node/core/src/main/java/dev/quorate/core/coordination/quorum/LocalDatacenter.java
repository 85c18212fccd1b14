package dev.quorate.core.coordination.quorum;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.RingState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tells the nodes of this node's datacenter, the near ones, from the far ones (rules.md D2 and D3). In a cluster of one
 * datacenter no method allocates or searches. Confined to the event loop.
 */
public final class LocalDatacenter {
    private final NodeId self;
    private final SortedSet<NodeId> far = new TreeSet<>();
    private String name = "";

    public LocalDatacenter(NodeId self, CurrentRing ring) {
        this.self = self;
        follow(ring.state());
        ring.onChange((before, now) -> follow(now));
    }

    private void follow(RingState ring) {
        NodeEntry own = ring.node(self);
        name = own == null ? "" : own.placement().datacenter();
        far.clear();
        for (NodeEntry entry : ring.nodes().values()) {
            if (!entry.placement().datacenter().equals(name)) {
                far.add(entry.id());
            }
        }
    }

    public String name() {
        return name;
    }

    public boolean contains(NodeId node) {
        return far.isEmpty() || !far.contains(node);
    }

    /** Keeps their order. */
    public List<NodeId> near(List<NodeId> nodes) {
        return far.isEmpty() ? nodes : select(nodes, true);
    }

    /** Keeps their order. */
    public List<NodeId> far(List<NodeId> nodes) {
        return far.isEmpty() ? List.of() : select(nodes, false);
    }

    private List<NodeId> select(List<NodeId> nodes, boolean near) {
        List<NodeId> selected = new ArrayList<>(nodes.size());
        for (NodeId node : nodes) {
            if (contains(node) == near) {
                selected.add(node);
            }
        }
        return selected;
    }

    /** Keeps the order among the near nodes, and among the far ones. */
    public void sortNearFirst(List<NodeId> nodes) {
        if (!far.isEmpty()) {
            nodes.sort(Comparator.comparing(far::contains));
        }
    }

    /** A bit for each position of the row whose owner is near. */
    int positions(List<NodeId> row) {
        int positions = 0;
        for (int position = 0; position < row.size(); position++) {
            positions |= contains(row.get(position)) ? 1 << position : 0;
        }
        return positions;
    }
}
