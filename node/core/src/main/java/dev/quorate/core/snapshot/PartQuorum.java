package dev.quorate.core.snapshot;

import dev.quorate.core.model.NodeId;
import java.util.Collection;
import java.util.List;

/**
 * The parts that some slots need, so that one of them has each acknowledged write.
 *
 * @param nodes the owners whose parts are complete for these slots, ascending
 * @param buckets the names of those that need so many, ascending
 */
public record PartQuorum(List<NodeId> nodes, int needed, List<String> buckets) {
    public PartQuorum {
        nodes = List.copyOf(nodes);
        buckets = List.copyOf(buckets);
    }

    public boolean isMetBy(Collection<NodeId> withParts) {
        return nodes.stream().filter(withParts::contains).count() >= needed;
    }
}
