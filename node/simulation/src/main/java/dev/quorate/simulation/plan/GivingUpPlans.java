package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.Consistency;
import dev.quorate.simulation.workload.FallbackWorkload;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.RingChange;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Makes the plans of {@code kvctl sim giving-up}: situations in which giving up a disk could make things worse. No disk is destroyed, nobody confirms a
 * loss, and requests choose their own quorums. The seeds take turns in the scenes.
 */
public final class GivingUpPlans {
    private static final long SECOND = 1_000_000_000L;

    /** What happens to the victim, which is one of the founders. */
    private enum Predicament {
        CUT_OFF(36),
        DATACENTERS(36),
        WRONG_MOUNTS(24),
        RELABELLED(40),
        LINKED(36),
        CRASH_LOOP(64),
        HANGING_DISK(90);

        private final int seconds;

        Predicament(int seconds) {
            this.seconds = seconds;
        }
    }

    /** Varies the scenes from one turn through them to the next. */
    private enum Course {
        /** Clients use the default quorums until just before the victim's fault. */
        FALLS_BACK_AND_RETURNS,
        RETURNS,
        /** A victim that the cluster has removed runs on with its former disk until the faults end. */
        STAYS_AWAY
    }

    private GivingUpPlans() {}

    /** With even seeds, processes have up to three event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? 3 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "giving up", 0);
        Predicament scene = Predicament.values()[Math.floorMod(seed, Predicament.values().length)];
        PlanBuilder builder = new PlanBuilder(seed, random, Duration.ofSeconds(scene.seconds), mostLoops);
        int nodes = (int) random.between(scene == Predicament.RELABELLED ? 4 : 3, 5);
        addClusters(builder, scene, nodes, random);
        builder.addFaults(random.between(0, 2), PlanBuilder.OUTAGES);
        if (random.chance(nodes == 3 ? 0.9 : 0.2)) {
            builder.addFault(1, Fault.Kind.CROWDED_DISKS, 0, scene.seconds * SECOND);
        }
        builder.addChanges(scene == Predicament.RELABELLED ? 4 : 0, List.of(RingChange.Command.RELABEL));
        int victim = 1 + random.nextInt(nodes);
        // A directory that is not mounted cannot hand over what only it has.
        List<Consistency> levels = scene == Predicament.WRONG_MOUNTS
                ? List.of(Consistency.DEFAULT)
                : List.of(Consistency.ONE, Consistency.ONE, Consistency.LOCAL_QUORUM, Consistency.DEFAULT);
        List<Moment> steps = builder.moments(random.between(100, 300));
        Plan plan = builder.buildExactly(List.of());
        LinkSpec links = scene == Predicament.LINKED ? builder.links(LinkSpec.Shape.MESH, true, false) : LinkSpec.NONE;
        ClusterSpec cluster = withFaultsOf(victim, plan.first(), scene, random);
        Course course = Course.values()[Math.floorMod(seed / Predicament.values().length, Course.values().length)];
        Fault ofVictim = cluster.faults().get(plan.first().faults().size());
        long calmNanos = course == Course.FALLS_BACK_AND_RETURNS ? ofVictim.atNanos() - SECOND / 2 : 0;
        boolean returns = course != Course.STAYS_AWAY && nodes > 3 && scene != Predicament.WRONG_MOUNTS;
        return new Plan(plan.clusters(), links, List.of(new FallbackWorkload(steps, victim, levels, calmNanos)))
                .withCluster(returns ? withReturnOf(victim, cluster) : cluster);
    }

    private static ClusterSpec withReturnOf(int victim, ClusterSpec cluster) {
        int successor = cluster.setup().nodes() + 1;
        List<Fault> faults = new ArrayList<>(cluster.faults());
        faults.add(new Fault(faults.size(), Fault.Kind.RETURN, 0, 0, victim, successor, 0, 0, 0));
        List<Integer> datacenters = new ArrayList<>(cluster.deployment().datacenters());
        if (!datacenters.isEmpty()) {
            datacenters.add(datacenters.get(victim - 1));
        }
        return new ClusterSpec(
                cluster.number(),
                cluster.setup().withNodes(successor),
                deploymentIn(datacenters),
                cluster.tuning(),
                cluster.mostLoops(),
                faults,
                cluster.changes());
    }

    private static Deployment deploymentIn(List<Integer> datacenters) {
        return new Deployment(datacenters, Deployment.WITH_EXPIRY.level(), 0, 0, Deployment.WITH_EXPIRY.lifecycle());
    }

    private static void addClusters(PlanBuilder builder, Predicament scene, int nodes, SimRandom random) {
        List<Integer> datacenters = scene == Predicament.DATACENTERS
                ? IntStream.range(0, nodes).mapToObj(node -> random.nextInt(4)).toList()
                : Collections.nCopies(scene == Predicament.RELABELLED ? nodes : 0, 0);
        // No single outage of a crash loop is long enough, and an empty directory asks for admission long before.
        long replaceAfterSeconds =
                scene == Predicament.WRONG_MOUNTS ? 3600 : scene == Predicament.CRASH_LOOP ? 17 : random.between(1, 4);
        Mode writes = random.pick(List.of(Mode.STRICT, Mode.SLOPPY));
        Tuning tuning = PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(3));
        builder.addCluster(
                nodes,
                3,
                writes,
                deploymentIn(datacenters),
                tuning.replacingAfter(Duration.ofSeconds(replaceAfterSeconds)));
        if (scene == Predicament.LINKED) {
            builder.addCluster(1, 1, writes, Deployment.WITH_EXPIRY, tuning);
        }
    }

    private static ClusterSpec withFaultsOf(int victim, ClusterSpec cluster, Predicament scene, SimRandom random) {
        Fault.Kind kind = switch (scene) {
            case CUT_OFF, DATACENTERS, RELABELLED, LINKED -> Fault.Kind.ABSENCE;
            case WRONG_MOUNTS -> Fault.Kind.WRONG_MOUNTS;
            case CRASH_LOOP -> Fault.Kind.CRASH_LOOP;
            case HANGING_DISK -> Fault.Kind.STALLED_DISK;
        };
        long atNanos = random.between(3 * SECOND, (scene == Predicament.RELABELLED ? 16 : 8) * SECOND);
        long lastsNanos = scene.seconds * SECOND - atNanos - random.between(0, 6 * SECOND);
        // These picks make an absence a cut, and a stall steady.
        int pick = kind == Fault.Kind.ABSENCE ? 4 * random.nextInt(3) : 0;
        List<Fault> faults = new ArrayList<>(cluster.faults());
        faults.add(new Fault(faults.size(), kind, atNanos, lastsNanos, victim, victim, 0, random.nextDouble(), pick));
        if (kind == Fault.Kind.ABSENCE && random.chance(0.5)) {
            faults.add(new Fault(
                    faults.size(),
                    Fault.Kind.POWER_LOSS,
                    atNanos + random.between(0, lastsNanos / 2),
                    SECOND / 2,
                    victim,
                    victim,
                    0,
                    random.nextDouble(),
                    1));
        }
        return cluster.withFaults(faults);
    }
}
