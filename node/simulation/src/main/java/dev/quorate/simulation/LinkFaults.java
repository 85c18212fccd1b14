package dev.quorate.simulation;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.topology.PlanScope;
import dev.quorate.core.topology.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;

/** What happens to linked clusters while their clients work: failures of lines, machines and disks, and changes by operators. */
final class LinkFaults {
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** Up to {@link #PRESSURE}, no mark is lost without its record. */
    private enum LinkFault {
        CUT,
        CRASH,
        ISOLATE,
        PRESSURE,
        WIPE,
        MOVE,
        SPLIT,
        UNLINK
    }

    private final SimWorld world;
    private final SimRandom random;
    private final List<LinkedCluster> clusters;
    private final SimLines lines;
    private final List<LinkFault> kinds = new ArrayList<>(List.of(LinkFault.CUT));
    private boolean healed;

    LinkFaults(SimWorld world, List<LinkedCluster> clusters, SimLines lines, boolean keepMarks) {
        this.world = world;
        this.random = world.random("faults", 0);
        this.clusters = clusters;
        this.lines = lines;
        kinds.addAll(EnumSet.range(LinkFault.CUT, keepMarks ? LinkFault.PRESSURE : LinkFault.UNLINK));
        // Most plans of such small rings move nothing, or are refused.
        kinds.addAll(Collections.nCopies(keepMarks ? 0 : 3, LinkFault.MOVE));
    }

    /** For clusters that collect: what one deletes while it has no link may return from the other, as {@code --merge} says. */
    void keepLinks() {
        kinds.remove(LinkFault.UNLINK);
    }

    void strike() {
        LinkedCluster cluster = random.pick(clusters);
        int here = cluster.settings().number();
        int there = (here + 1 + random.nextInt(Math.max(1, clusters.size() - 1))) % clusters.size();
        int machine = 1 + random.nextInt(cluster.settings().nodes());
        switch (random.pick(kinds)) {
            case CUT -> forAWhile(() -> lines.cut(here, there, true), () -> lines.cut(here, there, false));
            case CRASH -> crash(cluster, machine);
            case ISOLATE -> forAWhile(() -> cluster.isolate(machine), () -> cluster.isolate(0));
            case PRESSURE ->
                cluster.onAny(process -> forAWhile(
                        () -> process.storage().pressure(random.pick(List.of(Storage.Pressure.values()))),
                        () -> process.storage().pressure(null)));
            case WIPE -> forAWhile(() -> cluster.wipe(machine), () -> cluster.start(machine));
            case MOVE -> operate(cluster, topology -> move(topology, new NodeId(machine)));
            case SPLIT -> operate(cluster, topology -> topology.split(PATIENCE, outcome -> {}));
            case UNLINK ->
                operate(
                        cluster,
                        topology ->
                                topology.removeLink(LinkedSettings.linkTo(there).name(), PATIENCE, outcome -> {}));
        }
    }

    /** Now and then crashes a node while its log syncs a write. */
    void afterWrite(LinkedCluster cluster, LinkedProcess process) {
        if (random.chance(0.04)) {
            later(random.betweenByMagnitude(10_000, 20_000_000), () -> crash(cluster, process.machine()));
        }
    }

    private void crash(LinkedCluster cluster, int machine) {
        forAWhile(() -> cluster.crash(machine), () -> cluster.start(machine));
    }

    private void move(Topology topology, NodeId node) {
        StagedChange change =
                random.chance(0.5) ? new StagedChange.Leave() : new StagedChange.Weight(0.2 + 3 * random.nextDouble());
        topology.stage(
                node,
                change,
                PATIENCE,
                staged -> topology.plan(PlanScope.STAGED, slot -> 1, 1)
                        .match(
                                plan -> {
                                    topology.commit(plan.planId(), PlanScope.STAGED, PATIENCE, outcome -> {});
                                    return true;
                                },
                                rejected -> false));
    }

    /** Takes the next step towards a link, as an operator would: the upgrade, then the link itself. */
    void link(int here, int there) {
        clusters.get(here).onAny(process -> {
            Topology topology = process.core().whole().topology();
            List<LinkedProcess> others = clusters.get(there).serving();
            if (!process.ring().allows(Feature.LINKS)) {
                topology.upgrade(PATIENCE, outcome -> {});
            } else if (process.ring().link(there) == null && !others.isEmpty()) {
                topology.addLink(
                        LinkedSettings.linkTo(there),
                        SimLines.greeting(here, process, there),
                        SimLines.greeting(there, others.get(0), here),
                        true,
                        PATIENCE,
                        outcome -> {});
            }
        });
    }

    void heal() {
        healed = true;
        lines.heal();
        clusters.forEach(LinkedCluster::heal);
    }

    private static void operate(LinkedCluster cluster, Consumer<Topology> change) {
        cluster.onAny(process -> change.accept(process.core().whole().topology()));
    }

    void forAWhile(Runnable begin, Runnable end) {
        if (healed) {
            // It has waited for a suspended process, and would never end.
            return;
        }
        begin.run();
        later(random.betweenByMagnitude(50_000_000, 3_000_000_000L), end);
    }

    private void later(long delayNanos, Runnable task) {
        world.after(delayNanos, SimWorld.WORLD_LANE, SimWorld.EventKind.FAULT, () -> {
            if (!healed) {
                task.run();
            }
        });
    }
}
