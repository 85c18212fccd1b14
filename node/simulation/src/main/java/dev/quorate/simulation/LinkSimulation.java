package dev.quorate.simulation;

import dev.quorate.core.link.LinkStatus;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Runs two or three linked clusters, in a mesh or a chain, under faults and clients. After healing they must become equal, fall silent, and show what
 * the clients expect. In a third of the seeds no comparison gets through at first, since it would hide the loss of a mark. Another third runs a {@link LifecycleWorkload} as well.
 */
final class LinkSimulation {
    // The invariants.
    static final String LOST = "lost";
    static final String RETURNED = "returned";
    static final String GARBLED = "garbled";
    static final String NOT_DURABLE = "not durable";
    static final String UNMARKED = "unmarked";
    static final String DIFFERENT = "different";
    static final String ENDLESS = "endless";

    private static final long CHAOS_NANOS = 3_000_000_000L;
    private static final long STEP_NANOS = 250_000_000;
    private static final long REST_NANOS = 60_000_000_000L;

    /** @param trace equal exactly if two runs were the same */
    record LinkReport(
            long seed, int clusters, int writes, List<Violation> violations, Map<String, Long> counters, long trace) {}

    private final SimWorld world;
    private final List<LinkedCluster> clusters = new ArrayList<>();

    private final SimLines lines;
    private final SimMetrics metrics = new SimMetrics();

    private final SimRandom random;
    private final Findings findings;
    private final int size;
    private final boolean marksAlone;
    private final boolean collects;
    private final boolean chain;
    private final LinkFaults faults;
    private final RoamingClients clients;
    private final LifecycleWorkload workload;

    LinkSimulation(long seed, Subject subject) {
        this.world = new SimWorld(seed);
        this.random = world.random("plan", 0);
        this.findings = new Findings(world);
        this.lines = new SimLines(world, clusters, findings);
        this.size = random.chance(0.6) ? 2 : 3;
        this.marksAlone = seed % 3 == 0;
        this.collects = collects(seed);
        // The clusters of a chain collect nothing.
        this.chain = !marksAlone && !collects && random.chance(0.4);
        for (int number = 0; number < size; number++) {

            // A fallback that coordinates gives its record away, and the mark with it.
            Mode writeMode = marksAlone || random.chance(0.5) ? Mode.STRICT : Mode.SLOPPY;
            LinkedSettings settings = LinkedSettings.draw(number, random, writeMode);
            clusters.add(new LinkedCluster(
                    world, collects ? settings.collecting(random) : settings, subject, metrics, lines));
        }
        LifecycleWitness.observe(clusters, findings);
        this.workload = new LifecycleWorkload(new ApiCalls(world, metrics), clusters, findings);
        this.faults = new LinkFaults(world, clusters, lines, marksAlone);
        this.clients = new RoamingClients(world, clusters, findings);
    }

    static boolean collects(long seed) {
        return seed % 3 == 1;
    }

    private IntStream neighbours(int cluster) {
        return IntStream.range(0, size).filter(other -> chain ? Math.abs(other - cluster) == 1 : other != cluster);
    }

    LinkReport run() {
        return run(cluster -> {});
    }

    /** @param mistake is done to the first cluster just before healing */
    LinkReport run(Consumer<LinkedCluster> mistake) {
        try {
            chaos();
            mistake.accept(clusters.get(0));
            faults.heal();
            // Operations and changes under way end.
            pass(6 * STEP_NANOS);
            if (marksAlone) {
                await(
                        UNMARKED,
                        () -> difference(hash -> clusters.stream().noneMatch(cluster -> cluster.wasTorn(hash))));
                lines.passComparisons(true);
            }
            if (collects) {
                await("I19", workload::leftover);
            }
            await(DIFFERENT, () -> difference(hash -> true));
            await(ENDLESS, () -> unrest().or(this::traffic));
            clients.checkAll();
            workload.checkAll();
        } catch (RuntimeException defect) {
            findings.violated(Violation.DEFECT, "", defect + Simulation.stackOf(defect));
        }
        return new LinkReport(
                world.seed(),
                size,
                clients.writes() + workload.writes(),
                findings.violations(),
                metrics.totals(),
                world.trace());
    }

