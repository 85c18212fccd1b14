package dev.quorate.simulation.world;

import dev.quorate.core.model.NodeId;
import java.util.Arrays;
import java.util.List;

/**
 * Records when each node last could not count on each other one, because of a fault of that node or of the paths between them. The checkers excuse a weaker
 * result only if this shows its cause. It is updated around every step of a fault, when a write goes to a fallback, and whenever it is asked.
 */
public final class Reachability {
    private final SimWorld world;
    private final MachineRoom room;
    private final FaultyPaths network;
    // By the machine that asks and the one that is asked, in the time of the world.
    private final long[][] lastImpairedNanos;

    Reachability(SimWorld world, int machines, MachineRoom room, FaultyPaths network) {
        this.world = world;
        this.room = room;
        this.network = network;
        this.lastImpairedNanos = new long[machines + 1][machines + 1];
        Arrays.stream(lastImpairedNanos).forEach(row -> Arrays.fill(row, Long.MIN_VALUE));
    }

    /** Notes the present state. A machine without a process coordinates nothing, and so lacks nobody. */
    public void update() {
        for (int asked = 1; asked < lastImpairedNanos.length; asked++) {
            SimProcess owner = room.process(asked);
            boolean answers = owner != null && owner.isUnimpaired();
            for (int asking = 1; asking < lastImpairedNanos.length; asking++) {
                SimProcess coordinator = room.process(asking);
                if (coordinator != null && !(answers && (asking == asked || reaches(coordinator, asked)))) {
                    lastImpairedNanos[asking][asked] = world.now();
                }
            }
        }
    }

    private boolean reaches(SimProcess coordinator, int machine) {
        NodeId peer = new NodeId(machine);
        return network.isClear(coordinator.machine(), machine)
                && network.isClear(machine, coordinator.machine())
                && !coordinator.anyShard(shard -> !shard.replica().node().reachable(peer));
    }

    /** Whether a majority of these owners has been at the service of that machine all the time since then. */
    public boolean hadMajority(int machine, List<NodeId> owners, long sinceNanos) {
        long unimpaired = owners.stream()
                .filter(owner -> lastImpairedNanos[machine][owner.number()] < sinceNanos)
                .count();
        return 2 * unimpaired > owners.size();
    }
}
