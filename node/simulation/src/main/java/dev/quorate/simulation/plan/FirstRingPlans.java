package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.simulation.workload.BucketWorkload;
import dev.quorate.simulation.workload.ExpiryWorkload;
import dev.quorate.simulation.workload.RaceWorkload;
import dev.quorate.simulation.workload.ScanWorkload;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Makes the plans of {@code kvctl sim first-ring}: clusters of bootstrap files, whose founders lose their disks and so return to the first ring. */
public final class FirstRingPlans {
    private static final Duration CHAOS = Duration.ofSeconds(10);
    private static final int MAX_WIPES = 4;

    private FirstRingPlans() {}

    /** With even seeds, processes have up to three event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 3 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "first ring", 0);
        return random.chance(0.3) ? withAnyWipes(seed, mostLoops, random) : withCollection(seed, mostLoops, random);
    }

    /** One disk is lost, while the cluster can spare it. Collection, expiry and moves keep all their guarantees. */
    private static Plan withCollection(long seed, int mostLoops, SimRandom random) {
        PlanBuilder builder = new PlanBuilder(seed, random, CHAOS, mostLoops);
        builder.addCluster(
                random.pick(List.of(3, 3, 4, 5)),
                3,
                random.chance(0.5) ? Mode.STRICT : Mode.SLOPPY,
                Deployment.WITH_EXPIRY.fromBootstrapFiles(),
                PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(random.pick(List.of(3, 3600)))));
        builder.addFaults(random.between(0, 5), PlanBuilder.OUTAGES);
        builder.addFaults(random.between(0, 1), List.of(Fault.Kind.POWER_LOSS, Fault.Kind.LATE_REPLICATION));
        builder.addFaults(MAX_WIPES, List.of(Fault.Kind.REDUNDANT_DISK_WIPED));
        builder.addChanges(random.between(0, 2), PlanBuilder.MOVES);
        return builder.build(
                LinkSpec.NONE,
                List.of(
                        builder.roamingClients(random.between(20, 60)),
                        new ExpiryWorkload(builder.moments(random.between(20, 60))),
                        new RaceWorkload(builder.moments(random.between(4, 12))),
                        new ScanWorkload(builder.moments(10)),
                        new BucketWorkload(builder.moments(4))));
    }

    /** Any disks are lost at any time, beside the faults of {@code kvctl sim}. Voters may forget their votes, so no operator changes the ring. */
    private static Plan withAnyWipes(long seed, int mostLoops, SimRandom random) {
        Plan usual = PlanGenerator.withWipedDisks(seed);
        ClusterSpec cluster = usual.first();
        List<Fault> faults = new ArrayList<>(cluster.faults());
        PlanGenerator.add(cluster.setup(), faults, Fault.Kind.WIPED_DISK, random.nextInt(MAX_WIPES), random);
        return PlanGenerator.withLoops(
                usual.withCluster(cluster.withFaults(faults).withDeployment(Deployment.PLAIN.fromBootstrapFiles())),
                mostLoops);
    }
}
