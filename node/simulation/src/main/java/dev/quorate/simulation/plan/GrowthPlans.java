package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.simulation.workload.ExpiryWorkload;
import dev.quorate.simulation.workload.GrowthWorkload;
import dev.quorate.simulation.workload.GrowthWorkload.Disturbance;
import dev.quorate.simulation.workload.GrowthWorkload.Intervention;
import dev.quorate.simulation.workload.GrowthWorkload.Milestone;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.workload.RaceWorkload;
import dev.quorate.simulation.workload.ScanWorkload;
import dev.quorate.simulation.workload.SteadyWorkload;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.FirstReplicas;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.RingChange;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Makes the plans of {@code kvctl sim growth}: one cluster raises its replicas while clients read, write, race and scan. At most one disk or node is
 * lost, so that all guarantees stay in force.
 */
public final class GrowthPlans {
    /** What grows. */
    public enum GrowthShape {
        ONE_TO_THREE(1, 1, 3),
        THREE_TO_FIVE(3, 3, 5),
        THREE_TO_TWO_DATACENTERS(3, 3, 6),
        BUCKET_ONE_TO_THREE(3, 1, 3),
        BUCKET_THREE_TO_FIVE(5, 3, 5);

        private final int firstWidth;
        private final int firstN;
        private final int replicas;

        GrowthShape(int firstWidth, int firstN, int replicas) {
            this.firstWidth = firstWidth;
            this.firstN = firstN;
            this.replicas = replicas;
        }
    }

