package dev.quorate.simulation.plan;

import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/** Mixes wrong clocks into the plans of all generators. It has its own random numbers, so the rest of each plan stays the same. */
final class WrongClocks {
    private static final long MILLI = 1_000_000;
    private static final double SHARE_OF_CLUSTERS = 0.5;

    private WrongClocks() {}

    /** A plan without any fault stays so, since its clients may rely on that. */
    static Plan addTo(Plan plan) {
        if (plan.clusters().stream().allMatch(cluster -> cluster.faults().isEmpty())) {
            return plan;
        }
        Plan wrong = plan;
        for (ClusterSpec cluster : plan.clusters()) {
            SimRandom random = SimRandom.fork(plan.seed(), "wrong clocks", cluster.number());
            if (random.chance(SHARE_OF_CLUSTERS)) {
                wrong = wrong.withCluster(add(cluster, Fault.Kind.WRONG_CLOCK, random));
            }
        }
        return wrong;
    }

    /** Adds one to three faults of that kind. Half of them come with a crash, so that a process starts with a wrong clock or after its correction. */
    static ClusterSpec add(ClusterSpec cluster, Fault.Kind kind, SimRandom random) {
        Setup setup = cluster.setup();
        List<Fault> faults = new ArrayList<>(cluster.faults());
        for (long left = random.between(1, 3); left > 0; left--) {
            int machine = 1 + random.nextInt(setup.nodes());
            long atNanos = random.between(0, setup.chaosNanos() * 8 / 10);
            long durationNanos = random.betweenByMagnitude(300, 6_000) * MILLI;
            faults.add(fault(faults.size(), kind, atNanos, durationNanos, machine, random));
            if (random.chance(0.5)) {
                faults.add(fault(
                        faults.size(),
                        Fault.Kind.CRASH,
                        atNanos + random.between(0, durationNanos),
                        random.betweenByMagnitude(20, 1_000) * MILLI,
                        machine,
                        random));
            }
        }
        return cluster.withFaults(faults);
    }

    private static Fault fault(
            int number, Fault.Kind kind, long atNanos, long durationNanos, int machine, SimRandom random) {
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
