package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.workload.FeedWorkload;
import dev.quorate.simulation.workload.FeedWorkload.FeedSchedule;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.workload.Workload;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.RingChange;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Makes the plans of {@code kvctl sim changes}. At most one disk or node is lost, so that all promises of the feed stay in force. */
public final class FeedPlans {
    private static final Duration CHAOS = Duration.ofSeconds(6);
    private static final Tuning TUNING = PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(3));
    private static final int RETENTION_SECONDS = 20;
    private static final double UPGRADES = 0.2;

    private final long seed;
    private final SimRandom random;
    private final PlanBuilder builder;
    private final Mode writes;

    private FeedPlans(long seed, int mostLoops) {
        this.seed = seed;
        this.random = SimRandom.fork(seed, "changes", 0);
        this.builder = new PlanBuilder(seed, random, CHAOS, mostLoops);
        this.writes = random.chance(0.5) ? Mode.STRICT : Mode.SLOPPY;
    }

    /** With even seeds, processes have up to three event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 3 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        FeedPlans plans = new FeedPlans(seed, mostLoops);
        return switch (Math.floorMod(seed, 9)) {
            case 0 ->
                plans.withFeeds(RegisterPlans.whileGrowing(seed, mostLoops), FeedSchedule.AWAKE, RETENTION_SECONDS);
            case 1 -> plans.allNodesReplaced();
            case 2 -> plans.linked();
            case 3 -> plans.shortLogs();
            case 4 -> plans.withFeeds(plans.withFaults(TUNING), FeedSchedule.LATE_FEED, RETENTION_SECONDS);
            default ->
                DeploymentGenerator.sometimesUpgrading(
                        plans.withFeeds(plans.withFaults(TUNING), FeedSchedule.AWAKE, RETENTION_SECONDS), UPGRADES);
        };
    }

    private Plan withFaults(Tuning tuning) {
        builder.addCluster(random.pick(List.of(3, 4, 4, 5)), 3, writes, Deployment.WITH_EXPIRY, tuning);
        builder.addFaults(random.between(1, 5), PlanBuilder.OUTAGES);
        builder.addFaults(
                random.between(0, 3),
                List.of(Fault.Kind.CRASH, Fault.Kind.POWER_LOSS, Fault.Kind.LATE_REPLICATION, Fault.Kind.FULL_DISK));
        builder.addChanges(random.between(0, 3), PlanBuilder.MOVES);
        boolean damaged = random.chance(0.2);
        builder.addFaults(damaged ? 0 : random.between(0, 1), List.of(Fault.Kind.REDUNDANT_DISK_WIPED));
        Plan plan = builder.build(LinkSpec.NONE, List.of());
        return damaged ? plan.withCluster(DamagePlans.damaged(plan.first(), random)) : plan;
    }

    /** Cursors expire, by the size of the logs or by their retention. */
    private Plan shortLogs() {
        boolean small = random.chance(0.5);
        Tuning tuning = new Tuning(
                TUNING.links(),
                TUNING.floorInterval(),
                TUNING.antiEntropyInterval(),
                small ? random.between(300, 2000) : 0,
                null,
                Duration.ZERO);
        return withFeeds(withFaults(tuning), FeedSchedule.AWAKE, small ? RETENTION_SECONDS : 4);
    }

    /** The second cluster has no feed, and so wants to collect ended keys early. */
    private Plan linked() {
        builder.addCluster(3, 3, writes, Deployment.WITH_EXPIRY, TUNING);

        builder.addCluster(1, 1, writes, Deployment.WITH_EXPIRY, TUNING);
        builder.addFaults(random.between(0, 3), PlanBuilder.OUTAGES);
        builder.addFaults(random.between(1, 2), List.of(Fault.Kind.LINE_CUT));
        return withFeeds(
                builder.build(builder.links(LinkSpec.Shape.MESH, true, false), List.of()),
                FeedSchedule.AWAKE,
                RETENTION_SECONDS);
    }

    /** Three nodes join and the three founders leave, while the consumers sleep. */
    private Plan allNodesReplaced() {
        builder.addCluster(6, 3, 3, writes, Bucket.Repair.ASYNC, Deployment.WITH_EXPIRY, TUNING);
        builder.addFaults(random.between(0, 2), PlanBuilder.OUTAGES);
        List<RingChange> changes = new ArrayList<>();
        for (int machine = 6; machine >= 1; machine--) {
            long atNanos = CHAOS.toNanos() - machine * CHAOS.toNanos() / 12;
            changes.add(new RingChange(
                    changes.size(),
                    machine > 3 ? RingChange.Command.JOIN : RingChange.Command.LEAVE,
                    atNanos,
                    1,
                    machine,
                    machine,
                    0));
        }
        Plan plan = builder.build(LinkSpec.NONE, List.of());
        return withFeeds(
                plan.withCluster(plan.first().withChanges(changes)), FeedSchedule.ASLEEP, 2 * RETENTION_SECONDS);
    }

    /** Adds consumers that follow two buckets all the time. */
    static Plan withConsumers(Plan plan) {
        return new FeedPlans(plan.seed(), plan.first().mostLoops())
                .withFeeds(plan, FeedSchedule.AWAKE, RETENTION_SECONDS);
    }

    /** The workload comes first, since it lets time pass before the faults begin. */
    private Plan withFeeds(Plan plan, FeedSchedule schedule, int retentionSeconds) {
        List<BucketType> all = List.of(BucketType.values());
        List<BucketType> types = List.of(all.get(Math.floorMod(seed, all.size())), random.pick(all));
        List<Moment> steps = Moment.scatter(
                random, random.between(30, 120), plan.first().setup().chaosNanos());
        List<Workload<?>> workloads = new ArrayList<>(plan.workloads());
        workloads.add(0, new FeedWorkload(types, random.chance(0.3), schedule, retentionSeconds, steps));
        return new Plan(plan.clusters(), plan.links(), workloads, plan.grouping());
    }
}
