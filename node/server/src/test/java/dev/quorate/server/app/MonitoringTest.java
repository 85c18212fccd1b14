package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.LocalNodes.outlast;
import static dev.quorate.server.app.SingleNodeFixture.get;
import static dev.quorate.server.app.SingleNodeFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.GetHotKeysRequest;
import dev.quorate.proto.admin.v1.GetHotKeysResponse;
import dev.quorate.proto.admin.v1.GetLoadRequest;
import dev.quorate.proto.admin.v1.GetLoadResponse;
import dev.quorate.proto.admin.v1.MonitoringServiceGrpc;
import dev.quorate.proto.kv.v1.KvServiceGrpc.KvServiceBlockingStub;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.grpc.monitoring.SlowRequests;
import dev.quorate.server.system.CapturedLog;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes on which every operation is slow. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MonitoringTest {
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    private static final String SECRET = "<script>\"secret\"\n\u001b[2J";

    private LocalNodes nodes;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        nodes = LocalNodes.start(folder, 3, "metrics: {listen: '127.0.0.1:0'}\nlogging: {slow: 0s}\n");
        awaitNodes()
                .until(() -> load().getNodesList().stream()
                        .allMatch(node -> node.getState().equals("NORMAL")));
    }

    @AfterAll
    void stop() throws Exception {
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    private GetLoadResponse load() {
        return MonitoringServiceGrpc.newBlockingStub(nodes.admin(1)).getLoad(GetLoadRequest.getDefaultInstance());
    }

    private HttpResponse<String> http(String path) throws Exception {
        URI uri = URI.create("http://" + nodes.node(1).monitoringAddress().orElseThrow() + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** The first line about one of these calls that succeeds; others may have used up the lines of this second. */
    private String slowLine(String traceparent, Consumer<KvServiceBlockingStub> call) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), traceparent);
        try (CapturedLog log = new CapturedLog(SlowRequests.class, nodes::ownCurrentThread)) {
            Callable<Optional<String>> lineOfACall = () -> {
                call.accept(nodes.kv(1).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers)));
                return log.lines().stream()
                        .filter(line -> line.contains(" result=OK "))
                        .findFirst();
            };
            return awaitNodes()
                    .until(() -> outlast(lineOfACall), Optional::isPresent)
                    .orElseThrow()
                    .replaceFirst(" unlogged=[0-9]+$", "");
        }
    }

    @Test
    @Order(1)
    void oneNodeShowsTheLoadOfAnother() {
        awaitNodes().untilAsserted(() -> {
            outlast(() -> nodes.kv(2).put(put("a", "1").build()));
            GetLoadResponse load = load();
            assertThat(load.getNodes(1).getLoad().getWritesPerSecond()).isPositive();
            assertThat(load.getNodes(1).getLoad().hasP99()).isTrue();
            assertThat(load.getNodes(2).getLoad().getWritesPerSecond()).isZero();
        });
    }

    @Test
    @Order(2)
    void theHottestKeyComesFirstWithAllItsBytes() {
        ByteString key = ByteString.copyFrom(new byte[] {0, -1, '\n'});
        for (int i = 0; i < 5; i++) {
            nodes.kv(3)
                    .get(get("").toBuilder()
                            .setKey(key)
                            .setBucket(i % 2 == 0 ? "" : "default")
                            .build());
        }
        // It needs no peer, so a starved one cannot make it fail.
        nodes.kv(3)
                .put(put("other", "1")
                        .setOptions(WriteOptions.newBuilder().setW(1))
                        .build());
        SingleNodeFixture.refusal(
                () -> nodes.kv(3).get(get("k").toBuilder().setBucket("none").build()));
        GetHotKeysResponse hot = MonitoringServiceGrpc.newBlockingStub(nodes.admin(3))
                .getHotKeys(GetHotKeysRequest.getDefaultInstance());
        assertThat(hot.getOperations()).isEqualTo(6);
        GetHotKeysResponse.Entry first = hot.getKeys(0);
        assertThat(List.of(first.getBucket(), first.getKey(), first.getGets(), first.getOwnersCount()))
                .containsExactly("default", key, 5L, 3);
        assertThat(hot.getSlots(0).getSlot()).isEqualTo(first.getSlot());
    }

    @Test
    @Order(3)
    void aSlowOperationOfAnyCallLeavesALineWithItsTrace() {
        String rest =
                ": [0-9]+ ms bucket=default hash=[0-9a-f]{32} result=OK coordinator=n1 replicas=\"n. [0-9]+ ms, n. [0-9]+ ms.*\" traceparent="
                        + TRACE;
        assertThat(slowLine(TRACE, kv -> kv.get(get(SECRET)))).matches("slow get" + rest);
        assertThat(slowLine(
                        TRACE,
                        kv -> kv.withCompression("gzip").put(put(SECRET, SECRET).build())))
                .matches("slow put" + rest);
        MultiWriteRequest many = MultiWriteRequest.newBuilder()
                .addWrites(MultiWriteRequest.Write.newBuilder().setPut(put(SECRET, SECRET)))
                .build();
        assertThat(slowLine(TRACE, kv -> kv.multiWrite(many).forEachRemaining(outcome -> {})))
                .matches("slow put" + rest);
        assertThat(slowLine("x\" result=forged", kv -> kv.get(get(SECRET)))).doesNotContain("forged", "traceparent");
    }

    @Test
    @Order(4)
    @Tag("full")
    void slowOperationsLeaveAtMostTenLinesASecond() {
        try (CapturedLog log = new CapturedLog(SlowRequests.class, nodes::ownCurrentThread)) {
            long beganNanos = System.nanoTime();
            for (int i = 0; i < 200; i++) {
                outlast(() -> nodes.kv(1).get(get("a")));
            }
            long secondsTouched =
                    2 + Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds();
            assertThat(log.lines()).hasSizeLessThanOrEqualTo(10 * (int) secondsTouched);
        }
    }

    @Test
    @Order(5)
    void theMonitoringPortHasNoKeysAndRunsOnlyItsOwnScript() throws Exception {
        outlast(() -> nodes.kv(1).put(put(SECRET, SECRET).build()));
        for (String path : List.of("/", "/load.json", "/metrics")) {
            HttpResponse<String> answer = http(path);
            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(answer.body()).doesNotContain("secret");
            assertThat(answer.headers().firstValue("content-security-policy").orElseThrow())
                    .startsWith("default-src 'self'")
                    .doesNotContain("unsafe");
        }
        assertThat(http("/").body()).doesNotContain("innerHTML", "https:");
    }

    @Test
    @Order(6)
    void aStoppedNodeIsShownWithItsHints() throws Exception {
        nodes.stop(3);
        outlast(() -> nodes.kv(2).put(put("missed", "1").build()));
        awaitNodes().untilAsserted(() -> {
            GetLoadResponse.Node third = load().getNodes(2);
            assertThat(third.getState()).isIn("SHUTDOWN", "DOWN");
            assertThat(third.getNote()).matches(".*Other nodes hold [0-9]+ hints? for it\\.");
        });
    }
}
