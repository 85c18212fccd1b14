package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.simulation.workload.CounterRaceWorkload;
import dev.quorate.simulation.workload.MergingWorkload;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Makes the plans of {@code kvctl sim types}: those of the other simulations at the latest level, and clusters with five replicas, each with clients of
 * the bucket types added. Some of them upgrade to that level while the clients work.
 */
public final class TypePlans {
    private static final List<BucketType> MERGING = List.of(BucketType.LATEST, BucketType.COUNTER, BucketType.SET);
    private static final Duration FLOOR_INTERVAL = Duration.ofSeconds(1);

    /** Among the plans that allow it, those that begin at the level before the latest. */
    private static final double UPGRADES = 0.25;

    private TypePlans() {}

    /** With even seeds, processes have up to two event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 2 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "types", 0);
        Plan plan = withMergingClients(base(seed, mostLoops, random), random);
        Plan upgrading = DeploymentGenerator.sometimesUpgrading(plan, UPGRADES);
        if (!upgrading.equals(plan)) {
            // Without the races of counters, which need the latest level from the start.
            return upgrading;
        }
        return plan.plus(new CounterRaceWorkload(
                Moment.scatter(random, 8, plan.first().setup().chaosNanos())));
    }

    /** Adds clients of the types latest, counter and set, and what their clusters need. */
    public static Plan withMergingClients(Plan base, SimRandom random) {
        Plan plan = base;
        for (ClusterSpec cluster : plan.clusters()) {
            plan = plan.withCluster(fitForTypes(cluster));
        }
        return plan.plus(new MergingWorkload(
                MERGING,
                Moment.scatter(
                        random, random.between(60, 240), plan.first().setup().chaosNanos())));
    }

    private static Plan base(long seed, int mostLoops, SimRandom random) {
        Plan general = PlanGenerator.plan(seed, mostLoops);
        // A node notices an old identity only if all writes go to one key.
        if (general.first().deployment().level() == Feature.LATEST_LEVEL
                && general.first().faults().stream()
                        .noneMatch(fault -> fault.kind() == Fault.Kind.IDENTITY_ROLLED_BACK)) {
            return general;
        }
        return switch (random.nextInt(3)) {
            case 0 -> LinkPlans.plan(seed, mostLoops);
            case 1 -> LifecyclePlans.plan(seed, mostLoops);
            default -> fiveReplicas(seed, mostLoops, random);
        };
    }

    private static Plan fiveReplicas(long seed, int mostLoops, SimRandom random) {
        PlanBuilder builder = new PlanBuilder(seed, random, Duration.ofSeconds(10), mostLoops);
        builder.addCluster(
                5 + random.nextInt(2),
                5,
                random.chance(0.7) ? Mode.STRICT : Mode.SLOPPY,
                Deployment.WITH_EXPIRY,
                PlanBuilder.tuning(1 << 20, 1000, FLOOR_INTERVAL));
        builder.addFaults(random.between(2, 10), PlanBuilder.OUTAGES);
        builder.addFaults(random.between(0, 4), List.of(Fault.Kind.POWER_LOSS, Fault.Kind.LATE_REPLICATION));
        builder.addChanges(random.between(0, 2), PlanBuilder.MOVES);
        return builder.build(LinkSpec.NONE, List.of(builder.roamingClients(5)));
    }

    private static ClusterSpec fitForTypes(ClusterSpec cluster) {
        Deployment usual = cluster.deployment();
        Tuning tuning = cluster.tuning();
        return new ClusterSpec(
                cluster.number(),
                cluster.setup(),
                new Deployment(usual.datacenters(), Feature.LATEST_LEVEL, 0, usual.localPercent(), usual.lifecycle()),
                new Tuning(
                                tuning.links(),
                                tuning.floorInterval(),
                                Objects.requireNonNullElse(tuning.antiEntropyInterval(), Duration.ofSeconds(2)))
                        .replacingAfter(tuning.replaceAfter()),
                cluster.mostLoops(),
                cluster.faults(),
                cluster.changes(),
                cluster.firstReplicas());
    }

    /** Two linked clusters with clients of one type, through so many restarts, and partitions within and between them. */
    public static Plan restarts(long seed, BucketType type, int restarts) {
        PlanBuilder builder =
                new PlanBuilder(seed, SimRandom.fork(seed, "restarts", 0), Duration.ofSeconds(restarts), 1);
        for (int number = 1; number <= 2; number++) {
            builder.addCluster(
                    3, 3, Mode.SLOPPY, Deployment.WITH_EXPIRY, PlanBuilder.tuning(1 << 20, 1000, FLOOR_INTERVAL));
        }
        for (int second = 0; second < restarts; second++) {
            builder.addFault(
                    1 + second % 2,
                    Fault.Kind.CRASH,
                    Duration.ofSeconds(second).toNanos(),
                    Duration.ofMillis(100).toNanos());
        }
        builder.addFaults(restarts / 3, List.of(Fault.Kind.PARTITION, Fault.Kind.LINE_CUT));
        return builder.build(
                builder.links(LinkSpec.Shape.MESH, true, false),
                List.of(new MergingWorkload(List.of(type), builder.moments(4L * restarts))));
    }
}
