package dev.quorate.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quorate.integration.Alone;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.TypedWrites;
import dev.quorate.integration.process.Programs;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Outcome;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Sibling;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes are killed or stopped while clients write, and start again on the same directory. */
@Alone
@ExtendWith(NodeLogs.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RestartIT {
    private static final int WRITERS = 4;
    private static final int ENOUGH = 200;
    private static final int BATCH = 500;
    private static final long PAUSE_MILLIS = 5;

    /** While the test waits for a node, which needs the processor to start. */
    private static final long LONG_PAUSE_MILLIS = 200;

    private static Cluster processes;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        processes = Cluster.start(folder, ClusterPlan.of(3, 7));
        TypedWrites.createBuckets(processes);
    }

    @AfterAll
    static void stop() {
        if (processes != null) {
            processes.close();
        }
    }

    @Test
    void acknowledgedWritesSurviveWhenEachNodeIsKilledInTurn() throws Exception {
        try (Writers writers = new Writers(processes, "in turn")) {
            for (ClusterNode node : processes.nodes()) {
                long boot = node.status().getBoot();
                writers.awaitMore();
                writers.budget.fault(node.id() + " is killed, and starts");
                node.kill();
                writers.awaitMore();
                node.start();
                processes.awaitReady();
                assertThat(startNumber(node.status().getBoot()))
                        .as("start number of %s, the high half of its boot number", node.id())
                        .isGreaterThan(startNumber(boot));
            }
            writers.stop();
            assertEverythingIsThere(processes, writers);
        }
    }

    /** It comes last, so the nodes need no processes afterwards. */
    @Test
    @Order(Integer.MAX_VALUE)
    void acknowledgedWritesSurviveWhenAllNodesAreKilledAtOnce() throws Exception {
        try (Writers writers = new Writers(processes, "at once")) {
            writers.awaitMore();
            // No call can succeed without any node, so this client would run out of repetitions.
            writers.typed.stop();
            writers.budget.fault("all nodes are killed");
            for (ClusterNode node : processes.nodes()) {
                node.kill();
            }
            writers.stop();
            processes.nodes().forEach(ClusterNode::moveIntoThisJvm);
            processes.start();
            assertEverythingIsThere(processes, writers);
        }
    }

    /** Only a stall may fail a request, and each node ends with exit code 0. */
    @Test
    void aRollingRestartLosesNothingAndOnlyStarvationFailsARequest(@TempDir Path folder) throws Exception {
        try (Cluster cluster = Cluster.start(folder, ClusterPlan.of(3, 9).inThisJvmExcept(3))) {
            TypedWrites.createBuckets(cluster);
            try (Writers writers = new Writers(cluster, "rolling")) {
                for (ClusterNode node : cluster.nodes()) {
                    long boot = node.status().getBoot();
                    writers.awaitMore();
                    writers.budget.phase(node.id() + " restarts");
                    node.moveIntoThisJvm();
                    cluster.restartWith(node, Programs.THIS_RELEASE, writers::awaitMore);
                    assertThat(startNumber(node.status().getBoot()))
                            .as("start number of %s", node.id())
                            .isGreaterThan(startNumber(boot));
                }
                writers.stop();
                assertThat(writers.failed()).as("requests that failed").allMatch(Starvation::explains);
                assertEverythingIsThere(cluster, writers);
            }
            for (ClusterNode node : cluster.nodes()) {
                assertThat(node.stop()).as("exit code of %s", node.id()).isZero();
                assertThat(node.logText()).as("log of %s", node.id()).doesNotContain("ERROR");
            }
        }
    }

    /** A paused node keeps its connections and does not answer, like one in a long garbage collection or on a swapping machine. */
    @Test
    void aPausedNodeStopsNoWriterAndCatchesUp() throws Exception {
        try (Writers writers = new Writers(processes, "paused")) {
            writers.awaitMore();
            ClusterNode paused = processes.node(2);
            writers.budget.fault("n2 is paused, and resumes");
            paused.pause();
            try {
                writers.awaitMore();
            } finally {
                paused.resume();
            }
            processes.awaitReady();
            writers.stop();
            assertEverythingIsThere(processes, writers);
        }
    }

    /** Clients connect as soon as the port opens, so the node must already reach the others. Only on a busy machine does it give up waiting for them. */
    @Test
    void aRestartedNodeServesItsVeryFirstRequest() throws Exception {
        ClusterNode back = processes.node(1);
        back.kill();
        int logged = back.logText().length();
        back.start();
        await(back.id() + " listens").ignoreException(ConnectException.class).until(() -> {
            new Socket("127.0.0.1", back.clientPort()).close();
            return true;
        });

        try {
            put(back);
        } catch (StatusRuntimeException failure) {
            assertThat(failure).matches(Starvation::explains);
            if (Starvation.reasonOf(failure).equals("NOT_ENOUGH_REPLICAS_ALIVE")) {
                await("the log has the cause of " + failure)
                        .untilAsserted(() -> assertThat(back.logText().substring(logged))
                                .containsAnyOf("the start goes on without", "is unreachable"));
            }
        }
        processes.awaitReady();
    }

    private static void put(ClusterNode node) {
        node.askClientPort(channel -> KvServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LIMIT)
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("first"))
                        .build()));
    }

    private static long startNumber(long boot) {
        return boot >>> 32;
    }

    private static void assertEverythingIsThere(Cluster cluster, Writers writers) {
        writers.typed.judge();
        List<String> keys = writers.acknowledged();
        List<String> lost = new ArrayList<>();
        try (QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            for (int from = 0; from < keys.size(); from += BATCH) {
                List<String> batch = keys.subList(from, Math.min(keys.size(), from + BATCH));
                Map<String, Outcome<String>> found = Starvation.outlast(() -> {
                    Map<String, Outcome<String>> outcomes = bucket.multiGet(batch, ReadOptions.DEFAULT.withR(2));
                    outcomes.values().forEach(Outcome::orElseThrow);
                    return outcomes;
                });
                found.forEach((key, outcome) -> {
                    List<String> values = outcome.orElseThrow().siblings().stream()
                            .map(Sibling::value)
                            .toList();
                    if (!values.equals(List.of("value of " + key))) {
                        lost.add(key + " holds " + values);
                    }
                });
            }
        }
        assertThat(lost).as("of %d acknowledged writes", keys.size()).isEmpty();
    }

    /** Clients that write each key once. */
    private static final class Writers implements AutoCloseable {
        private final QuorateClient client;
        private final Budget budget;
        private final TypedWrites typed;
        private final List<Thread> threads = new ArrayList<>();
        private final AtomicBoolean over = new AtomicBoolean();
        private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
        private final Queue<QuorateException> failed = new ConcurrentLinkedQueue<>();

        private volatile int awaited;

        Writers(Cluster cluster, String name) {
            client = cluster.clientWithDefaults();
            budget = new Budget("RestartIT " + name);
            typed = TypedWrites.start(cluster, budget, () -> true, call -> failed.add(call.failure()));
            for (int i = 0; i < WRITERS; i++) {
                String prefix = name + " " + i + "-";
                Thread thread = new Thread(() -> write(prefix), "writer-" + i);
                threads.add(thread);
                thread.start();
            }
        }

        private void write(String prefix) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            for (int i = 0; !over.get(); i++) {
                String key = prefix + i;
                try {
                    bucket.put(key, "value of " + key);
                    acknowledged.add(key);
                } catch (QuorateException failure) {
                    failed.add(failure);
                    budget.chargeAndBackOff(Thread.currentThread().getName(), failure);
                }
                try {
                    Thread.sleep(acknowledged.size() < awaited ? PAUSE_MILLIS : LONG_PAUSE_MILLIS);
                } catch (InterruptedException closed) {
                    return;
                }
            }
        }

        /** Waits for a round of all types and owners, and for a number of further acknowledged writes. */
        void awaitMore() {
            typed.awaitRound();
            int enough = acknowledged.size() + ENOUGH;
            // A few more, so that the next fault meets writes in flight.
            awaited = enough + ENOUGH / 4;
            await(enough + " acknowledged writes").until(() -> acknowledged.size() >= enough || budget.isExceeded());
            budget.check();
        }

        void stop() throws InterruptedException {
            over.set(true);
            for (Thread thread : threads) {
                thread.join(Patience.LIMIT.toMillis());
                assertThat(thread.isAlive())
                        .as("%s still runs", thread.getName())
                        .isFalse();
            }
            typed.stop();
            budget.judge();
        }

        List<String> acknowledged() {
            return List.copyOf(acknowledged);
        }

        List<QuorateException> failed() {
            return List.copyOf(failed);
        }

        @Override
        public void close() {
            over.set(true);
            typed.close();
            client.close();
        }
    }
}
