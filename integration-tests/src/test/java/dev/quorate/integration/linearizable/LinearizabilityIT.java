package dev.quorate.integration.linearizable;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static dev.quorate.integration.load.IndexWriters.BY_CITY;
import static dev.quorate.integration.load.IndexWriters.BY_TOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import dev.quorate.cli.faults.DiskFault;
import dev.quorate.cli.faults.Disturbance;
import dev.quorate.cli.faults.Pauses;
import dev.quorate.integration.cluster.BucketStub;
import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.IndexWriters;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.admin.v1.StagedChange;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Porcupine judges what clients in Go see while the cluster is broken and changed. By default each fault happens once. With
 * {@code -Dlinearizability.operations=1000000} the faults repeat until so many operations are answered, and until keys were collected and used again.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 24, unit = TimeUnit.HOURS)
final class LinearizabilityIT {
    private static final int OPERATIONS = Integer.getInteger("linearizability.operations", 0);
    private static final int INDEXED_KEYS = Integer.getInteger("index.keys", 2000);
    private static final int FOUNDERS = 4;
    private static final int OPERATIONS_PER_FAULT = 1500;
    private static final int WARM_UP_TRANSACTIONS_PER_NODE = 50;
    private static final int RATE = 1200;
    /** While a short run waits for nodes, which need the processor to start. */
    private static final int SLOW_RATE = OPERATIONS == 0 ? RATE / 20 : RATE;
    /** While a short run waits for the end of a change or a recovery, whose beginning has met the full rate. */
    private static final int MOVING_RATE = OPERATIONS == 0 ? RATE / 10 : RATE;
    /** After this time a tombstone is due. */
    private static final Duration RIPENING = Duration.ofMinutes(10);
    /** Only guards against hangs: an idle machine collects within six minutes. */
    private static final Duration COLLECTION_LIMIT = Duration.ofHours(1);

    /** For work on all keys. */
    private static final Duration DATA_LIMIT = Patience.LIMIT.plusMillis(5L * Integer.getInteger("index.keys", 0));

    private static final Duration LIMP = Duration.ofMillis(100);
    private static final Duration POLL = Duration.ofMillis(50);

    @TempDir
    private Path folder;

    private final Random random = new Random(Trial.SEED);
    private final List<Integer> victims = victims();
    private Cluster cluster;
    private Path checker;
    private Porcupine porcupine;
    private PacedClients clients;

    @Test
    void historiesAreLinearizableUnderFaultsUnlessTheBucketHasSiblings() throws Exception {
        checker = Porcupine.build();
        System.out.println("LinearizabilityIT: replay the faults with -Dseed=" + Trial.SEED);
        try (Cluster prepared = Cluster.prepare(folder, plan())) {
            start(prepared);

            JsonObject verdict = verdictOn("linearizable", OPERATIONS == 0 ? this::eachFault : this::longRun);
            Porcupine.assertLinearizable(verdict);
            assertThat(verdict.get("unversioned").getAsInt())
                    .as("values without a version")
                    .isZero();
            if (OPERATIONS > 0) {
                assertThat(verdict.get("reused").getAsInt())
                        .as("keys that were used again")
                        .isPositive();
            }

            JsonObject ofSiblings = verdictOn("siblings", this::partition);
            assertThat(ofSiblings.get("violated").getAsInt())
                    .as("violated keys with siblings")
                    .isPositive();
        }
    }

    /** A bank and lists, with one faulty node at a time. Each phase lasts until every client has committed in it. */
    @Test
    void transactionsAreStrictlySerializableAndKnownUnderFaultsUnlikeTheirImitations() throws Exception {
        checker = Porcupine.build();
        System.out.println("LinearizabilityIT: replay the faults with -Dseed=" + Trial.SEED);
        try (Cluster prepared = Cluster.prepare(folder, plan())) {
            start(prepared);
            warmUpTransactions();

            JsonObject verdict = verdictOn("transactions", "linearizable", "-transactions", () -> {
                limp();
                kill(false);
                pause();
                kill(true);
                joinReplaceAndLeave();
            });
            Porcupine.assertLinearizable(verdict, "get", "audit", "check", "transfer", "append", "transact");
            assertThat(verdict.getAsJsonObject("failed").keySet())
                    .as("conditions that refusals have listed")
                    .containsOnly("if_absent", "if_version", "if_present", "if_value", "at_least", "at_most");
            assertThat(verdict.get("severalFailed").getAsInt())
                    .as("refusals that list several actions")
                    .isPositive();
            assertThat(verdict.get("unknown").getAsInt())
                    .as("transactions with an unknown outcome")
                    .isZero();

            for (String mistake : List.of("MultiWrite", "CheckOnce", "ReadOnce")) {
                JsonObject ofImitation = verdictOn(
                        mistake.toLowerCase(Locale.ROOT),
                        "linearizable",
                        "-transactions -mistake " + mistake,
                        () -> goOn("no fault", 8 * OPERATIONS_PER_FAULT));
                assertThat(ofImitation.get("violated").getAsInt())
                        .as("violated groups of keys with " + mistake)
                        .isPositive();
            }
        }
    }

