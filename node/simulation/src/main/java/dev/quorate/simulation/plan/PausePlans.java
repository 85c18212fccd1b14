package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.simulation.workload.ExpiryWorkload;
import dev.quorate.simulation.workload.RoutedWorkload;
import dev.quorate.simulation.workload.Workload;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Makes the plans of {@code kvctl sim pauses}, in which a node continues from its past while a client retries as the SDKs do. The clocks differ. */
public final class PausePlans {
    /** The seeds take turns. */
    public enum Past {
        /** Processes are suspended or cut off, and then carry out attempts that their client has given up. */
        ATTEMPTS,
        /** A machine is paused with both its clocks, and values expire. */
        TIME,
        /** A disk goes back to a snapshot of its node's latest run. */
        DISK
    }

    private static final long MILLI = 1_000_000;
    private static final Duration CHAOS = Duration.ofSeconds(7);
    private static final Duration SETTLING = Duration.ofSeconds(2);
    private static final Tuning TUNING = PlanBuilder.tuning(1 << 20, 1000, Duration.ofHours(1));
    private static final List<Fault.Kind> DELAYING = List.of(
            Fault.Kind.PAUSE,
            Fault.Kind.PAUSE,
            Fault.Kind.LOOP_PAUSE,
            Fault.Kind.CUT_FROM_PEERS,
            Fault.Kind.COORDINATOR_CRASH);

    private PausePlans() {}

    /** With even seeds, processes have up to three event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 3 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        return plan(seed, Past.values()[Math.floorMod(seed, Past.values().length)], mostLoops);
    }

    public static Plan plan(long seed, Past past, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "pauses", 0);
        PlanBuilder builder = new PlanBuilder(seed, random, CHAOS, mostLoops);
        builder.addCluster(
                random.pick(List.of(3, 3, 5)),
                random.pick(List.of(3, 5)),
                Mode.STRICT,
                past == Past.TIME ? Deployment.WITH_EXPIRY : Deployment.PLAIN,
                TUNING);
        List<Workload<?>> workloads = new ArrayList<>(
                List.of(new RoutedWorkload(RoutedWorkload.Scene.ROUGH, SETTLING, builder.moments(600))));
        long atNanos = random.between(500, 1_500) * MILLI;
        long lengthNanos = random.between(3_500, 4_500) * MILLI;
        switch (past) {
            case ATTEMPTS -> {
                for (int turn = 0; turn < 4; turn++) {
                    builder.addFault(
                            1,
                            random.pick(DELAYING),
                            atNanos + turn * 1_200L * MILLI,
                            random.between(400, 1_500) * MILLI);
                }
            }
            case TIME -> {
                builder.addFault(1, Fault.Kind.MACHINE_PAUSE, atNanos, lengthNanos);
                workloads.add(new ExpiryWorkload(builder.moments(150)));
            }
            case DISK -> {
                builder.addFault(1, Fault.Kind.SNAPSHOT, atNanos, lengthNanos);
                // Another node lacks the last writes that the snapshot lacks.
                builder.addFault(1, Fault.Kind.WRITES_REFUSED, atNanos + lengthNanos - 500 * MILLI, 1_000 * MILLI);
            }
        }
        return builder.buildExactly(workloads);
    }
}