    private void chaos() {
        lines.passComparisons(!marksAlone);
        clusters.forEach(LinkedCluster::heal);
        if (marksAlone || collects || random.chance(0.7)) {
            await(
                    Violation.AVAILABILITY,
                    () -> clusters.stream()
                            .filter(cluster -> !isLinked(cluster))
                            .findFirst()
                            .map(cluster -> cluster + " is not linked"));
        }
        if (collects) {
            faults.keepLinks();
            workload.scatterExpiries(random.between(10, 40), chaosNanos());
            workload.scatterRaces(random.between(2, 6), chaosNanos());
        }
        scatter(random.between(20, 80), () -> clients.update(faults::afterWrite));
        scatter(random.between(2, 8), faults::strike);
        scatter(8, this::addLinks);
        pass(chaosNanos());
    }

    /** Where records are collected, some of them before the faults end. */
    private long chaosNanos() {
        return collects ? 2 * CHAOS_NANOS : CHAOS_NANOS;
    }

    private boolean isLinked(LinkedCluster cluster) {
        long wanted = neighbours(cluster.settings().number()).count();
        return !cluster.serving().isEmpty()
                && cluster.serving().stream()
                        .allMatch(process -> process.ring().links().size() == wanted);
    }

    private void scatter(long times, Runnable event) {
        for (int i = 0; i < times; i++) {
            world.after(random.between(0, chaosNanos()), SimWorld.WORLD_LANE, SimWorld.EventKind.FAULT, event);
        }
    }

    private void addLinks() {
        IntStream.range(0, size).forEach(here -> neighbours(here).forEach(there -> faults.link(here, there)));
    }

    private void pass(long nanos) {
        world.runUntil(world.now() + nanos);
    }

    private void await(String invariant, Supplier<Optional<String>> problem) {
        long giveUpNanos = world.now() + REST_NANOS;
        Optional<String> found = problem.get();
        while (found.isPresent() && world.now() < giveUpNanos) {
            addLinks();
            pass(STEP_NANOS);
            found = problem.get();
        }
        found.ifPresent(text -> findings.violated(invariant, "", text));
    }

    /** Among all owners in all clusters. */
    private Optional<String> difference(Predicate<KeyHash> checked) {
        for (RoamingClients.KeyNotes notes : clients.keys()) {
            if (checked.test(notes.hash)
                    && notes.homes.stream()
                                    .flatMap(cluster -> cluster.replicas(notes.hash))
                                    .distinct()
                                    .count()
                            != 1) {
                return Optional.of(notes.key + " has, by cluster and owner, "
                        + notes.homes.stream()
                                .map(cluster -> cluster.replicas(notes.hash)
                                        .map(siblings -> siblings.stream()
                                                .map(Sibling::dot)
                                                .toList())
                                        .toList())
                                .toList());
            }
        }
        return Optional.empty();
    }

    /** At rest every link is up, and nothing waits, by its status and on disk. */
    private Optional<String> unrest() {
        for (LinkedCluster cluster : clusters) {
            for (LinkedProcess process : cluster.serving()) {
                List<LinkStatus> links = process.core().shards().stream()
                        .flatMap(shard -> shard.links().status().stream())
                        .toList();
                boolean rests = isLinked(cluster)
                        && process.ring().moves().isEmpty()
                        && process.core().shards().stream()
                                .allMatch(shard -> shard.replica().recovering().count() == 0)
                        && process.storage().content(Table.MARKS).isEmpty()
                        && links.stream()
                                .allMatch(link -> link.condition() == LinkStatus.Condition.UP
                                        && link.sending().waitingKeys() == 0
                                        && link.sending().lag().isZero());
                if (!rests) {
                    return Optional.of(cluster + " " + process.identity() + " has " + process.ring() + ", "
                            + process.storage().content(Table.MARKS).size() + " marks and " + links);
                }
            }
        }
        return Optional.empty();
    }

    /** Lets the time of a comparison pass. */
    private Optional<String> traffic() {
        long before = metrics.total("link_sent_records_total");
        pass(LinkedSettings.COMPARE_INTERVAL.toNanos() + 2 * STEP_NANOS);
        long sent = metrics.total("link_sent_records_total") - before;
        return sent == 0 ? Optional.empty() : Optional.of(sent + " records are sent between equal clusters");
    }
}
