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
import java.util.stream.Stream;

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

    /** False once the faults may have destroyed acknowledged writes. */
    boolean keepsWrites() {
        return fleet.clusters().stream()
                .allMatch(each ->
                        each.keepsAcknowledgedWrites() && (!losesAnyDisk(each) || checks.disksKeepWrites(each)));
    }

    /** The other faults of disks strike only where the cluster must bear them, and so excuse nothing. */
    private static boolean losesAnyDisk(SimCluster cluster) {
        return Stream.of(Fault.Kind.RESTORED_IMAGE, Fault.Kind.SWAPPED_DISKS, Fault.Kind.WIPED_DISK)
                .anyMatch(cluster.settings().spec()::has);
    }

    /** Runs the action at each of these moments. */
    void schedule(List<Moment> moments, Runnable action) {
        moments.forEach(moment -> calls.later(moment.atNanos(), action));
    }
}