    /**
     * While all nodes interpret their code, a transaction can take a second on two slow cores. Of three clients that want the same keys, one then misses
     * its deadline again and again, since each new attempt is the youngest. Nodes that restart or join later meet the load cold.
     */
    private void warmUpTransactions() {
        cluster.createBucket("warm", "--type", "linearizable");
        cluster.nodes().parallelStream().forEach(node -> {
            BucketStub bucket = new BucketStub(node, "warm");
            for (int number = 0; number < WARM_UP_TRANSACTIONS_PER_NODE; number++) {
                List<String> keys = List.of(node.id() + "-from" + number, node.id() + "-to" + number);
                Starvation.outlast(Executors.callable(() -> bucket.incrementAll(keys, 1)));
                bucket.getAll(keys);
            }
        });
    }

    /**
     * One index comes with the bucket. The other is built on its keys, and built again before each fault that finds it ready. All nodes of a large run are
     * processes, whose small heaps bound the memory of the build.
     */
    @Test
    void indexesMissNoAcknowledgedWriteUnderFaultsAlsoWhileTheyAreBuilt() throws Exception {
        System.out.println("LinearizabilityIT: replay the faults with -Dseed=" + Trial.SEED);
        boolean large = Integer.getInteger("index.keys") != null;
        try (Cluster prepared = Cluster.prepare(folder, large ? planOfProcesses() : plan())) {
            if (large) {
                prepared.nodes().forEach(node -> node.launchedBy("env", "_JAVA_OPTIONS=-XX:TieredStopAtLevel=4"));
            }
            start(prepared);
            cluster.createBucket(IndexWriters.BUCKET, "--type", "linearizable", BY_TOWN.option());
            try (QuorateClient patient = cluster.client();
                    QuorateClient usual = cluster.clientWithDefaults()) {
                IndexWriters.fill(patient, INDEXED_KEYS);
                try (IndexWriters writers = new IndexWriters(usual, INDEXED_KEYS)) {
                    writers.check(BY_TOWN, /* mayBeUnready= */ false);
                    buildUnderEachFault(writers, patient);
                    writers.assertComplete(patient, BY_TOWN);
                    assertThat(writers.writesDuringBuilds()).isPositive();
                }
            }
        }
    }

