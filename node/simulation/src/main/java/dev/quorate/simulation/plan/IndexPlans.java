package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.simulation.workload.IndexWorkload;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.workload.SnapshotWorkload;
import dev.quorate.simulation.workload.Workload;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Makes the plans of {@code kvctl sim indexes}. They take clusters and faults from the simulations of linearizable keys and of snapshots, and some have none. */
public final class IndexPlans {
    /** The share of the plans that begin at level 11, among those that may. */
    private static final double UPGRADES = 0.1;

    private static final Duration CALM_TIME = Duration.ofSeconds(5);
    private static final List<Double> CHANGE_SHARES = List.of(0.0, 0.02, 0.02, 0.08);

    private IndexPlans() {}

    /** With even seeds, processes have several event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 3 : 1);
    }

    /** The other generators choose their scenes by the remainder of 7. */
    public static Plan plan(long seed, int mostLoops) {
        if (Math.floorMod(seed, 11) == 0) {
            return calm(seed, mostLoops);
        }
        return Math.floorMod(seed, 5) == 0 ? withSnapshots(seed, mostLoops) : withAllFaults(seed, mostLoops);
    }

    public static Plan calm(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "indexes", 0);
        PlanBuilder builder = new PlanBuilder(seed, random, CALM_TIME, mostLoops);
        builder.addCluster(
                random.pick(List.of(1, 3, 3, 5)),
                3,
                Mode.STRICT,
                Deployment.WITH_EXPIRY,
                PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(3)));
        return builder.buildExactly(List.of(new IndexWorkload(random.pick(CHANGE_SHARES), true, builder.moments(50))));
    }

    public static Plan withAllFaults(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "indexes", 0);
        Plan usual = RegisterPlans.faults(seed, mostLoops, random);
        return DeploymentGenerator.sometimesUpgrading(usual, UPGRADES).plus(clients(usual, random));
    }

    private static Plan withSnapshots(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "indexes", 0);
        Plan usual = SnapshotPlans.plan(seed, mostLoops);
        List<Workload<?>> workloads = new ArrayList<>(usual.workloads());
        SnapshotWorkload snapshots = (SnapshotWorkload) workloads.remove(workloads.size() - 1);
        workloads.add(clients(usual, random));
        workloads.add(snapshots.withSteps(
                snapshots.steps().stream().filter(step -> random.chance(0.1)).toList()));
        return new Plan(usual.clusters(), usual.links(), workloads, usual.grouping());
    }

    private static IndexWorkload clients(Plan plan, SimRandom random) {
        return new IndexWorkload(
                random.pick(CHANGE_SHARES),
                false,
                Moment.scatter(
                        random, random.between(50, 110), plan.first().setup().chaosNanos()));
    }
}
