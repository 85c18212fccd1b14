package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes plans in which blocks on one machine's disk are damaged again and again, and the machine may crash during their repair. Clients use all bucket
 * types, while slots move, records are collected and other replicas miss writes. One bad disk ends no guarantee.
 */
public final class DamagePlans {
    private static final long MILLI = 1_000_000;
    private static final Duration CHAOS = Duration.ofSeconds(6);
    private static final Tuning TUNING = PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(3));

    private DamagePlans() {}

    /** With even seeds, processes have up to three event loops. Every fifth seed has a linked cluster. */
    public static Plan plan(long seed) {
        SimRandom random = SimRandom.fork(seed, "damage", 0);
        PlanBuilder builder = new PlanBuilder(seed, random, CHAOS, seed % 2 == 0 ? 3 : 1);
        Mode writes = random.chance(0.7) ? Mode.STRICT : Mode.SLOPPY;
        builder.addCluster(random.pick(List.of(3, 4, 4, 5)), 3, writes, Deployment.WITH_EXPIRY, TUNING);
        LinkSpec links = LinkSpec.NONE;
        if (seed % 5 == 0) {
            builder.addCluster(1, 1, writes, Deployment.WITH_EXPIRY, TUNING);
            links = builder.links(LinkSpec.Shape.MESH, true, false);
        }
        builder.addFaults(random.between(1, 3), List.of(Fault.Kind.WRITES_REFUSED, Fault.Kind.PARTITION));
        builder.addFaults(random.between(0, 2), PlanBuilder.OUTAGES);
        builder.addChanges(random.between(0, 4), PlanBuilder.MOVES);
        Plan plan = builder.build(links, List.of(builder.roamingClients(random.between(60, 150))));
        return RegisterPlans.addTo(
                TypePlans.withMergingClients(plan.withCluster(damaged(plan.first(), random)), random));
    }

    static ClusterSpec damaged(ClusterSpec cluster, SimRandom random) {
        int machine = 1 + random.nextInt(cluster.setup().nodes());
        List<Fault> faults = new ArrayList<>(cluster.faults());
        List<Long> times = new ArrayList<>();
        Moment.scatter(random, random.between(2, 5), CHAOS.toNanos()).forEach(moment -> times.add(moment.atNanos()));
        cluster.changes().forEach(change -> times.add(change.atNanos() + random.between(100, 900) * MILLI));
        for (long atNanos : times) {
            Fault damage = fault(faults.size(), Fault.Kind.DAMAGED_BLOCK, atNanos, machine, random);
            faults.add(damage);
            if (random.chance(0.3)) {
                long crashAtNanos = atNanos + damage.durationNanos() + random.between(0, 60) * MILLI;
                faults.add(fault(faults.size(), Fault.Kind.CRASH, crashAtNanos, machine, random));
            }
        }
        return cluster.withFaults(faults);
    }

    static Fault fault(int number, Fault.Kind kind, long atNanos, int machine, SimRandom random) {
        long durationNanos = random.betweenByMagnitude(1, 1000) * MILLI;
        return new Fault(
                number,
                kind,
                atNanos,
                durationNanos,
                machine,
                machine,
                0,
                random.nextDouble(),
                random.nextInt(1 << 30));
    }
}
