package dev.quorate.integration.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Budget;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Generated stubs with the manual's service config leave a faulty node, and come back to it. Each fault lasts until every client has had a round without a
 * failure, which a channel that still gives that node its turn cannot have.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class StubConfigIT {
    /** No multiple of two or three, so that the calls for a key go to different nodes. */
    private static final int KEYS_OF_ROUND = 7;

    /** Of one client in one phase. Three deadlines pass before the keepalive finds a frozen node. */
    private static final int MOST_FAILURES = 6;

    private final List<StubClient> clients = new ArrayList<>();
    private int keys;

    @TempDir
    private Path work;

    @BeforeEach
    void saveServiceConfig() throws IOException {
        StubClient.saveServiceConfig(work);
    }

    @AfterEach
    void stop() {
        clients.forEach(StubClient::close);
    }

    @Test
    void withoutTls(@TempDir Path nodes) throws Exception {
        try (Cluster cluster = Cluster.start(
                nodes, ClusterPlan.plaintext(3, 181).inThisJvmExcept(3).withPeersProxied())) {
            clients.add(StubClient.python(cluster, work));
            clients.add(StubClient.node(cluster, work));
            clients.add(StubClient.go(cluster, work));
            cutOffAndHeal(cluster);

            cluster.node(3).pause();
            awaitServedBy("n3 is frozen", "n1", "n2");
            cluster.node(3).kill();
        }
    }

    @Test
    void withTlsAndAToken(@TempDir Path nodes) throws Exception {
        try (Cluster cluster =
                Cluster.start(nodes, ClusterPlan.of(3, 182).inThisJvm().withPeersProxied())) {
            clients.add(StubClient.python(cluster, work));
            clients.add(StubClient.node(cluster, work));
            cutOffAndHeal(cluster);

            assertThat(cluster.node(3).stop()).isZero();
            awaitServedBy("n3 has stopped", "n1", "n2");
        }
    }

    @Test
    void allReadsAreRepeatedAndNothingElse() throws IOException {
        JsonNode policies = JsonMapper.shared()
                .readTree(Files.readString(work.resolve("service-config.json")))
                .get("methodConfig");

        assertThat(policies.findValues("name").stream()
                        .flatMap(JsonNode::valueStream)
                        .map(name -> name.path("service").asString("") + "/"
                                + name.path("method").asString("")))
                .containsExactlyInAnyOrder(
                        KvServiceGrpc.getGetMethod().getFullMethodName(),
                        KvServiceGrpc.getMultiGetMethod().getFullMethodName(),
                        KvServiceGrpc.getQueryMethod().getFullMethodName(),
                        KvServiceGrpc.getQueryIndexMethod().getFullMethodName(),
                        KvServiceGrpc.getScanMethod().getFullMethodName(),
                        KvServiceGrpc.getChangesMethod().getFullMethodName(),
                        TopologyServiceGrpc.SERVICE_NAME + "/");
    }

    private void cutOffAndHeal(Cluster cluster) {
        awaitServedBy("the start", "n1", "n2", "n3");
        cluster.links().cut(List.of(1, 2), List.of(3));
        awaitServedBy("n3 is cut off", "n1", "n2");
        cluster.links().heal();
        awaitServedBy("n3 is back", "n1", "n2", "n3");
    }

    private void awaitServedBy(String phase, String... nodes) {
        long startNanos = System.nanoTime();
        for (StubClient client : clients) {
            List<String> failures = new ArrayList<>();
            String name = phase + ", " + client.language();
            await(name)
                    .atMost(Patience.LIMIT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> round(client, failures), Set.of(nodes)::equals);
            System.out.printf(
                    "%s: served after %d ms and %d failed calls%n",
                    name, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos), failures.size());
            Budget.judgeCount(name + " " + failures, failures.size(), MOST_FAILURES);
        }
    }

    /** Writes new keys twice, and reads them. Returns the coordinators, or the failure at which the round has ended. */
    private Set<String> round(StubClient client, List<String> failures) throws IOException {
        List<String> fresh =
                Stream.generate(() -> "order" + keys++).limit(KEYS_OF_ROUND).toList();
        Set<String> coordinators = new TreeSet<>();
        for (String value : List.of(" pending", " paid", "")) {
            for (String key : fresh) {
                String answer = client.call(key + value);
                if (!answer.startsWith("ok")) {
                    failures.add(answer);
                    return Set.of(answer);
                }
                if (value.isEmpty()) {
                    assertThat(answer).as("%s in %s", key, client.language()).isEqualTo("ok paid");
                } else {
                    coordinators.add(answer.substring("ok ".length()));
                }
            }
        }
        return coordinators;
    }
}
