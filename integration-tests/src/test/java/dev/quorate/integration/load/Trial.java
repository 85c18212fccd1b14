package dev.quorate.integration.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ring.Feature;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.cluster.Replicas;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.simulation.check.HistoryChecker;
import dev.quorate.simulation.check.Violation;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;

/**
 * Runs a cluster under load through phases, with a fault or without, and demands this:
 *
 * <ul>
 *   <li>The history is correct, as judged by the checker of the simulation: no acknowledged write is lost, and no wrong value is returned.
 *   <li>Outside of faults, no request fails but by {@link Starvation}.
 *   <li>Every client is served in every phase. A phase ends only then, see {@link #serve}.
 *   <li>No client has more failures than its {@link Budget} allows, even during a fault.
 *   <li>No key stays unavailable for longer than that budget allows, as a {@link DelayProbe} finds.
 * </ul>
 *
 * The exact number of requests that a fault fails is checked on virtual time.
 */
public final class Trial implements AutoCloseable {
    /** Long, so that requests on a busy machine are slow but seldom fail. */
    public static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("timeout", 10));

    /**
     * The most operations that a load of a short test keeps in flight. A busy machine then slows the load down, where a growing queue would be refused as
     * overload. It is below the SDK's reserve of retries, so all are repeated if a node stalls and refuses them.
     */
    public static final int IN_FLIGHT = 64;

    /** A setting for nodes, which otherwise wait up to ten seconds before they deliver hints to a node that is back. */
    public static final String PROMPT_HINTS = "handoff: {settle: 500ms, jitter: 100ms}\n";

    /** {@code -Dseed=} repeats all choices, but not the timing of real processes. */
    public static final long SEED = Long.getLong("seed", System.nanoTime() & 0xffff_ffffL);

    private final String name;
    private final Cluster cluster;
    private final boolean ownsCluster;
    private final Budget budget;
    private final Load load;
    private final List<DelayProbe> probes;
    private final Queue<Load.Failed> typedFailures = new ConcurrentLinkedQueue<>();
    private final List<Runnable> demands = new ArrayList<>();
    private final List<Phase> ended = new ArrayList<>();
    private Optional<TypedWrites> typed = Optional.empty();
    private String what = "quiet";
    private boolean faulty;
    private long phaseBeganNanos;
    private long operationsBefore;

    private Trial(String name, Cluster cluster, boolean ownsCluster, List<String> seeds, int clients) {
        this.name = name;
        this.cluster = cluster;
        this.ownsCluster = ownsCluster;
        System.out.println(name + ": repeat the choices with -Dseed=" + SEED);
        budget = new Budget(name);
        load = Load.start(cluster, seeds, clients, budget);
        probes = seeds.stream()
                .map(first -> DelayProbe.start(first, cluster::authorize, budget))
                .toList();
        probes.forEach(probe -> alsoServe(probe::awaitService));
        phaseBeganNanos = System.nanoTime();
    }

    /** Puts a running cluster under load, with keys that no earlier trial has used. The cluster outlives the trial. */
    public static Trial on(String name, Cluster cluster, int clients) {
        return new Trial(name, cluster, false, List.of(cluster.seeds()), clients);
    }

    /** Starts the nodes and clients that know all of them. The cluster is closed with the trial. */
    public static Trial start(String name, Cluster cluster, int clients) throws IOException {
        return start(name, cluster, clients, () -> {});
    }

    /** The same, and {@code prepared} runs when the nodes have started and before there is any load. */
    public static Trial start(String name, Cluster cluster, int clients, Runnable prepared) throws IOException {
        return startWith(name, cluster, clients, List.of(cluster.seeds()), prepared);
    }

    /** @param seeds the first nodes of the clients, used in turn */
    public static Trial start(String name, Cluster cluster, int clients, List<List<Integer>> seeds) throws IOException {
        return startWith(
                name, cluster, clients, seeds.stream().map(cluster::seeds).toList(), () -> {});
    }

    private static Trial startWith(String name, Cluster cluster, int clients, List<String> seeds, Runnable prepared)
            throws IOException {
        try {
            cluster.start();
            prepared.run();
            return new Trial(name, cluster, true, seeds, clients);
        } catch (IOException | RuntimeException | Error failed) {
            cluster.close();
            throw failed;
        }
    }

    public Cluster cluster() {
        return cluster;
    }

    public Load load() {
        return load;
    }

    public Budget budget() {
        return budget;
    }

    /** For a client of the test's own, which charges its failures to {@link #budget}. */
    public void alsoServe(Runnable awaitProgress) {
        demands.add(awaitProgress);
    }

    /** Adds {@link TypedWrites} to the clients. Their buckets must exist. */
    public void useEveryType() {
        typed = Optional.of(
                TypedWrites.start(cluster, budget, () -> load.isPromised(Feature.OFFERS), typedFailures::add));
        alsoServe(typed.get()::awaitRound);
    }

    /** The client of {@link #useEveryType} also overwrites and deletes keys, and removes items. */
    public void reviseEveryType() {
        typed.orElseThrow().alsoRevise();
    }

    /** Waits until every client is served in the present state of the cluster. A fault must last until then, or a long timeout would hide a missing failover. */
    public void serve() {
        load.serveAll(what, () -> demands.forEach(Runnable::run));
    }

    /** Each client closes its connections between two operations, and goes on with these credentials. */
    public void reconnect(UnaryOperator<QuorateClient.Builder> credentials) {
        load.reconnect(credentials);
        probes.forEach(probe -> probe.reconnect(credentials));
    }

    /** Restarts a node in good order with that release. It stays down until every client is served without it. */
    public void restart(ClusterNode node, String release) throws IOException, InterruptedException {
        cluster.restartWith(node, release, this::serve);
    }

    /** Serves every client, and then begins a phase without a fault. */
    public void phase(String next) {
        begin(next, false);
    }

    /** The same for a phase with a fault, in which requests may fail for any reason. The caller causes the fault next. */
    public void fault(String next) {
        begin(next, true);
    }

    private void begin(String next, boolean withFault) {
        serve();
        endPhase();
        budget.phase(next);
        if (withFault) {
            budget.strike();
        }
        what = next;
        faulty = withFault;
    }

    /** Waits until the clients have completed so many more operations. */
    public void goOnFor(int operations) {
        load.goOnFor(operations);
    }

    /** Serves all clients again and again, for at least so long. This is for long runs, since each phase serves them once anyway. */
    public void goOn(Duration duration) {
        long beganNanos = System.nanoTime();
        while (System.nanoTime() - beganNanos < duration.toNanos()) {
            serve();
        }
    }

    /** Ends the last phase and the load. Later checks are about data. */
    public void endLoad() throws InterruptedException {
        serve();
        typed.ifPresent(TypedWrites::stop);
        probes.forEach(DelayProbe::stop);
        load.stop();
        endPhase();
        budget.judge();
    }

    private void endPhase() {
        Phase phase = new Phase(what, faulty, phaseBeganNanos, System.nanoTime());
        ended.add(phase);
        System.out.printf(
                "%s: %-44s %5.1f s, %5d operations%n",
                name, what, (phase.endedNanos() - phase.beganNanos()) / 1e9, load.operations() - operationsBefore);
        phaseBeganNanos = phase.endedNanos();
        operationsBefore = load.operations();
    }

    /** Waits until all replicas are equal, after the load and before the first read, which would repair them. */
    public void awaitEqual() {
        awaitEqual(Patience.LIMIT);
    }

    /** @param patience for clusters with much data */
    public void awaitEqual(Duration patience) {
        // One node at a time, since each question costs a whole page of metrics.
        for (ClusterNode node : cluster.nodes()) {
            for (String metric : List.of("recovering_slots", "hints")) {
                Polls.sparingly(metric + " of " + node.id())
                        .atMost(patience)
                        .untilAsserted(() -> assertThat(node.metric(metric)).isZero());
            }
        }
        ClusterNode asked = cluster.node(1);
        Replicas.awaitEqual(asked, load.keys(), patience);
    }

    /** Reads all keys twice, at a quorum and at all replicas, and checks the whole history and the failures. */
    public void judge() {
        judge(List.of());
    }

    /** @param wrong errors that were found before */
    public void judge(List<String> wrong) {
        List<String> all = new ArrayList<>(wrong);
        all.addAll(load.readEverything(cluster.seeds(), Load.QUORUM, false));
        all.addAll(load.readEverything(cluster.seeds(), Load.REPLICAS, true));
        List<Violation> violations = HistoryChecker.check(load.history());
        System.out.printf(
                "%s: %d operations on %d keys, at most %d siblings; %d violations%n",
                name, load.operations(), load.keys().size(), load.mostSiblings(), violations.size() + all.size());
        assertThat(violations).isEmpty();
        assertThat(all).isEmpty();
        typed.ifPresent(TypedWrites::judge);
        List<Load.Failed> failures = new ArrayList<>(load.failures());
        failures.addAll(typedFailures);
        assertThat(Phase.unexplained(failures, ended))
                .as("failures outside of faults, in %s", ended)
                .isEmpty();
    }

    @Override
    public void close() {
        typed.ifPresent(TypedWrites::close);
        probes.forEach(DelayProbe::close);
        load.close();
        if (ownsCluster) {
            cluster.close();
        }
    }
}
