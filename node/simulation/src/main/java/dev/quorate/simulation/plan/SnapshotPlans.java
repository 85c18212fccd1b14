package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.simulation.workload.FeedWorkload;
import dev.quorate.simulation.workload.GrowthWorkload;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.workload.RestoredRun;
import dev.quorate.simulation.workload.SnapshotWorkload;
import dev.quorate.simulation.workload.SnapshotWorkload.PlannedSnapshot;
import dev.quorate.simulation.workload.Workload;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.FirstReplicas;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.RingChange;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the plans of {@code kvctl sim snapshots}: a cluster that collects within seconds, the snapshots of it, and the faults of the restored cluster. At
 * most one disk is lost, so that all guarantees stay in force.
 */
public final class SnapshotPlans {
    /** What the snapshots meet besides outages. The seeds take turns. */
    public enum SnapshotScene {
        OUTAGES,
        MOVES,
        LOST_DISK,
        LINK,
        FIVE_REPLICAS,
        GROWTH,
        VACANCY
    }

    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final Duration CHAOS = Duration.ofSeconds(8);

    /** Gossip needs most of this to give a member up. */
    private static final Duration CHAOS_WITH_VACANCY = Duration.ofSeconds(30);

    private static final Duration CHAOS_AFTER_RESTORE = Duration.ofSeconds(2);
    private static final int RETENTION_SECONDS = 4;
    private static final double UPGRADES = 0.15;
    private static final List<BucketType> MERGING =
            List.of(BucketType.SIBLINGS, BucketType.LATEST, BucketType.COUNTER, BucketType.SET);

    /** Under each, one owner misses writes. */
    private static final List<Fault.Kind> MISSING =
            List.of(Fault.Kind.PARTITION, Fault.Kind.PARTITION, Fault.Kind.CRASH, Fault.Kind.WRITES_REFUSED);

    private final SnapshotScene scene;
    private final int mostLoops;
    private final SimRandom random;
    private final long chaosNanos;
    private final PlanBuilder builder;
    private final Mode writes;
    private final Deployment deployment;
    private final Tuning tuning;
    private final int replicas;
    private final int nodes;

