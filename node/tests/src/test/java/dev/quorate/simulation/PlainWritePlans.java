package dev.quorate.simulation;

import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.PlanGenerator;
import dev.quorate.simulation.workload.ClientOp;
import dev.quorate.simulation.workload.KeyValueWorkload;
import dev.quorate.simulation.world.SimRandom;
import java.util.List;

/** Plans in which most writes are plain. In the usual ones, such writes meet faults and each other too seldom. */
final class PlainWritePlans {
    /** Far more than it takes to find one that has plain writes: about a third do. */
    private static final int CANDIDATES = 1_000;

    private PlainWritePlans() {}

    /** A plan whose cluster stays at the level before offers, and so writes a second copy. */
    static Plan withRewrites(long seed) {
        return BeforeOffers.of(plan(seed));
    }

    static Plan plan(long seed) {
        for (long candidate = seed * CANDIDATES; ; candidate++) {
            Plan plan = PlanGenerator.plan(candidate, seed % 2 == 0 ? 4 : 1);
            if (plan.first().setup().n() > 1
                    && plan.first().setup().blindWrites() == Bucket.BlindWrites.OVERWRITE_SEEN
                    && plan.first().deployment().level() >= Feature.OFFERS.level()) {
                return withPlainWrites(plan, SimRandom.fork(seed, "plain writes", 0));
            }
        }
    }

    private static Plan withPlainWrites(Plan plan, SimRandom random) {
        // Half of the plans have no deletes, which could explain away a lost value.
        List<ClientOp.Action> kinds = List.of(
                ClientOp.Action.GET,
                ClientOp.Action.READ_MODIFY_WRITE,
                ClientOp.Action.BLIND_PUT,
                ClientOp.Action.BLIND_PUT,
                random.chance(0.5) ? ClientOp.Action.BLIND_PUT : ClientOp.Action.BLIND_DELETE);
        KeyValueWorkload usual = (KeyValueWorkload) plan.workloads().get(0);
        return plan.withWorkload(
                0,
                usual.withSteps(usual.steps().stream()
                        .map(operation -> as(random.pick(kinds), operation))
                        .toList()));
    }

    private static ClientOp as(ClientOp.Action kind, ClientOp usual) {
        return new ClientOp(
                usual.number(),
                usual.atNanos(),
                usual.client(),
                usual.key(),
                kind,
                usual.node(),
                usual.otherNode(),
                usual.r(),
                usual.w(),
                usual.attempts(),
                usual.retry(),
                usual.returnSiblings(),
                usual.timeoutNanos(),
                usual.pick(),
                usual.readIn(),
                usual.writeIn());
    }
}
