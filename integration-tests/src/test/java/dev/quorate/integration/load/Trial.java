package dev.quorate.integration.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.Replicas;
import dev.quorate.simulation.check.HistoryChecker;
import dev.quorate.simulation.check.Violation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs a cluster under load with faults, and then checks that no acknowledged write is lost, no wrong value is returned, and requests fail only when
 * they may. The checker of the simulation judges the answers that the clients received.
 */
public final class Trial implements AutoCloseable {
    private static final Duration WARM_UP = Duration.ofSeconds(3);
    /** Long, so that requests on a busy machine are slow but do not fail. */
    public static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("timeout", 10));

    /**
     * The most operations that a load of a short test keeps in flight. A busy machine then slows the load down, where a growing queue would be refused as
     * overload. It is below the SDK's reserve of retries, so all are repeated if a node stalls and refuses them.
     */
    public static final int IN_FLIGHT = 64;

    /** {@code -Dseed=} repeats all choices, but not the timing of real processes. */
    public static final long SEED = Long.getLong("seed", System.nanoTime() & 0xffff_ffffL);

    /** The long run, on an idle machine, also checks when failures end and how slow the slowest answer was. */
    public static final boolean FULL = Boolean.getBoolean("trials.full");

    private final String name;
    private final Cluster cluster;
    private final Load load;
    private final int clients;
    private final List<Phase> phases = new ArrayList<>();
    private final long beganNanos = System.nanoTime();
    private long slowestNanos;

    /** A time with one fault or none. */
    private record Phase(String what, Tolerance tolerance, long beganNanos, long operationsBefore) {}

    private Trial(String name, Cluster cluster, Load load, int clients) {
        this.name = name;
        this.cluster = cluster;
        this.load = load;
        this.clients = clients;
    }

    /** With clients that know all nodes. */
    public static Trial start(String name, Cluster cluster, int clients) throws IOException, InterruptedException {
        return start(
                name,
                cluster,
                clients,
                List.of(cluster.nodes().stream().map(ClusterNode::number).toList()),
                () -> {});
    }

    /** The same, and {@code prepared} runs when the nodes have started and before there is any load. */
    public static Trial start(String name, Cluster cluster, int clients, Runnable prepared)
            throws IOException, InterruptedException {
        return start(
                name,
                cluster,
                clients,
                List.of(cluster.nodes().stream().map(ClusterNode::number).toList()),
                prepared);
    }

    public static Trial start(String name, Cluster cluster, int clients, List<List<Integer>> seeds)
            throws IOException, InterruptedException {
        return start(name, cluster, clients, seeds, () -> {});
    }

    /**
     * Starts the nodes and the load, and returns after a warm-up, since JVMs that have just started are slow.
     *
     * @param cluster closed with the trial
     * @param seeds the first nodes of the clients, used in turn
     * @param prepared runs when the nodes have started, before there is any load
     */
    private static Trial start(String name, Cluster cluster, int clients, List<List<Integer>> seeds, Runnable prepared)
            throws IOException, InterruptedException {
        System.out.println(name + ": repeat the choices with -Dseed=" + SEED);
        try {
            cluster.start();
            prepared.run();
            Load load =
                    Load.start(seeds.stream().map(cluster::seeds).toList(), cluster::authorize, clients, TIMEOUT, SEED);
            Trial trial = new Trial(name, cluster, load, clients);
            Thread.sleep(WARM_UP.toMillis());
            load.forgetFailures();
            trial.phase("quiet");
            return trial;
        } catch (IOException | RuntimeException | Error | InterruptedException failed) {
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

    /** Begins a phase in which no request may fail. */
    public void phase(String what) {
        phase(what, Tolerance.NONE);
    }

    public void phase(String what, Tolerance tolerance) {
        tellLast();
        phases.add(new Phase(what, tolerance, System.nanoTime(), load.operations()));
    }

    /** Waits until the clients have completed so many more operations. */
    public void goOnFor(int operations) {
        long enough = load.operations() + operations;
        await(operations + " more operations").atMost(Duration.ofSeconds(60)).until(() -> load.operations() >= enough);
    }

    /**
     * Goes on for at least so long, and until the clients have completed twenty operations each on average. Clients that hang while a fault lasts thus
     * run into more timeouts than are tolerated, and cannot simply outwait it.
     */
    public void serveThrough(Duration duration) throws InterruptedException {
        long enough = load.operations() + 20L * clients;
        goOn(duration);
        goOnFor((int) Math.max(0, enough - load.operations()));
    }

    public void goOn(Duration duration) throws InterruptedException {
        Thread.sleep(duration.toMillis());
    }

    /** Ends the load. Later checks are about data. */
    public void endLoad() throws InterruptedException {
        load.stop();
        tellLast();
    }

    /** Waits until all replicas are equal, after the load and before the first read, which would repair them. */
    public void awaitEqual(Duration patience) {
        long began = System.nanoTime();
        ClusterNode asked = cluster.node(1);
        await("no hint waits, and no node recovers")
                .atMost(patience)
                .pollInterval(Duration.ofMillis(100))
                .untilAsserted(() -> assertThat(cluster.nodes())
                        .allSatisfy(node -> assertThat(node.metric("hints"))
                                .as("hints of %s", node.id())
                                .isZero())
                        .allSatisfy(node -> assertThat(node.metric("recovering_slots"))
                                .as("slots that %s lacks", node.id())
                                .isZero()));
        long caughtUp = System.nanoTime();
        Replicas.awaitEqual(asked, load.keys(), patience);
        System.out.printf(
                "%s: after the load, nothing waited after %.1f s, and all owners of %d keys held the same after %.1f s%n",
                name, (caughtUp - began) / 1e9, load.keys().size(), (System.nanoTime() - began) / 1e9);
    }

    /** Reads all keys twice, at a quorum and at all replicas, and checks the whole history. */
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
                "%s: %d operations in %.1f s on %d keys, at most %d siblings; %d violations%n",
                name,
                load.operations(),
                (System.nanoTime() - beganNanos) / 1e9,
                load.keysUsed(),
                load.mostSiblings(),
                violations.size() + all.size());
        assertThat(violations).isEmpty();
        assertThat(all).isEmpty();
        judgeFailures();
    }

    private void judgeFailures() {
        for (Phase phase : phases) {
            List<Load.Failed> failed = failuresOf(phase);
            assertThat(phase.tolerance().tooMany(failed))
                    .as("failures beyond the tolerated number in the phase '%s'", phase.what())
                    .isEmpty();
            if (FULL) {
                assertThat(phase.tolerance().tooLate(failed, phase.beganNanos()))
                        .as("failures after the tolerated time in the phase '%s'", phase.what())
                        .isEmpty();
            }
        }
    }

    /** In the long run, checks the slowest answer of all phases, retries of the client included. Other runs only demand answers within {@link #TIMEOUT}. */
    public void judgeSlowest(Duration allowed) {
        if (FULL) {
            assertThat(Duration.ofNanos(slowestNanos)).as("slowest answer").isLessThanOrEqualTo(allowed);
        }
    }

    private List<Load.Failed> failuresOf(Phase phase) {
        return load.failures().stream().filter(each -> phaseOf(each) == phase).toList();
    }

    private Phase phaseOf(Load.Failed failed) {
        Phase found = phases.get(0);
        for (Phase phase : phases) {
            if (phase.beganNanos() <= failed.atNanos()) {
                found = phase;
            }
        }
        return found;
    }

    private void tellLast() {
        if (phases.isEmpty()) {
            return;
        }
        Phase phase = phases.get(phases.size() - 1);
        List<Load.Failed> failed = failuresOf(phase);
        long lastMillis = failed.stream()
                        .mapToLong(each -> each.atNanos() - phase.beganNanos())
                        .max()
                        .orElse(0)
                / 1_000_000;
        double seconds = (System.nanoTime() - phase.beganNanos()) / 1e9;
        Latencies latencies = load.takeLatencies();
        slowestNanos = Math.max(slowestNanos, latencies.slowestNanos());
        System.out.printf(
                "%s: %-44s %5.1f s %6.0f operations/s, p99 %5d ms, slowest answer %5d ms, %d failed%s%n",
                name,
                phase.what(),
                seconds,
                (load.operations() - phase.operationsBefore()) / seconds,
                TimeUnit.NANOSECONDS.toMillis(latencies.nanosAt(0.99)),
                TimeUnit.NANOSECONDS.toMillis(latencies.slowestNanos()),
                failed.size(),
                failed.isEmpty()
                        ? ""
                        : ", the last after " + lastMillis + " ms, one of them " + failed.get(failed.size() - 1));
    }

    @Override
    public void close() {
        load.close();
        cluster.close();
    }
}
