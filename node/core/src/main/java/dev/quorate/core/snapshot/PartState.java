package dev.quorate.core.snapshot;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.RecoveringSlots;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.topology.RestoredRing;
import java.util.BitSet;
import java.util.List;

/** The ring of a part, and its report. Both come from the copy and not from the running node, whose state may have changed since (rules.md B2). */
public record PartState(RingState ring, PartReport report) {
    /**
     * @param first the ring with which the node was founded or admitted, which its storage does not hold
     * @param recovers false if the node's configuration lets no slot count as recovering
     * @param meta all entries of that table in the copy
     */
    public static PartState read(NodeId node, RingState first, boolean recovers, List<Storage.Entry> meta) {
        RingState ring = RestoredRing.storedIn(meta)
                .filter(stored -> stored.version().compareTo(first.version()) > 0)
                .orElse(first);
        BitSet recovering = recovers ? RecoveringSlots.storedIn(ShardEntries.toRead(meta, ring)) : new BitSet();
        return new PartState(ring, new PartReport(node, ring.version(), recovering));
    }
}