    private static final long MILLI = 1_000_000;
    private static final Duration CHAOS = Duration.ofSeconds(10);
    private static final Tuning TUNING = PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(3));
    private static final double WITHOUT_FAULTS = 0.05;

    /** All but the crashes leave running nodes in a former phase. A kind that is listed twice is twice as likely. */
    private static final List<Fault.Kind> AT_MILESTONES = List.of(
            Fault.Kind.PARTITION,
            Fault.Kind.PARTITION,
            Fault.Kind.PARTITION,
            Fault.Kind.ONE_WAY_PARTITION,
            Fault.Kind.BRIDGE_PARTITION,
            Fault.Kind.WRITES_REFUSED,
            Fault.Kind.PAUSE,
            Fault.Kind.LOOP_PAUSE,
            Fault.Kind.SLOW_DISK,
            Fault.Kind.DELAY,
            Fault.Kind.CRASH,
            Fault.Kind.CRASH,
            Fault.Kind.POWER_LOSS);

    private final GrowthShape shape;
    private final SimRandom random;
    private final PlanBuilder builder;
    private final int nodes;
    private final List<Disturbance> disturbances = new ArrayList<>();
    private boolean linked;
    private boolean damaged;

    private GrowthPlans(long seed, GrowthShape shape, int mostLoops) {
        this.shape = shape;
        this.random = SimRandom.fork(seed, "growth", 0);
        this.builder = new PlanBuilder(seed, random, CHAOS, mostLoops);
        this.nodes = shape.replicas + random.nextInt(2);
    }

    /** With even seeds, processes have up to two event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 2 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        GrowthShape shape = GrowthShape.values()[Math.floorMod(seed, GrowthShape.values().length)];
        GrowthPlans plans = new GrowthPlans(seed, shape, mostLoops);
        return plans.random.chance(WITHOUT_FAULTS) ? plans.calm() : plans.disturbed();
    }

    /** A plan in which no request may fail. */
    public static Plan withoutFaults(long seed, GrowthShape shape) {
        return new GrowthPlans(seed, shape, 2).calm();
    }

    /** A cluster grows while it is linked to another one. */
    static Plan linked(long seed, GrowthShape shape, int mostLoops) {
        GrowthPlans plans = new GrowthPlans(seed, shape, mostLoops);
        plans.linked = true;
        return plans.disturbed();
    }

    /** One machine's disk has damaged blocks in several phases. The shape must begin with several replicas, or that would lose keys. */
    static Plan damaged(long seed, GrowthShape shape, int mostLoops) {
        GrowthPlans plans = new GrowthPlans(seed, shape, mostLoops);
        plans.linked = plans.random.chance(0.25);
        plans.damaged = true;
        return plans.disturbed();
    }

    private Plan calm() {
        addCluster();
        return build(SteadyWorkload.SETTLED_NANOS)
                .plus(new SteadyWorkload(Moment.scatter(random, 300, CHAOS.toNanos() - SteadyWorkload.SETTLED_NANOS)));
    }

    private Plan disturbed() {
        addCluster();
        builder.addFaults(random.between(0, 3), PlanBuilder.OUTAGES);
        builder.addChanges(random.chance(0.2) ? 1 : 0, List.of(RingChange.Command.PAUSE, RingChange.Command.SPLIT));
        List<Milestone> all = List.of(Milestone.values());
        for (long left = random.between(1, 5); left > 0; left--) {
            disturb(all, Intervention.FAULT, random.pick(AT_MILESTONES));
        }
        if (random.chance(0.25)) {
            disturb(List.of(Milestone.COPYING, Milestone.COPIED), Intervention.CANCEL, Fault.Kind.CRASH);
        }
        if (linked) {
            builder.addFaults(random.between(0, 2), List.of(Fault.Kind.LINE_CUT));
        }
        if (damaged) {
            int machine = 1 + random.nextInt(nodes);
            for (long left = random.between(2, 5); left > 0; left--) {
                Fault damage = DamagePlans.fault(
                        disturbances.size(), Fault.Kind.DAMAGED_BLOCK, random.between(0, 600) * MILLI, machine, random);
                disturbances.add(new Disturbance(random.pick(all), Intervention.FAULT, damage));
            }
        } else if (nodes > shape.replicas && random.chance(0.5)) {
            disturb(
                    List.of(Milestone.COPYING, Milestone.COPIED, Milestone.SWITCHING),
                    Intervention.REPLACE,
                    random.pick(List.of(Fault.Kind.CRASH, Fault.Kind.FLAPPING)));
        } else if (random.chance(0.6)) {
            disturb(all, Intervention.FAULT, Fault.Kind.REDUNDANT_DISK_WIPED);
        }
        return build(random.between(1_000, 3_000) * MILLI);
    }

    private void addCluster() {
        boolean twoSites = shape == GrowthShape.THREE_TO_TWO_DATACENTERS;
        int founders =
                twoSites || random.chance(0.6) ? shape.firstWidth : (int) random.between(shape.firstWidth, nodes);
        List<Integer> datacenters = twoSites
                ? IntStream.range(0, nodes)
                        .mapToObj(index -> index < founders ? 0 : 1)
                        .toList()
                : List.of();
        Mode writes = random.chance(0.7) ? Mode.STRICT : Mode.SLOPPY;
        Bucket.Repair repair = random.chance(0.3) ? Bucket.Repair.BLOCKING : Bucket.Repair.ASYNC;
        Deployment.Lifecycle lifecycle = random.chance(0.3) ? Deployment.Lifecycle.EXPIRING : Deployment.Lifecycle.NONE;
        builder.addCluster(
                nodes,
                founders,
                shape.replicas,
                writes,
                repair,
                new Deployment(datacenters, Feature.LATEST_LEVEL, 0, twoSites ? 40 : 0, lifecycle),
                TUNING);
        if (linked) {
            builder.addCluster(
                    random.pick(List.of(1, 3)),
                    3,
                    writes,
                    new Deployment(List.of(), Feature.LATEST_LEVEL, 0, 0, lifecycle),
                    TUNING);
        }
    }

    private void disturb(List<Milestone> milestones, Intervention what, Fault.Kind kind) {
        // A fault without delay strikes before the news of the phase has reached any other node.
        long delayNanos = what == Intervention.FAULT && random.chance(0.5) ? 0 : random.between(20, 600) * MILLI;
        disturbances.add(new Disturbance(
                random.pick(milestones),
                what,
                new Fault(
                        disturbances.size(),
                        kind,
                        delayNanos,
                        random.betweenByMagnitude(200, 5_000) * MILLI,
                        1 + random.nextInt(nodes),
                        1 + random.nextInt(nodes),
                        random.nextInt(1 << nodes),
                        random.nextDouble(),
                        random.nextInt(1 << 30))));
    }

    private Plan build(long beginNanos) {
        Plan plan = builder.build(
                linked ? builder.links(LinkSpec.Shape.MESH, true, false) : LinkSpec.NONE,
                List.of(
                        new GrowthWorkload(beginNanos, List.copyOf(disturbances)),
                        builder.roamingClients(random.between(80, 200)),
                        new RaceWorkload(builder.moments(12)),
                        new ScanWorkload(builder.moments(20))));
        if (plan.first().deployment().expires()) {
            plan = plan.plus(new ExpiryWorkload(builder.moments(40)));
        }
        return plan.withCluster(plan.first().growingFrom(new FirstReplicas(shape.firstWidth, shape.firstN)));
    }
}
