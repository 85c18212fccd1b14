package dev.quorate.simulation.workload;

import dev.quorate.simulation.check.Checks;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.check.Settling;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimWorld;
import java.util.List;

/** The parts of a run that its workloads share. */
public record Stage(Fleet fleet, Checks checks, Settling settling, ApiCalls calls, Grouping grouping) {
    SimWorld world() {
        return fleet.world();
    }

    /** The key with that name in any bucket of a workload. It begins with a partition key if those buckets have a separator. */
    String key(String name) {
        return grouping.key(name);
    }

    public Findings findings() {
        return checks.findings();
    }

    /** False if the faults may have destroyed acknowledged writes. */
    boolean keepsWrites() {
        return fleet.clusters().stream()
                .allMatch(each -> each.keepsAcknowledgedWrites()
                        && count(each, Fault.Kind.RESTORED_IMAGE) + count(each, Fault.Kind.SWAPPED_DISKS) == 0
                        && count(each, Fault.Kind.WIPED_DISK)
                                <= (each.hasRemovedNodes() ? 0 : each.setup().n() / 2));
    }

    private static long count(SimCluster cluster, Fault.Kind kind) {
        return cluster.settings().spec().faults().stream()
                .filter(fault -> fault.kind() == kind)
                .count();
    }

    /** Runs the action at each of these moments. */
    void schedule(List<Moment> moments, Runnable action) {
        moments.forEach(moment -> calls.later(moment.atNanos(), action));
    }
}
