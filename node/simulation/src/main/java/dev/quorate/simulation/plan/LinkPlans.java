package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.simulation.workload.ExpiryWorkload;
import dev.quorate.simulation.workload.RaceWorkload;
import dev.quorate.simulation.workload.RegionalWorkload;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.RingChange;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.List;

/**
 * Makes the plans of {@code kvctl sim links}: two or three clusters in a mesh or a chain, with clients that move between
 * them. In a third of the seeds marks alone must bring every write. In another third, values expire and are collected.
 */
public final class LinkPlans {

    private LinkPlans() {}

    /** With even seeds, processes have up to two event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 2 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "links", 0);
        boolean marksAlone = seed % 3 == 0;
        boolean collects = seed % 3 == 1;
        // Where records are collected, some of them should be before the faults end.
        PlanBuilder builder = new PlanBuilder(seed, random, Duration.ofSeconds(collects ? 6 : 3), mostLoops);
        for (int left = random.chance(0.6) ? 2 : 3; left > 0; left--) {
            builder.addCluster(
                    random.pick(List.of(1, 2, 3, 3, 3, 4, 4)),
                    random.pick(List.of(2, 3, 3)),
                    // A fallback that coordinates gives its record away, and the mark with it.
                    marksAlone || random.chance(0.5) ? Mode.STRICT : Mode.SLOPPY,
                    collects ? Deployment.WITH_EXPIRY : Deployment.PLAIN,
                    PlanBuilder.tuning(
                            random.pick(List.of(20_000, 1 << 20)),
                            random.pick(List.of(2, 8, 1000)),
                            Tuning.DEFAULTS.floorInterval()));
        }
        builder.addFaults(random.between(0, 3), List.of(Fault.Kind.LINE_CUT));
        builder.addFaults(random.between(0, 4), List.of(Fault.Kind.POWER_LOSS));
        builder.addFaults(random.between(1, 4), PlanBuilder.OUTAGES);
        if (!marksAlone) {
            builder.addFaults(random.between(0, 1), List.of(Fault.Kind.REDUNDANT_DISK_WIPED));
            builder.addChanges(random.between(0, 4), PlanBuilder.MOVES);
        }
        // Without a link, a write gets no mark, and a value whose tombstone is collected may return later.
        boolean linksChange = !marksAlone && !collects;
        LinkSpec.Shape shape = linksChange && random.chance(0.4) ? LinkSpec.Shape.CHAIN : LinkSpec.Shape.MESH;
        if (linksChange) {
            builder.addChanges(random.between(0, 1), List.of(RingChange.Command.UNLINK));
            builder.addLinking(8, shape);
        }
        Plan plan = builder.build(
                builder.links(shape, !linksChange || random.chance(0.7), marksAlone),
                List.of(builder.roamingClients(random.between(20, 80)), new RegionalWorkload(builder.moments(3))));
        return collects
                ? plan.plus(new ExpiryWorkload(builder.moments(random.between(10, 40))))
                        .plus(new RaceWorkload(builder.moments(random.between(2, 6))))
                : plan;
    }
}
