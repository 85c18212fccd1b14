package dev.quorate.simulation.plan;

import dev.quorate.simulation.workload.ClientLine;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.workload.RoutedWorkload;
import dev.quorate.simulation.workload.SlowLineWorkload;
import dev.quorate.simulation.workload.SlowLineWorkload.Scene;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.SimLoops;
import dev.quorate.simulation.world.SimRandom;
import java.util.List;

/** Makes the plans of {@code kvctl sim slow-lines}: the clusters of {@link LimpingPlans}, and a client behind a line of 10 to 100 Mbit/s. */
public final class SlowLinePlans {
    private static final long MILLI = 1_000_000;
    private static final int STEPS = 12;

    /** By the seed. */
    private static final List<Scene> SCENES = List.of(
            Scene.HANGING_LOOP,
            Scene.HEALTHY,
            Scene.ROUGH,
            Scene.HEALTHY,
            Scene.REFUSING_NODE,
            Scene.HEALTHY,
            Scene.ROUGH);

    private SlowLinePlans() {}

    /** With even seeds, processes have several event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? SimLoops.MAX : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "slow lines", 0);
        Scene scene = SCENES.get(Math.floorMod(seed, SCENES.size()));
        ClusterSpec healthy = LimpingPlans.healthy(seed, RoutedWorkload.Scene.ALL_ALIKE, mostLoops, random);
        ClusterSpec cluster = switch (scene) {
            case HEALTHY, REFUSING_NODE -> healthy;
            case HANGING_LOOP ->
                healthy.withFaults(List.of(LimpingPlans.limp(
                        0, Fault.Kind.LOOP_PAUSE, 1, healthy.setup().nodes(), random)));
            case ROUGH -> LimpingPlans.withAnyFaults(healthy, random);
        };
        ClientLine.Speed speed = new ClientLine.Speed(
                random.betweenByMagnitude(1_250_000, 12_500_000), random.betweenByMagnitude(4 * MILLI, 600 * MILLI));
        List<Moment> steps = Moment.scatter(random, STEPS, healthy.setup().chaosNanos());
        return new Plan(List.of(cluster), LinkSpec.NONE, List.of(new SlowLineWorkload(scene, speed, steps)));
    }
}
