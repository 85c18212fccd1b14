package dev.quorate.integration.api;

import static dev.quorate.integration.api.OwnConnection.STORED;
import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.quorate.cli.faults.DiskFault;
import dev.quorate.files.OpenFiles;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.ProductionNodes;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.KvServiceGrpc.KvServiceFutureStub;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The section "One node" of docs/reference/limits.md, on a process with the default limits and heap. A stalled disk keeps the operations under way until
 * all have begun, however slow the machine is. The numbers are the manual's.
 */
@ExtendWith(NodeLogs.class)
final class NodeLimitsIT {
    private static final int MIB = 1 << 20;
    private static final String OVERLOADED = "OVERLOADED";
    private static final String REGISTERS = "registers";

    /** What the launcher adds on a machine with 64 cores, but with few threads for collector and compiler. */
    private static final String LARGE_MACHINE =
            "-XX:ActiveProcessorCount=64 -Xmx4352m -Xmn480m -XX:MaxDirectMemorySize=704m -XX:-UseSerialGC -XX:+UseParallelGC -XX:ParallelGCThreads=2 -XX:CICompilerCount=2";

    @TempDir
    private Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private Cluster cluster;
    private ClusterNode node;
    private OwnConnection.ConnectionSource source;
    private URI metrics;
    private int keys;

    @AfterEach
    void stop() {
        if (cluster != null) {
            String log = node.logText();
            cluster.close();
            source.close();
            assertThat(log).doesNotContain("ERROR", "\tat ");
        }
    }

    @Test
    void allConnectionsHaveAnOperationAtOnce() throws Exception {
        assumeThat(OpenFiles.limit())
                .as("skipped: ulimit -n must be 19,000 or more")
                .isGreaterThanOrEqualTo(19_000);
        startWithOneLoop();
        List<OwnConnection> connections = greeted(16_384);
        assertThatThrownBy(source.pipeline()::awaitGreeting).hasMessageContaining("UNAVAILABLE");
        assertThat(node.metric("client_connections_refused_total")).isPositive();

        node.disturb(DiskFault.STALLED);
        connections.forEach(connection -> connection.put(1, number -> smallPut()));
        awaitUnderWay(16_384, connections);
        node.heal();

        assertAllStored(16_384, connections);
    }

    @Test
    void aConnectionHasAllItsCalls() throws Exception {
        startWithOneLoop();
        KvServiceFutureStub kv = KvServiceGrpc.newFutureStub(source.channel()).withDeadlineAfter(Patience.LIMIT);
        // With its first answer, the client knows the limit.
        kv.put(smallPut()).get();

        node.disturb(DiskFault.STALLED);
        List<ListenableFuture<PutResponse>> calls =
                Stream.generate(() -> kv.put(smallPut())).limit(1025).toList();
        awaitUnderWay(1024, List.of());
        node.heal();

        assertThat(Futures.allAsList(calls).get()).hasSize(1025);
    }

    @Test
    void fourFullPipelinesFillTheNode() throws Exception {
        startWithOneLoop();
        List<OwnConnection> pipelines = greeted(4);
        OwnConnection late = greeted(1).get(0);

        node.disturb(DiskFault.STALLED);
        for (int full = 1; full <= 4; full++) {
            pipelines.get(full - 1).put(4097, number -> smallPut());
            awaitUnderWay(full * 4096, pipelines);
        }
        late.put(1, number -> smallPut());
        assertThat(firstOutcome(late)).isEqualTo(OVERLOADED);
        node.heal();

        assertAllStored(4 * 4097, pipelines);
    }

    /** The puts of a linearizable key wait in memory for its first round, and do not fill the log. */
    @Test
    void requestsFillTheirMemory() throws Exception {
        startWithOneLoop();
        cluster.createBucket(REGISTERS, "--type=linearizable");
        List<OwnConnection> pipelines = greeted(2);
        OwnConnection late = greeted(1).get(0);
        ByteString value = ByteString.copyFrom(new byte[10_000]);

        node.disturb(DiskFault.STALLED);
        pipelines.forEach(pipeline -> pipeline.put(3330, number -> put(REGISTERS, number % 16, value)));
        awaitUnderWay(6660, pipelines);
        late.put(64, number -> put(REGISTERS, number % 16, value));
        assertThat(firstOutcome(late)).isEqualTo(OVERLOADED);
        assertThat(metric("admission_bytes"))
                .as("less than one request is left")
                .isBetween(64.0 * MIB - 10_100, 64.0 * MIB);
        node.heal();

        assertAllStored(6660, pipelines);
    }

    @Test
    void writesFillThreeQuartersOfTheQueueOfTheLog() throws Exception {
        startWithOneLoop();
        List<OwnConnection> pipeline = greeted(1);
        OwnConnection late = greeted(1).get(0);
        ByteString value = ByteString.copyFrom(new byte[10_000]);

        node.disturb(DiskFault.STALLED);
        pipeline.get(0).put(600, number -> put("default", keys++, value));
        awaitUnderWay(600, pipeline);
        late.put(32, number -> put("default", keys++, value));
        assertThat(firstOutcome(late)).isEqualTo(OVERLOADED);
        node.heal();

        assertAllStored(600, pipeline);
    }

