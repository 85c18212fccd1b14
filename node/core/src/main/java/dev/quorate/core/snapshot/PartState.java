package dev.quorate.core.snapshot;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.RecoveringSlots;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.topology.RestoredRing;
import dev.quorate.core.transfer.HeldSlots;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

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
        BitSet recovering = new BitSet();
        if (recovers && ring.table().width() > 1) {
            ShardEntries entries = ShardEntries.toRead(meta, ring);
            recovering.or(RecoveringSlots.storedIn(entries));
            recovering.or(ownedButNotHeld(node, entries));
        }
        return new PartState(ring, new PartReport(node, ring.version(), recovering));
    }

    /**
     * A node on a new or older disk may learn of slots that it has never received. It stores the ring first and marks them as recovering afterwards, so a
     * copy may fall in between. A start finds them in the same way (rules.md B4).
     */
    private static BitSet ownedButNotHeld(NodeId node, ShardEntries entries) {
        SlotTable table = entries.ring().table();
        BitSet slots = new BitSet();
        IntStream.range(0, table.slots()).filter(slot -> table.owns(node, slot)).forEach(slots::set);
        slots.andNot(HeldSlots.storedIn(entries));
        return slots;
    }
}
