package dev.quorate.simulation.plan;

import dev.quorate.simulation.workload.BankWorkload;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.workload.RestoredRun;
import dev.quorate.simulation.workload.SnapshotWorkload;
import dev.quorate.simulation.workload.TransactionWorkload;
import dev.quorate.simulation.workload.Workload;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/** Makes the plans of {@code kvctl sim transactions}. They take clusters and faults from the simulations of linearizable keys and of snapshots. */
public final class TransactionPlans {
    /** The share of the plans that begin at level 11, among those that may. */
    private static final double UPGRADES = 0.3;

    private TransactionPlans() {}

    /** With even seeds, processes have several event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 3 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "transactions", 0);
        // The other generators choose their scenes by the remainder of 7.
        return Math.floorMod(seed, 3) == 0
                ? withSnapshots(seed, mostLoops, random)
                : withAllFaults(seed, mostLoops, random);
    }

    private static Plan withAllFaults(long seed, int mostLoops, SimRandom random) {
        Plan usual = RegisterPlans.faults(seed, mostLoops, random);
        long chaosNanos = usual.first().setup().chaosNanos();
        Plan plan = DeploymentGenerator.sometimesUpgrading(usual, UPGRADES)
                .plus(new TransactionWorkload(Moment.scatter(random, random.between(40, 100), chaosNanos)));
        return random.chance(0.3) ? plan.plus(new BankWorkload(Moment.scatter(random, 30, chaosNanos))) : plan;
    }

    private static Plan withSnapshots(long seed, int mostLoops, SimRandom random) {
        Plan usual = SnapshotPlans.plan(seed, mostLoops);
        long chaosNanos = usual.first().setup().chaosNanos();
        List<Workload<?>> workloads = new ArrayList<>(usual.workloads());
        SnapshotWorkload snapshots = (SnapshotWorkload) workloads.remove(workloads.size() - 1);
        RestoredRun restored = snapshots.restored();
        List<Workload<?>> later = new ArrayList<>(restored.others());
        later.add(new BankWorkload(
                Moment.scatter(random, 10, restored.cluster().setup().chaosNanos())));
        workloads.add(new BankWorkload(Moment.scatter(random, random.between(60, 160), chaosNanos)));
        workloads.add(new TransactionWorkload(Moment.scatter(random, 15, chaosNanos)));
        workloads.add(new SnapshotWorkload(
                snapshots.shortLived(),
                snapshots.firstVersion(),
                snapshots.snapshots(),
                new RestoredRun(restored.cluster(), List.copyOf(later), restored.steps()),
                snapshots.steps().stream().filter(step -> random.chance(0.3)).toList()));
        return new Plan(usual.clusters(), usual.links(), workloads, usual.grouping());
    }
}
