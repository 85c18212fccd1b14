package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.Consistency;
import dev.quorate.simulation.workload.FallbackWorkload;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.RingChange;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the plans of {@code kvctl sim disk-removal}: one disk after the other is destroyed when the nodes allow it, while other faults leave writes on one
 * owner and one fallback. No acknowledged write may be lost. With every third seed, clients also ask for one replica. Its nodes then stop in good order,
 * and replace-after never runs out.
 */
public final class DiskRemovalPlans {
    private static final long SECOND = 1_000_000_000L;
    private static final Duration CHAOS = Duration.ofSeconds(70);

    /** Two at once leave one owner. */
    private static final List<Fault.Kind> REFUSALS = List.of(Fault.Kind.WRITES_REFUSED, Fault.Kind.CUT_FROM_PEERS);

    private DiskRemovalPlans() {}

    /** With even seeds, processes have up to three event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 3 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "disk removal", 0);
        PlanBuilder builder = new PlanBuilder(seed, random, CHAOS, mostLoops);
        boolean asksForOne = seed % 3 == 0;
        int nodes = (int) random.between(asksForOne ? 3 : 4, 5);
        Tuning tuning = PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(3))
                .replacingAfter(Duration.ofSeconds(asksForOne ? 3600 : random.between(4, 12)));
        builder.addCluster(nodes, 3, Mode.SLOPPY, Deployment.WITH_EXPIRY, tuning);
        builder.addFaults(random.between(0, 4), PlanBuilder.OUTAGES);
        for (Moment moment : builder.moments(random.between(1, 4))) {
            long lastsNanos = random.between(SECOND, 20 * SECOND);
            builder.addFault(1, random.pick(REFUSALS), moment.atNanos() / 2, lastsNanos);
            builder.addFault(1, random.pick(REFUSALS), moment.atNanos() / 2, lastsNanos);
        }
        builder.addChanges(random.between(0, 1), List.of(RingChange.Command.WEIGHT, RingChange.Command.SPLIT));
        int first = 1 + random.nextInt(nodes);
        List<Consistency> levels =
                asksForOne ? List.of(Consistency.ONE, Consistency.DEFAULT) : List.of(Consistency.DEFAULT);
        Plan plan = builder.buildExactly(
                List.of(new FallbackWorkload(builder.moments(random.between(150, 400)), first, levels, 0)));
        return plan.withCluster(withUpgrade(plan.first(), first, asksForOne ? 0 : 0.3, random));
    }

    private static ClusterSpec withUpgrade(ClusterSpec cluster, int first, double shareOfCrashes, SimRandom random) {
        long atNanos = random.between(3 * SECOND, 20 * SECOND);
        List<Fault> faults = new ArrayList<>(cluster.faults());
        faults.add(new Fault(
                faults.size(),
                Fault.Kind.POOL_UPGRADE,
                atNanos,
                CHAOS.toNanos() - atNanos,
                first,
                first,
                0,
                shareOfCrashes,
                0));
        return cluster.withFaults(faults);
    }
}