    /** A loop that has its share refuses its own clients and the operations for its keys. So the clients go on until all loops have theirs. */
    @Test
    void fifteenLoopsShareAllOperations() throws Exception {
        start("", LARGE_MACHINE, "auto");
        assertThat(node.metric("loops")).isEqualTo(15);
        List<OwnConnection> connections = greeted(400);

        node.disturb(DiskFault.STALLED);
        // The odds that a loop gets its whole share of these are below one in a billion.
        connections.forEach(connection -> connection.put(32, number -> smallPut()));
        awaitUnderWay(400 * 32, connections);
        sparingly("all operations are under way").pollInSameThread().until(() -> {
            connections.forEach(connection -> connection.put(8, number -> smallPut()));
            return metric("operations_in_flight") >= 16_384;
        });
        assertThat(metric("operations_in_flight")).isLessThan(16_384 + 15);
        node.heal();

        sparingly("all puts have ended").until(() -> outcomesOf(connections).size() >= keys);
        assertThat(outcomesOf(connections))
                .containsOnly(STORED, OVERLOADED)
                .filteredOn(STORED::equals)
                .hasSizeGreaterThanOrEqualTo(16_384);
    }

    /** With the default size of a record, fifteen loops would run out of operations first. */
    @Test
    void eachOfFifteenLoopsHasItsMemory() throws Exception {
        start(", maxRecord: 1MiB", LARGE_MACHINE, "auto");
        cluster.createBucket(REGISTERS, "--type=linearizable");
        Map<Integer, OwnConnection> byLoop = new TreeMap<>();
        while (byLoop.size() < 15) {
            assertThat(node.metric("loops")).isEqualTo(15);
            for (OwnConnection connection : greeted(15)) {
                byLoop.putIfAbsent(connection.awaitGreeting(), connection);
            }
        }
        List<OwnConnection> connections = List.copyOf(byLoop.values());
        ByteString value = ByteString.copyFrom(new byte[MIB - 100]);

        node.disturb(DiskFault.STALLED);
        for (int full = 1; full <= 15; full++) {
            connections.get(full - 1).put(32, number -> put(REGISTERS, keys++, value));
            awaitUnderWay(full * 32, connections);
        }

        assertThat(metric("admission_limit_bytes")).isEqualTo(480.0 * MIB);
        assertThat(metric("admission_bytes")).isBetween(479.0 * MIB, 480.0 * MIB);
    }

    private void startWithOneLoop() throws IOException {
        start("", "", "1");
    }

    /** @param replication more settings of that section */
    private void start(String replication, String jvmOptions, String loops) throws IOException {
        ClusterPlan plan = ClusterPlan.of(1, Trial.SEED)
                .withSlots(1024)
                .withSettings("replication: {maxTimeout: 5m" + replication + "}\nmetrics: {listen: '127.0.0.1:0'}\n");
        cluster = ProductionNodes.start(folder, plan, jvmOptions, "QUORATE_LOOPS=" + loops);
        node = cluster.node(1);
        source = new OwnConnection.ConnectionSource(cluster);
        metrics = URI.create("http://" + node.status().getMonitoringAddress() + "/metrics");
    }

    /** Not from the admin port, whose answers take some of the memory that these tests fill to its limit. */
    private double metric(String name) {
        HttpRequest request =
                HttpRequest.newBuilder(metrics).timeout(Patience.LIMIT).build();
        // The port closes a connection after ten seconds, which a busy node may need for the page.
        HttpResponse<String> page = sparingly("a page of metrics")
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
                        answer -> answer.statusCode() == 200);
        return node.metricIn(page.body(), name);
    }

    /** A few at a time, since a handshake has only ten seconds. */
    private List<OwnConnection> greeted(int count) throws Exception {
        List<OwnConnection> connections = new ArrayList<>();
        while (connections.size() < count) {
            List<OwnConnection> few = Stream.generate(source::pipeline)
                    .limit(Math.min(32, count - connections.size()))
                    .toList();
            for (OwnConnection connection : few) {
                connection.awaitGreeting();
            }
            connections.addAll(few);
        }
        return connections;
    }

    private void awaitUnderWay(int operations, List<OwnConnection> connections) {
        sparingly(operations + " operations are under way")
                .until(() -> metric("operations_in_flight") >= operations
                        || !outcomesOf(connections).isEmpty());
        assertThat(outcomesOf(connections).stream().distinct())
                .as("outcomes while the disk is stalled")
                .isEmpty();
        assertThat(metric("operations_in_flight")).isEqualTo(operations);
    }

    private static String firstOutcome(OwnConnection connection) {
        return sparingly("an outcome")
                .until(connection::outcomes, outcomes -> !outcomes.isEmpty())
                .get(0);
    }

    private static void assertAllStored(int puts, List<OwnConnection> connections) {
        sparingly("all puts have ended").until(() -> outcomesOf(connections).size() >= puts);
        assertThat(outcomesOf(connections).stream().distinct()).containsExactly(STORED);
    }

    private static List<String> outcomesOf(List<OwnConnection> connections) {
        return connections.stream()
                .flatMap(connection -> connection.outcomes().stream())
                .toList();
    }

    private PutRequest smallPut() {
        return put("default", keys++, ByteString.copyFromUtf8("v".repeat(100)));
    }

    private static PutRequest put(String bucket, int key, ByteString value) {
        return PutRequest.newBuilder()
                .setBucket(bucket)
                .setKey(ByteString.copyFromUtf8("key" + key))
                .setValue(value)
                .build();
    }
}
