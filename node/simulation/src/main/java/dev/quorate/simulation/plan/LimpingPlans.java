package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.workload.RoutedWorkload;
import dev.quorate.simulation.workload.RoutedWorkload.Scene;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Limp;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.SimLoops;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the plans of {@code kvctl sim limping}: three or five quick machines, of which some become half alive, and a busy client that routes as the
 * SDKs do.
 */
public final class LimpingPlans {
    private static final long MILLI = 1_000_000;
    private static final long CHAOS_NANOS = 6_000 * MILLI;
    private static final int STEPS = 1_000;

    /** By the seed. */
    private static final List<Scene> SCENES = List.of(
            Scene.ALL_ALIKE,
            Scene.SICK_MINORITY,
            Scene.SICK_MINORITY,
            Scene.ROUGH,
            Scene.SICK_MINORITY,
            Scene.SICK_MINORITY,
            Scene.ROUGH);

    private static final List<Fault.Kind> ROUGH = List.of(
            Fault.Kind.CRASH,
            Fault.Kind.POWER_LOSS,
            Fault.Kind.COORDINATOR_CRASH,
            Fault.Kind.COORDINATOR_CRASH,
            Fault.Kind.GRACEFUL_RESTART,
            Fault.Kind.CLIENT_CUT,
            Fault.Kind.LOOP_PAUSE,
            Fault.Kind.BRIDGE_PARTITION,
            Fault.Kind.WRITES_REFUSED,
            Fault.Kind.LOSS,
            Fault.Kind.DUPLICATION);

    private LimpingPlans() {}

    /** With even seeds, processes have several event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? SimLoops.MAX : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "limping", 0);
        Scene scene = SCENES.get(Math.floorMod(seed, SCENES.size()));
        ClusterSpec healthy = healthy(seed, scene, mostLoops, random);
        ClusterSpec cluster = switch (scene) {
            case SICK_MINORITY -> withSickMinority(healthy, random);
            case ALL_ALIKE -> withAllAlike(healthy, random);
            case ROUGH -> withAnyFaults(healthy, random);
        };
        // The shares are still growing after the shorter time, and full after the longer one.
        Duration settling = Duration.ofSeconds(random.chance(0.7) ? 5 : 32);
        return new Plan(
                List.of(cluster),
                LinkSpec.NONE,
                List.of(new RoutedWorkload(scene, settling, Moment.scatter(random, STEPS, CHAOS_NANOS))));
    }

    static ClusterSpec healthy(long seed, Scene scene, int mostLoops, SimRandom random) {
        return ClusterSpec.of(setup(seed, scene, random))
                .withTuning(PlanBuilder.tuning(1 << 20, 1000, Duration.ofHours(1)))
                .withLoops(mostLoops);
    }

    private static Setup setup(long seed, Scene scene, SimRandom random) {
        int nodes = random.chance(0.6) ? 3 : 5;
        int n = random.chance(0.6) ? 3 : nodes;
        return new Setup(
                seed,
                nodes,
                n,
                n / 2 + 1,
                n / 2 + 1,
                4,
                scene == Scene.ROUGH ? 5 : 10,
                1,
                Bucket.BlindWrites.OVERWRITE_SEEN,
                random.betweenByMagnitude(MILLI / 10, MILLI),
                true,
                random.betweenByMagnitude(MILLI / 5, (scene == Scene.ROUGH ? 20 : 3) * MILLI),
                0,
                MILLI,
                0,
                0,
                20 * MILLI,
                0.1,
                32,
                CHAOS_NANOS,
                0,
                false,
                Mode.STRICT,
                Mode.STRICT,
                Bucket.Repair.ASYNC,
                1 << 20,
                nodes);
    }

    /** One machine, or two of five. Now and then a machine has two faults. */
    private static ClusterSpec withSickMinority(ClusterSpec cluster, SimRandom random) {
        int nodes = cluster.setup().nodes();
        int first = random.nextInt(nodes);
        List<Fault> faults = new ArrayList<>();
        for (long sick = random.between(1, nodes / 2); sick > 0; sick--) {
            int machine = 1 + (int) (first + sick) % nodes;
            do {
                // The first kind follows from the seed, so that a few seeds have them all.
                Fault.Kind kind = faults.isEmpty()
                        ? Limp.KINDS.get(Math.floorMod(cluster.setup().seed() / 2, Limp.KINDS.size()))
                        : random.pick(Limp.KINDS);
                Fault drawn = limp(faults.size(), kind, machine, nodes, random);
                faults.add(random.chance(0.4) ? steady(drawn) : drawn);
            } while (random.chance(0.15));
        }
        return cluster.withFaults(faults);
    }

    private static ClusterSpec withAllAlike(ClusterSpec cluster, SimRandom random) {
        Fault.Kind kind = random.pick(List.of(Fault.Kind.SLOW_SYNCS, Fault.Kind.SHORT_PAUSES));
        Fault model = limp(0, kind, 1, 1, random);
        // Up to 125 ms. With longer syncs, the steps of a linearizable write exceed its deadline.
        double intensity = 0.7 * model.intensity();
        List<Fault> faults = new ArrayList<>();
        for (int machine = 1; machine <= cluster.setup().nodes(); machine++) {
            faults.add(new Fault(
                    faults.size(),
                    kind,
                    model.atNanos(),
                    model.durationNanos(),
                    machine,
                    machine,
                    0,
                    intensity,
                    model.pick()));
        }
        return cluster.withFaults(faults);
    }

    static ClusterSpec withAnyFaults(ClusterSpec cluster, SimRandom random) {
        List<Fault> faults = new ArrayList<>();
        for (long left = random.between(0, 4); left > 0; left--) {
            PlanGenerator.add(cluster.setup(), faults, random.pick(ROUGH), 1, random);
        }
        return Limps.add(cluster.withFaults(faults), random.between(3, 10), random);
    }

    /** Some last beyond the calls, and others end among them. */
    static Fault limp(int number, Fault.Kind kind, int machine, int nodes, SimRandom random) {
        return new Fault(
                number,
                kind,
                random.between(500, 1_500) * MILLI,
                random.between(2_500, 7_000) * MILLI,
                machine,
                1 + random.nextInt(nodes),
                0,
                Math.sqrt(random.nextDouble()),
                random.nextInt(1 << 30));
    }

    /** The same fault without spells, and in all directions. */
    private static Fault steady(Fault fault) {
        return new Fault(
                fault.number(),
                fault.kind(),
                fault.atNanos(),
                fault.durationNanos(),
                fault.machine(),
                fault.other(),
                0,
                fault.intensity(),
                0);
    }
}