    private SnapshotPlans(long seed, SnapshotScene scene, int mostLoops) {
        this.scene = scene;
        this.mostLoops = mostLoops;
        this.random = SimRandom.fork(seed, "snapshots", 0);
        Duration chaos = scene == SnapshotScene.VACANCY ? CHAOS_WITH_VACANCY : CHAOS;
        this.chaosNanos = chaos.toNanos();
        this.builder = new PlanBuilder(seed, random, chaos, mostLoops);
        this.writes = random.chance(0.7) ? Mode.STRICT : Mode.SLOPPY;
        int level = random.chance(0.15) ? Feature.OLDEST_LEVEL : Feature.LATEST_LEVEL;
        this.deployment = new Deployment(List.of(), level, 0, 0, Deployment.Lifecycle.EXPIRING);
        this.tuning = PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(random.pick(List.of(3, 3600))));
        this.replicas = scene == SnapshotScene.FIVE_REPLICAS || scene == SnapshotScene.GROWTH ? 5 : 3;
        this.nodes = switch (scene) {
            case FIVE_REPLICAS, GROWTH -> 5;
            case VACANCY, LINK -> 3;
            case MOVES -> random.pick(List.of(4, 5));
            case OUTAGES, LOST_DISK -> random.pick(List.of(3, 3, 4, 5));
        };
    }

    /** With even seeds, processes have up to three event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 3 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SnapshotScene scene = SnapshotScene.values()[Math.floorMod(seed, SnapshotScene.values().length)];
        Plan plan = plan(seed, scene, mostLoops);
        // The level rises only while all members answer.
        return scene == SnapshotScene.VACANCY ? plan : DeploymentGenerator.sometimesUpgrading(plan, UPGRADES);
    }

    public static Plan plan(long seed, SnapshotScene scene, int mostLoops) {
        return new SnapshotPlans(seed, scene, mostLoops).generate();
    }

    private Plan generate() {
        // The first snapshot begins then, and the scene is set around it.
        long atNanos = chaosNanos - random.between(2 * SECOND, 5 * SECOND);
        setScene(atNanos);
        builder.addFaults(random.between(0, 2), PlanBuilder.OUTAGES);
        builder.addFaults(random.between(0, 1), List.of(Fault.Kind.POWER_LOSS, Fault.Kind.LATE_REPLICATION));
        if (scene != SnapshotScene.VACANCY && random.chance(0.7)) {
            long beforeNanos = random.between(SECOND / 4, 2 * SECOND);
            builder.addFault(
                    1,
                    random.pick(MISSING),
                    atNanos - beforeNanos,
                    beforeNanos + random.betweenByMagnitude(20, 4_000) * MILLI);
        }
        boolean pausesRing = scene != SnapshotScene.VACANCY && random.chance(0.3);
        List<Workload<?>> workloads = new ArrayList<>();
        List<Workload<?>> restoredWorkloads = new ArrayList<>();
        if (random.chance(0.35)) {
            FeedWorkload feed = new FeedWorkload(
                    List.of(random.pick(List.of(BucketType.values()))),
                    false,
                    FeedWorkload.FeedSchedule.AWAKE,
                    RETENTION_SECONDS,
                    builder.moments(30));
            workloads.add(feed);
            restoredWorkloads.add(feed.withSteps(Moment.scatter(random, 10, CHAOS_AFTER_RESTORE.toNanos())));
        }
        if (scene == SnapshotScene.GROWTH) {
            workloads.add(new GrowthWorkload(atNanos - random.between(0, 2 * SECOND), List.of()));
        }
        workloads.add(new SnapshotWorkload(
                random.pick(MERGING),
                random.pick(List.of(0L, 1L << 59)),
                snapshots(
                        new PlannedSnapshot(atNanos, pausesRing ? random.between(SECOND, 2 * SECOND) : spreadNanos())),
                restoredRun(restoredWorkloads),
                builder.moments(random.between(80, 220))));
        LinkSpec links = scene == SnapshotScene.LINK ? builder.links(LinkSpec.Shape.MESH, true, false) : LinkSpec.NONE;
        Plan plan = new Plan(builder.buildExactly(workloads).clusters(), links, workloads);
        if (pausesRing) {
            // The floor then stays, so distant parts can have the same ring although clients delete keys.
            List<RingChange> changes = new ArrayList<>(plan.first().changes());
            int asked = 1 + random.nextInt(3);
            changes.add(new RingChange(
                    changes.size(), RingChange.Command.PAUSE, atNanos - (SECOND / 2), asked, asked, asked, 1));
            plan = plan.withCluster(plan.first().withChanges(changes));
        }
        if (random.chance(0.4)) {
            plan = plan.withGrouping(Grouping.always(plan.seed()));
        }
        return scene == SnapshotScene.GROWTH
                ? plan.withCluster(plan.first().growingFrom(new FirstReplicas(3, 3)))
                : plan;
    }

    private void setScene(long atNanos) {
        int founders = scene == SnapshotScene.GROWTH
                ? (int) random.between(3, nodes)
                : scene == SnapshotScene.MOVES ? nodes - random.nextInt(2) : nodes;
        builder.addCluster(
                nodes,
                founders,
                replicas,
                writes,
                Bucket.Repair.ASYNC,
                deployment,
                scene == SnapshotScene.VACANCY ? tuning.replacingAfter(Duration.ofSeconds(1)) : tuning);
        switch (scene) {
            case MOVES -> {
                builder.addChanges(founders < nodes ? 6 : 0, List.of(RingChange.Command.JOIN));
                builder.addChanges(random.between(2, 5), PlanBuilder.MOVES);
                builder.addChanges(random.between(0, 1), List.of(RingChange.Command.CANCEL, RingChange.Command.PAUSE));
            }
            case LOST_DISK -> {
                builder.addChanges(random.between(0, 2), PlanBuilder.MOVES);
                if (random.chance(0.7)) {
                    builder.addFault(
                            1,
                            Fault.Kind.REDUNDANT_DISK_WIPED,
                            atNanos - random.betweenByMagnitude(20, 1_000) * MILLI,
                            10 * MILLI);
                } else {
                    builder.addFault(
                            1, Fault.Kind.RECOVERED_COPY, atNanos - SECOND, random.between(SECOND / 2, SECOND));
                }
            }
            case LINK -> {
                builder.addCluster(random.pick(List.of(1, 1, 3)), 3, writes, deployment, tuning);
                builder.addFaults(random.between(0, 1), List.of(Fault.Kind.LINE_CUT));
            }
            case VACANCY -> {
                builder.addFault(1, Fault.Kind.ABSENCE, SECOND, chaosNanos - random.between(0, 5 * SECOND));
                builder.addFault(1, Fault.Kind.CROWDED_DISKS, 0, chaosNanos);
            }
            case OUTAGES, FIVE_REPLICAS -> builder.addFaults(random.between(1, 3), PlanBuilder.OUTAGES);
            case GROWTH -> {}
        }
    }

    private List<PlannedSnapshot> snapshots(PlannedSnapshot first) {
        List<PlannedSnapshot> all = new ArrayList<>(List.of(first));
        if (random.chance(0.4)) {
            all.add(new PlannedSnapshot(random.between(0, chaosNanos), spreadNanos()));
        }
        return List.copyOf(all);
    }

    /** A second here is as long as five minutes of a server's collection. */
    private long spreadNanos() {
        return (random.chance(0.5) ? random.betweenByMagnitude(1, 1_000) : random.between(1_000, 10_000)) * MILLI;
    }

    private RestoredRun restoredRun(List<Workload<?>> workloads) {
        PlanBuilder later = new PlanBuilder(random.nextLong(), random, CHAOS_AFTER_RESTORE, mostLoops);
        later.addCluster(nodes, replicas, writes, deployment, tuning);
        later.addFaults(random.between(0, 2), PlanBuilder.OUTAGES);
        later.addChanges(random.between(0, 1), PlanBuilder.MOVES);
        return new RestoredRun(
                later.buildExactly(List.of()).first(), List.copyOf(workloads), later.moments(random.between(20, 60)));
    }
}
