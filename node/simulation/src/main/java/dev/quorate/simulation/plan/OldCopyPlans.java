package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.List;

/**
 * Makes plans in which the operator starts one node from an older copy of its disk, while slots move and other replicas miss writes. The floor stays,
 * since {@link LifecyclePlans} has the copies that it refuses.
 */
public final class OldCopyPlans {
    private static final Duration CHAOS = Duration.ofSeconds(6);
    private static final long SECOND = 1_000_000_000L;
    private static final Tuning TUNING = PlanBuilder.tuning(1 << 20, 1000, Duration.ofHours(1));

    private OldCopyPlans() {}

    /** With even seeds, processes have up to two event loops. */
    public static Plan plan(long seed) {
        return plan(seed, false, seed % 2 == 0 ? 2 : 1);
    }

    /** @param expires whether values expire and are collected. The floor then rises, so the copy may be turned away instead */
    static Plan plan(long seed, boolean expires, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "old copy", 0);
        PlanBuilder builder = new PlanBuilder(seed, random, CHAOS, mostLoops);
        builder.addCluster(
                random.pick(List.of(3, 4, 4, 5)),
                3,
                Mode.STRICT,
                expires ? Deployment.WITH_EXPIRY : Deployment.PLAIN,
                TUNING);
        long copiedAt = random.between(SECOND, 3 * SECOND);
        long age = random.between(SECOND / 10, 2 * SECOND);
        builder.addFault(1, Fault.Kind.RECOVERED_COPY, copiedAt, age);
        // One other node lacks the same writes and votes as the copy.
        builder.addFault(1, Fault.Kind.WRITES_REFUSED, copiedAt, age + random.between(0, SECOND));
        builder.addFaults(random.between(0, 3), PlanBuilder.OUTAGES);
        builder.addChanges(random.between(0, 4), PlanBuilder.MOVES);
        return builder.build(LinkSpec.NONE, List.of(builder.roamingClients(random.between(60, 150))));
    }
}
