package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.simulation.workload.BucketWorkload;
import dev.quorate.simulation.workload.ExpiryWorkload;
import dev.quorate.simulation.workload.RaceWorkload;
import dev.quorate.simulation.workload.ScanWorkload;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.List;

/**
 * Makes the plans of {@code kvctl sim lifecycle}: one to three clusters that collect within seconds, with clients that
 * delete, let values expire, race, scan and change buckets.
 */
public final class LifecyclePlans {
    private static final Duration CHAOS = Duration.ofSeconds(10);
    private static final Duration RESTART_EVERY = Duration.ofSeconds(1);
    private static final Tuning TUNING = PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(3));

    private LifecyclePlans() {}

    /** With even seeds, processes have up to two event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 2 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "lifecycle", 0);
        PlanBuilder builder = new PlanBuilder(seed, random, CHAOS, mostLoops);
        int size = random.pick(List.of(1, 1, 1, 1, 2, 2, 3));
        boolean late = random.chance(0.67);
        for (int number = 1; number <= size; number++) {
            builder.addCluster(
                    random.pick(size == 1 ? List.of(3, 4, 4, 5) : List.of(1, 2, 3, 4)),
                    3,
                    random.chance(0.5) ? Mode.STRICT : Mode.SLOPPY,
                    Deployment.WITH_EXPIRY,
                    TUNING);
            if (late) {
                builder.addFault(number, Fault.Kind.LATE_REPLICATION, 0, CHAOS.toNanos());
            }
        }
        builder.addFaults(random.between(0, 3), PlanBuilder.OUTAGES);
        builder.addFaults(random.between(0, 2), List.of(Fault.Kind.PAUSE));
        builder.addChanges(random.between(0, 3), PlanBuilder.MOVES);
        if (size > 1 && random.chance(0.6)) {
            // The cut may last longer than a collection takes.
            builder.addFault(
                    1 + random.nextInt(size),
                    Fault.Kind.LINE_CUT,
                    random.between(0, CHAOS.toNanos() / 2),
                    random.between(0, CHAOS.toNanos()));
        }
        if (random.chance(0.3)) {
            long copiedAt = random.between(0, CHAOS.toNanos() / 4);
            builder.addFault(1 + random.nextInt(size), Fault.Kind.OLD_COPY, copiedAt, CHAOS.toNanos() - copiedAt);
        } else {
            builder.addFaults(random.between(0, 1), List.of(Fault.Kind.REDUNDANT_DISK_WIPED));
        }
        if (seed % 5 == 0) {
            // A rolling restart, with stops so short that a collection outlasts them.
            for (long at = 0; at < CHAOS.toNanos(); at += RESTART_EVERY.toNanos()) {
                builder.addFault(
                        1 + random.nextInt(size),
                        Fault.Kind.GRACEFUL_RESTART,
                        at,
                        random.between(0, RESTART_EVERY.toNanos() / 4));
            }
        }
        LinkSpec.Shape shape = random.chance(0.5) ? LinkSpec.Shape.CHAIN_THEN_MESH : LinkSpec.Shape.MESH;
        return builder.build(
                builder.links(shape, true, false),
                List.of(
                        builder.roamingClients(random.between(10, 30)),
                        new ExpiryWorkload(builder.moments(random.between(30, 100))),
                        new RaceWorkload(builder.moments(random.between(4, 16))),
                        new ScanWorkload(builder.moments(30)),
                        new BucketWorkload(builder.moments(6))));
    }
}