    private void buildUnderEachFault(IndexWriters writers, QuorateClient patient) throws Exception {
        clients = new PacedClients() {
            @Override
            public void pace(int rate) {
                writers.pace(rate);
            }

            @Override
            public long answered(List<String> endpoints) {
                return writers.answered();
            }
        };
        regainSpeed();
        cluster.administer(BY_CITY.createCommand());
        long beganNanos = System.nanoTime();
        sparingly("all nodes know the index")
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.logText().contains("index " + BY_CITY.name() + " of bucket")));
        writers.check(BY_CITY, /* mayBeUnready= */ true);
        for (Faults fault : List.<Faults>of(
                () -> kill(false), this::pause, this::partition, () -> kill(true), this::joinReplaceAndLeave)) {
            if (BY_CITY.state(cluster).getReady()) {
                BY_CITY.awaitReady(cluster, DATA_LIMIT);
                writers.assertComplete(patient, BY_CITY);
                cluster.administer("index", "rebuild", BY_CITY.name(), "-b", IndexWriters.BUCKET, "--yes", "--no-wait");
                beganNanos = System.nanoTime();
            }
            System.out.println("LinearizabilityIT: the build is at "
                    + BY_CITY.state(cluster).getBuiltPercent() + " %");
            fault.cause();
        }
        clients.pace(MOVING_RATE);
        BY_CITY.awaitReady(cluster, DATA_LIMIT);
        System.out.printf(
                "LinearizabilityIT: the last build of %d keys took at most %.0f s, with its faults%n",
                INDEXED_KEYS, (System.nanoTime() - beganNanos) / 1e9);
        writers.assertComplete(patient, BY_CITY);
    }

    private void start(Cluster prepared) throws IOException {
        cluster = prepared;
        setLoops(cluster.node(2), 1);
        setLoops(cluster.node(3), 4);
        cluster.start();
    }

    /** The founders that get signals and disk faults. A short run draws two, so that the others need no processes. */
    private List<Integer> victims() {
        List<Integer> founders =
                new ArrayList<>(IntStream.rangeClosed(1, FOUNDERS).boxed().toList());
        Collections.shuffle(founders, random);
        return OPERATIONS == 0 ? founders.subList(0, 2) : founders;
    }

    private static ClusterPlan planOfProcesses() {
        return ClusterPlan.of(FOUNDERS, Trial.SEED).withPeersProxied().withSettings(Trial.PROMPT_HINTS);
    }

    private ClusterPlan plan() {
        ClusterPlan plan = planOfProcesses();
        // The first newcomer is killed too.
        return OPERATIONS == 0 ? plan.inThisJvmExcept(victims.get(0), victims.get(1), FOUNDERS + 1) : plan;
    }

    private static void setLoops(ClusterNode node, int loops) throws IOException {
        String settings = Files.readString(node.configuration());
        assertThat(settings).contains("loops: 2\n");
        Files.writeString(node.configuration(), settings.replace("loops: 2\n", "loops: " + loops + "\n"));
    }

    private interface Faults {
        void cause() throws Exception;
    }

    private JsonObject verdictOn(String type, Faults faults) throws Exception {
        return verdictOn(type, type, "", faults);
    }

    private JsonObject verdictOn(String bucket, String type, String workload, Faults faults) throws Exception {
        cluster.createBucket(bucket, "--type", type);
        String options = "%s -bucket %s -ca '%s' -token %s -rate %s"
                .formatted(
                        workload,
                        bucket,
                        cluster.operator().publicAuthority(),
                        cluster.operator().token(),
                        RATE);
        try (Porcupine started = new Porcupine(checker, options)) {
            porcupine = started;
            clients = started;
            goOn("the start");
            faults.cause();
            return porcupine.verdict("LinearizabilityIT: " + bucket);
        }
    }

    private void longRun() throws Exception {
        long beganNanos = System.nanoTime();
        while (System.nanoTime() - beganNanos < RIPENING.minusMinutes(2).toNanos()) {
            eachFault();
        }
        // A restart or a new member voids the collection that is under way (rules G4 and G9).
        await("a collection before any key is used again")
                .atMost(COLLECTION_LIMIT)
                .pollInterval(Duration.ofSeconds(5))
                .until(() -> collected() > 0);
        System.out.printf(
                "LinearizabilityIT: the first collection ended after %d min%n",
                TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - beganNanos));
        porcupine.reuseKeysIdleFor(RIPENING);
        goOn(collected() + " records collected", OPERATIONS / 20);
        do {
            eachFault();
        } while (answered() < OPERATIONS || porcupine.keysToReuse() > 0);
    }

    private long collected() {
        return cluster.nodes().stream()
                .mapToLong(node -> (long) node.metric("tombstones_collected_total"))
                .sum();
    }

    private void eachFault() throws Exception {
        limp();
        kill(false);
        pause();
        partition();
        kill(true);
        joinReplaceAndLeave();
    }

    /** One node has all these faults in turn, so that a majority of each key's owners stays fit. */
    private void limp() throws Exception {
        ClusterNode node = anyVictim();
        List<Integer> others = cluster.nodes().stream()
                .map(ClusterNode::number)
                .filter(number -> number != node.number())
                .toList();
        node.disturb(DiskFault.STALLED);
        goOn(node.id() + " has a stalled disk");
        node.disturb(DiskFault.delayedBy(LIMP));
        goOn(node.id() + " has a slow disk");
        node.heal();
        node.pause(new Pauses(LIMP.multipliedBy(2), LIMP.multipliedBy(5)));
        goOn(node.id() + " pauses again and again");
        node.heal();
        cluster.links().disturb(Disturbance.delayedBy(LIMP), List.of(node.number()), others);
        goOn(node.id() + " is far from its peers");
        cluster.links().cut(List.of(node.number()), others);
        goOn(node.id() + " is cut off from its peers");
        cluster.links().heal();
        awaitWhole();
    }

    private void kill(boolean wiped) throws Exception {
        ClusterNode node = anyVictim();
        node.kill();
        if (wiped) {
            node.wipe();
            if (OPERATIONS == 0) {
                node.moveIntoThisJvm();
            }
        }
        goOn(node.id() + (wiped ? " wiped" : " killed"));
        node.start();
        awaitWhole();
    }

    private void pause() throws Exception {
        ClusterNode node = anyVictim();
        node.pause();
        // Every fourth call waits for its deadline now.
        goOn(node.id() + " paused", OPERATIONS_PER_FAULT / 5);
        node.resume();
        awaitWhole();
    }

    private void partition() throws Exception {
        List<Integer> ones = List.of(1, 2 + random.nextInt(FOUNDERS - 1));
        List<Integer> others = cluster.nodes().stream()
                .map(ClusterNode::number)
                .filter(number -> !ones.contains(number))
                .toList();
        cluster.links().cut(ones, others);
        goOn(ones + " cut off");
        cluster.links().heal();
        awaitWhole();
    }

    private void joinReplaceAndLeave() throws Exception {
        ClusterNode newcomer = join();
        change(newcomer.id() + " joins", List.of());
        newcomer.kill();
        ClusterNode successor = join();
        change(successor.id() + " replaces it", List.of(Changes.replace(newcomer, successor)));
        cluster.forget(newcomer);
        change(successor.id() + " leaves", List.of(Changes.leave(successor)));
        successor.stop();
        cluster.forget(successor);
    }

    private ClusterNode join() throws IOException {
        clients.pace(SLOW_RATE);
        ClusterNode joined = cluster.join(1);
        regainSpeed();
        return joined;
    }

    private void change(String what, List<StagedChange> staged) throws IOException {
        Changes changes = new Changes("LinearizabilityIT", cluster);
        changes.commitBesideCollection(staged, Patience.LIMIT);
        goOn(what);
        clients.pace(MOVING_RATE);
        changes.awaitDone(DATA_LIMIT);
        clients.pace(RATE);
    }

    /** A second disk must not be lost before the first is filled again. */
    private void awaitWhole() throws IOException {
        clients.pace(SLOW_RATE);
        cluster.awaitReady();
        if (!isWhole()) {
            clients.pace(RATE);
            goOn("a node recovers", OPERATIONS_PER_FAULT / 2);
            clients.pace(MOVING_RATE);
            sparingly("no node recovers").atMost(DATA_LIMIT).until(this::isWhole);
        }
        regainSpeed();
    }

    private boolean isWhole() {
        try {
            return cluster.nodes().stream()
                    .allMatch(node -> node.status().getState().equals("READY"));
        } catch (StatusRuntimeException notYet) {
            return false;
        }
    }

    /** The next fault should meet operations in flight. */
    private void regainSpeed() throws IOException {
        clients.pace(RATE);
        goOn("all nodes serve", OPERATIONS_PER_FAULT / 5);
    }

    private ClusterNode anyVictim() {
        return cluster.node(victims.get(random.nextInt(victims.size())));
    }

    private void goOn(String phase) throws IOException {
        goOn(phase, OPERATIONS_PER_FAULT);
    }

    private void goOn(String phase, int operations) throws IOException {
        clients.phase(phase);
        long before = answered();
        System.out.println("LinearizabilityIT: after " + before + " operations: " + phase);
        await("answers during: " + phase)
                .atMost(Patience.LIMIT.plusMillis(10L * operations))
                .pollInterval(POLL)
                .until(() -> answered() >= before + operations);
        clients.awaitTheEndOfOutages();
    }

    /** Also gives the clients the nodes that have joined. */
    private long answered() throws IOException {
        return clients.answered(
                cluster.nodes().stream().map(ClusterNode::clientAddress).toList());
    }
}
