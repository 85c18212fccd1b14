package dev.quorate.simulation.world;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeAddresses;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.topology.RestoredRing;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What an operator starts a new cluster from.
 *
 * @param parts at least one; the first gives the ring
 * @param keepsClusterKey true only in tests of the rules that a new key would hide
 */
public record Restore(SimCluster original, List<SimPart> parts, boolean keepsClusterKey) {
    RingState ring() {
        RingState taken = parts.get(0).state().ring();
        SortedMap<NodeId, RestoredRing.NewHome> homes = new TreeMap<>();
        for (Member member : taken.table().members()) {
            String host = "restored-" + member.id();
            homes.put(
                    member.id(),
                    new RestoredRing.NewHome("disk-" + host, new NodeAddresses(host + ":1", host + ":2", host + ":3")));
        }
        return RestoredRing.of(taken, homes);
    }

    /** What {@code kvnode restore} makes of a member's part, or of an empty directory. */
    SimDisk diskOf(NodeId member, RingState restored) {
        SimDisk disk = parts.stream()
                .filter(part -> part.node().equals(member))
                .findFirst()
                .map(part -> part.disk().copy())
                .orElseGet(SimDisk::new);
        disk.apply(RestoredRing.changes(restored), disk.lsn());
        disk.admitted(restored);
        disk.boot(0);
        return disk;
    }
}
