package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.workload.CollectedKeysWorkload;
import dev.quorate.simulation.workload.ExpiryWorkload;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.RingChange;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.List;

/**
 * Makes the plans of {@code kvctl sim restarts}: eight to twelve nodes, of which one is always away, while clients delete keys and let values expire.
 * Most seeds add late writes, pauses, outages, moves and sometimes a linked cluster.
 */
public final class RestartPlans {
    /** Every so many seeds have no other fault, and must collect keys while the restarts go on. */
    private static final int CALM_EVERY = 10;

    private static final Duration CHAOS = Duration.ofSeconds(16);

    /** Each node restarts about four times, and a run ends without a result if its leader does. */
    private static final Duration CALM_CHAOS = Duration.ofSeconds(40);

    private static final Duration FIRST_DELETES = Duration.ofSeconds(3);
    private static final Tuning TUNING = PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(3));

    private RestartPlans() {}

    /** With even seeds, processes have up to three event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 3 : 1);
    }

    public static Plan plan(long seed, int maxLoops) {
        SimRandom random = SimRandom.fork(seed, "restarts", 0);
        return seed / 2 % CALM_EVERY == 0 ? calm(seed, random, maxLoops) : rough(seed, random, maxLoops);
    }

    private static Plan calm(long seed, SimRandom random, int maxLoops) {
        PlanBuilder builder = new PlanBuilder(seed, random, CALM_CHAOS, maxLoops);
        builder.addCluster(12, 3, Mode.SLOPPY, Deployment.WITH_EXPIRY, TUNING);
        addRestarts(builder, CALM_CHAOS);
        return builder.buildExactly(
                List.of(new CollectedKeysWorkload(Moment.scatter(random, 24, FIRST_DELETES.toNanos()))));
    }

    private static Plan rough(long seed, SimRandom random, int maxLoops) {
        PlanBuilder builder = new PlanBuilder(seed, random, CHAOS, maxLoops);
        int founders = random.pick(List.of(8, 8, 9, 10));
        boolean spare = random.chance(0.25);
        builder.addCluster(
                founders + (spare ? 1 : 0),
                founders,
                3,
                random.chance(0.8) ? Mode.SLOPPY : Mode.STRICT,
                Bucket.Repair.ASYNC,
                Deployment.WITH_EXPIRY,
                TUNING);
        addRestarts(builder, CHAOS);
        builder.addChanges(spare ? 4 : 0, List.of(RingChange.Command.JOIN));
        if (random.chance(0.67)) {
            builder.addFault(1, Fault.Kind.LATE_REPLICATION, 0, CHAOS.toNanos());
        }
        if (random.chance(0.3)) {
            builder.addCluster(random.pick(List.of(1, 3)), 3, Mode.SLOPPY, Deployment.WITH_EXPIRY, TUNING);
        }
        builder.addFaults(random.between(0, 2), PlanBuilder.OUTAGES);
        builder.addFaults(random.between(0, 2), List.of(Fault.Kind.PAUSE));
        builder.addChanges(random.between(0, 3), PlanBuilder.MOVES);
        return builder.build(
                builder.links(LinkSpec.Shape.MESH, true, false),
                List.of(
                        builder.roamingClients(random.between(15, 40)),
                        new ExpiryWorkload(builder.moments(random.between(50, 120)))));
    }

    /** Each node is away for 0.6 to 0.9 s. Collection takes an absence of over a second for a long one. */
    private static void addRestarts(PlanBuilder builder, Duration chaos) {
        builder.addFault(1, Fault.Kind.ROLLING_RESTART, 0, chaos.toNanos(), drawn -> 0.6 + 0.3 * drawn);
    }
}
