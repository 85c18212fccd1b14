package dev.quorate.simulation.workload;

import dev.quorate.simulation.check.Checks;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.check.Settling;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The parts of a run that its workloads share.
 *
 * @param clients of all workloads, once they have started
 */
public record Stage(
        Fleet fleet,
        Checks checks,
        Settling settling,
        ApiCalls calls,
        Grouping grouping,
        List<Workload.Clients> clients) {
    private static final long LOOK_NANOS = 200_000_000L;
    private static final long PATIENCE_NANOS = 30_000_000_000L;

    /** Call before the first process starts. */
    public static Stage of(Fleet fleet, Grouping grouping) {
        Checks checks = new Checks(fleet);
        return new Stage(fleet, checks, new Settling(checks), new ApiCalls(fleet), grouping, new ArrayList<>());
    }

    /** Runs all phases, from the start of the clusters to the last checks of the clients. */
    public void play(Supplier<List<Workload.Clients>> starting) {
        fleet.clusters().forEach(SimCluster::startAll);
        if (fleet.links().linkedFirst()) {
            settling.awaitLinks();
        }
        clients.addAll(starting.get());
        fleet.clusters().forEach(SimCluster::beginChaos);
        world().pass(fleet.first().setup().chaosNanos());
        clients.forEach(Workload.Clients::beforeHealing);
        fleet.heal();
        settling.rest();
        clients.forEach(Workload.Clients::afterHealing);
        settling.becomeEqual();
        clients.forEach(Workload.Clients::readAtRest);
        calls.awaitReadsAtRest(findings());
        clients.forEach(Workload.Clients::probe);
    }

    /** Lets time pass until that holds. The step runs between the looks, and may repeat a request. */
    void await(String what, BooleanSupplier holds, Runnable step) {
        world().passWhile(
                        () -> {
                            if (holds.getAsBoolean()) {
                                return Optional.empty();
                            }
                            step.run();
                            return Optional.of(
                                    what + " does not happen;" + fleet.first().unreachable());
                        },
                        LOOK_NANOS,
                        PATIENCE_NANOS)
                .ifPresent(text -> findings().violated(Violation.AVAILABILITY, "", text));
    }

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
