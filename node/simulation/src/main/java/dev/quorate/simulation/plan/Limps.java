package dev.quorate.simulation.plan;

import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Limp;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/** Mixes half-alive machines into the plans of all generators. It has its own random numbers, so the rest of each plan stays the same. */
final class Limps {
    private static final long MILLI = 1_000_000;
    private static final double SHARE_OF_CLUSTERS = 0.4;

    private Limps() {}

    /** A plan without any fault stays so, since its clients may rely on that. */
    static Plan addTo(Plan plan) {
        if (plan.clusters().stream().allMatch(cluster -> cluster.faults().isEmpty())) {
            return plan;
        }
        Plan limping = plan;
        for (ClusterSpec cluster : plan.clusters()) {
            SimRandom random = SimRandom.fork(plan.seed(), "limps", cluster.number());
            if (random.chance(SHARE_OF_CLUSTERS)) {
                limping = limping.withCluster(add(cluster, random.between(1, 4), random));
            }
        }
        return limping;
    }

    /** Adds so many faults, on any machines. */
    static ClusterSpec add(ClusterSpec cluster, long count, SimRandom random) {
        Setup setup = cluster.setup();
        List<Fault> faults = new ArrayList<>(cluster.faults());
        for (long left = count; left > 0; left--) {
            faults.add(new Fault(
                    faults.size(),
                    random.pick(Limp.KINDS),
                    random.between(200 * MILLI, setup.chaosNanos() * 9 / 10),
                    random.betweenByMagnitude(300, 6_000) * MILLI,
                    1 + random.nextInt(setup.nodes()),
                    1 + random.nextInt(setup.nodes()),
                    0,
                    random.nextDouble(),
                    random.nextInt(1 << 30)));
        }
        return cluster.withFaults(faults);
    }
}
