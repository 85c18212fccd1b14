package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.workload.ExpiryWorkload;
import dev.quorate.simulation.workload.ScanWorkload;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.RingChange;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.List;

/**
 * Makes the plans of {@code kvctl sim absences}: machines stay away for longer than the setting replace-after, and no operator helps. Most return, at any
 * time or at the worst. The seeds take turns in adding the merging types, linearizable keys or change feeds.
 */
public final class AbsencePlans {
    private static final long SECOND = 1_000_000_000L;

    /** Gossip needs about ten seconds for a verdict, and as long for the condition of each node. */
    private static final Duration CHAOS = Duration.ofSeconds(36);

    private static final List<Fault.Kind> MISHAPS =
            List.of(Fault.Kind.POWER_LOSS, Fault.Kind.LATE_REPLICATION, Fault.Kind.BRIDGE_PARTITION);

    private AbsencePlans() {}

    /** With even seeds, processes have up to two event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 2 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "absences", 0);
        Plan plan = base(seed, random, mostLoops);
        return switch (Math.floorMod(seed / 2, 4)) {
            case 0 -> TypePlans.withMergingClients(plan, random);
            case 1 -> RegisterPlans.addTo(plan);
            case 2 -> FeedPlans.withConsumers(plan);
            default -> plan;
        };
    }

    private static Plan base(long seed, SimRandom random, int mostLoops) {
        PlanBuilder builder = new PlanBuilder(seed, random, CHAOS, mostLoops);
        int founders = random.pick(List.of(3, 3, 3, 4, 4, 5));
        boolean spare = random.chance(0.25);
        builder.addCluster(
                founders + (spare ? 1 : 0),
                founders,
                founders == 5 && random.chance(0.5) ? 5 : 3,
                random.chance(0.5) ? Mode.STRICT : Mode.SLOPPY,
                Bucket.Repair.ASYNC,
                Deployment.WITH_EXPIRY,
                PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(3))
                        .replacingAfter(Duration.ofSeconds(random.between(1, 4))));
        builder.addFault(1, Fault.Kind.ABSENCE, random.between(2, 6) * SECOND, random.between(12, 36) * SECOND);
        if (random.chance(0.3)) {
            builder.addFault(1, Fault.Kind.ABSENCE, random.between(2, 24) * SECOND, random.between(5, 20) * SECOND);
        }
        if (random.chance(0.7)) {
            builder.addFault(1, Fault.Kind.CROWDED_DISKS, 0, CHAOS.toNanos());
        }
        builder.addFaults(random.between(0, 3), PlanBuilder.OUTAGES);
        builder.addFaults(random.between(0, 2), MISHAPS);
        builder.addChanges(random.between(0, 1), List.of(RingChange.Command.WEIGHT, RingChange.Command.SPLIT));
        builder.addChanges(spare ? 4 : 0, List.of(RingChange.Command.JOIN));
        return builder.buildExactly(List.of(
                builder.roamingClients(random.between(30, 90)),
                new ExpiryWorkload(builder.moments(random.between(40, 100))),
                new ScanWorkload(builder.moments(10))));
    }
}
