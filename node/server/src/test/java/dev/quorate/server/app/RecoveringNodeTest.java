package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.LocalNodes.outlast;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.GetNodeStatusRequest;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.admin.v1.PauseTransfersRequest;
import dev.quorate.proto.admin.v1.RecoverClusterRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is back with an empty disk serves clients, and says that it is not ready yet. */
class RecoveringNodeTest {
    private static final int KEYS = 200;

    @Test
    @Tag("full")
    void anEmptyNodeServesAndIsReadyOnceItAnswersReads(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 3, "metrics: {listen: '127.0.0.1:0'}\n")) {
            for (int node = 1; node <= 3; node++) {
                awaitReady(nodes, node);
            }
            fill(nodes);
            nodes.stop(3);
            wipe(folder.resolve("n3/data"));
            nodes.stop(2);

            nodes.startNode(3);
            awaitNodes("n3 knows whom it waits for")
                    .until(() ->
                            status(nodes, 3).getRecovery().getWaitsForList().equals(List.of("n2")));
            GetNodeStatusResponse status = status(nodes, 3);
            assertThat(status.getState()).isEqualTo("RECOVERING");
            assertThat(status.getRecovery().getOwnedSlots()).isEqualTo(64);
            assertThat(status.getRecovery().getRecoveringSlots()).isEqualTo(64);
            assertThat(status.getVotingProblem()).contains("does not vote", "n2");
            assertThat(health(nodes, 3, "")).isEqualTo(ServingStatus.SERVING);
            assertThat(health(nodes, 3, KvServiceGrpc.SERVICE_NAME)).isEqualTo(ServingStatus.SERVING);
            assertThat(health(nodes, 3, NodeHealth.READY)).isEqualTo(ServingStatus.NOT_SERVING);
            assertThat(probe(nodes.node(3), "/servingz")).isEqualTo(200);
            assertThat(probe(nodes.node(3), "/readyz")).isEqualTo(503);
            assertThat(outlast(() -> nodes.kv(3).put(put("while it recovers")))
                            .getReport()
                            .getNodesList())
                    .contains("n3");

            nodes.startNode(2);
            awaitReady(nodes, 3);
            assertThat(status(nodes, 3).hasRecovery()).isFalse();
            nodes.stop(2);
            GetRequest get = GetRequest.newBuilder().setKey(key("k" + KEYS / 2)).build();
            awaitNodes("the next node may fail: n1 and n3 answer strict reads")
                    .ignoreExceptions()
                    .until(() -> nodes.kv(1).get(get).getSiblingsCount() == 1);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    /** Two nodes have one voter. It gets its slots back from the other node, but not its votes. */
    @Test
    @Tag("full")
    void aVoterWhoseVotesAreLostForGoodIsReadyAndNamesTheCure(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 2, "metrics: {listen: '127.0.0.1:0'}\n")) {
            awaitReady(nodes, 1);
            awaitReady(nodes, 2);
            ClusterServiceGrpc.ClusterServiceBlockingStub second = ClusterServiceGrpc.newBlockingStub(nodes.admin(2));
            second.pauseTransfers(PauseTransfersRequest.getDefaultInstance());
            nodes.stop(1);
            wipe(folder.resolve("n1/data"));
            nodes.startNode(1);

            awaitReady(nodes, 1);
            assertThat(probe(nodes.node(1), "/readyz")).isEqualTo(200);
            assertThat(status(nodes, 1).getVotingProblem()).contains("'kvctl cluster recover n1'");

            RecoverClusterRequest.Builder recover =
                    RecoverClusterRequest.newBuilder().addLost("n1");
            recover.setConfirmation(second.recoverCluster(recover.build()).getConfirmationNeeded());
            second.recoverCluster(recover.build());

            awaitNodes("n1 has no problem")
                    .until(() -> status(nodes, 1).getVotingProblem().isEmpty());
        }
    }

    private static void awaitReady(LocalNodes nodes, int node) {
        awaitNodes("n" + node + " is ready")
                .until(() -> health(nodes, node, NodeHealth.READY) == ServingStatus.SERVING);
        assertThat(status(nodes, node).getState()).isEqualTo("READY");
    }

    private static void fill(LocalNodes nodes) {
        for (int i = 0; i < KEYS; i++) {
            PutRequest put = put("k" + i);
            outlast(() -> nodes.kv(1).put(put));
        }
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(key(key)).setValue(key("value")).build();
    }

    private static ByteString key(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static GetNodeStatusResponse status(LocalNodes nodes, int node) {
        return NodeServiceGrpc.newBlockingStub(nodes.admin(node))
                .getNodeStatus(GetNodeStatusRequest.getDefaultInstance());
    }

    private static ServingStatus health(LocalNodes nodes, int node, String name) {
        return HealthGrpc.newBlockingStub(nodes.admin(node))
                .check(HealthCheckRequest.newBuilder().setService(name).build())
                .getStatus();
    }

    private static void wipe(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static int probe(NodeProcess node, String path) throws IOException {
        HttpURLConnection http = (HttpURLConnection) URI.create("http://127.0.0.1:"
                        + node.monitoringAddress().orElseThrow().port() + path)
                .toURL()
                .openConnection();
        http.setRequestMethod("OPTIONS");
        return http.getResponseCode();
    }
}
