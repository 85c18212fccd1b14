package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.LocalNodes.outlast;
import static dev.quorate.server.app.SingleNodeFixture.get;
import static dev.quorate.server.app.SingleNodeFixture.put;
import static dev.quorate.server.app.SingleNodeFixture.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import dev.quorate.core.Shard;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.proto.admin.v1.GetHotKeysRequest;
import dev.quorate.proto.admin.v1.GetNodeStatusRequest;
import dev.quorate.proto.admin.v1.GetRepairStatusRequest;
import dev.quorate.proto.admin.v1.MonitoringServiceGrpc;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.admin.v1.RepairServiceGrpc;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.server.grpc.monitoring.SlowRequests;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.CapturedLog;
import dev.quorate.server.system.SourcePorts;
import dev.quorate.testing.Patience;
import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients and operators see of nodes with several event loops. */
class SeveralLoopsTest {
    private static final int KEYS = 200;

    @TempDir
    Path folder;

    @Test
    void theSourcePortChoosesTheLoopAndEachLoopServesAllKeys() throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 1, "loops: 3\n")) {
            for (int loop = 0; loop < 3; loop++) {
                ManagedChannel channel = toLoop(nodes.node(1), loop, 3);
                try {
                    var pipeline = KvServiceGrpc.newBlockingV2Stub(channel).pipeline();
                    PipelineResponse.Greeting greeting = pipeline.read().getGreeting();
                    pipeline.cancel("done", null);
                    assertThat(greeting.getLoops()).isEqualTo(3);
                    assertThat(greeting.getLoop()).isEqualTo(loop);

                    for (int key = 0; key < 20; key++) {
                        KvServiceGrpc.newBlockingStub(channel)
                                .put(put(loop + "-" + key, "v").build());
                    }
                } finally {
                    channel.shutdownNow();
                }
                assertThat(nodes.metric(1, "quorate_loop_operations_total{loop=\"" + loop + "\"}"))
                        .isEqualTo(20);
            }

            assertThat(nodes.metric(1, "quorate_client_write_seconds_count")).isEqualTo(60);
            assertThat(nodes.metric(1, "quorate_operations_passed_total")).isBetween(20.0, 59.0);
            assertThat(MonitoringServiceGrpc.newBlockingStub(nodes.admin(1))
                            .getHotKeys(GetHotKeysRequest.getDefaultInstance())
                            .getOperations())
                    .isEqualTo(60);
            assertThat(NodeServiceGrpc.newBlockingStub(nodes.admin(1))
                            .getNodeStatus(GetNodeStatusRequest.getDefaultInstance())
                            .getLoopBusyPercentList())
                    .hasSize(3);
            assertThat(nodes.metric(1, "quorate_load_served_ratio")).isEqualTo(1);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void peersWithEqualLoopsPassNothingOnAndUnequalOnesWorkToo() throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 2, "replicas: 2\nloops: 4\n")) {
            awaitStreams(nodes, 4, 4);
            double passed = nodes.metric(2, "quorate_operations_passed_total");
            IntStream.range(0, KEYS)
                    .forEach(key ->
                            outlast(() -> nodes.kv(1).put(put("k" + key, "v").build())));

            assertThat(nodes.metric(2, "quorate_operations_passed_total")).isEqualTo(passed);
            assertThat(nodes.metric(1, "quorate_peers_reachable")).isEqualTo(1);
            assertThat(RepairServiceGrpc.newBlockingStub(nodes.admin(1))
                            .getRepairStatus(GetRepairStatusRequest.getDefaultInstance())
                            .getPeersList())
                    .singleElement()
                    .satisfies(peer -> assertThat(peer.getSharedSlots()).isEqualTo(64));

            nodes.stop(2);
            nodes.startWith(2, nodes.yaml(2).replace("loops: 4", "loops: 3"));
            awaitStreams(nodes, 8, 3);
            for (int key = 0; key < KEYS; key++) {
                int number = key;
                assertThat(values(outlast(() -> nodes.kv(1 + number % 2).get(get("k" + number)))))
                        .containsExactly("v");
            }
            assertThat(nodes.fatal).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void whileALoopHangsProbesGetNoAnswerAndFewConnectionsWaitForIt() throws Exception {
        CountDownLatch hangs = new CountDownLatch(1);
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        String yaml = "loops: 2\nmetrics: {listen: '127.0.0.1:0'}\nlogging: {slow: 0s}\n";
        try (LocalNodes nodes = LocalNodes.start(folder, 1, yaml);
                CapturedLog log = new CapturedLog(SlowRequests.class, nodes::ownCurrentThread)) {
            log.addFilter(new Filter<>() {
                @Override
                public FilterReply decide(ILoggingEvent slowLine) {
                    hangs.countDown();
                    goOn.join();
                    return FilterReply.NEUTRAL;
                }
            });
            ManagedChannel channel = toLoop(nodes.node(1), 1, 2);
            try {
                var unused = KvServiceGrpc.newFutureStub(channel).get(get("k"));
                assertThat(hangs.await(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                for (String path : List.of("/healthz", "/readyz", "/servingz", "/fitz")) {
                    assertThatThrownBy(() -> probe(nodes, path, Duration.ofMillis(200)))
                            .isInstanceOf(HttpTimeoutException.class);
                }
                assertThat(closesAConnectionAfter(1024, nodes.node(1))).isTrue();
            } finally {
                goOn.complete(null);
                channel.shutdownNow();
            }
            assertThat(probe(nodes, "/healthz", Patience.LIMIT)).isEqualTo(200);
        }
    }

    /** With five peers, a loop monitors four, and has no stream of its own to the fifth. */
    @Test
    @Tag("full")
    void aLoopThatSendsThroughTheFirstNoticesThatThePeersLoopHangs() throws Exception {
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        try (LocalNodes nodes = LocalNodes.start(folder, 6, "loops: 2\n")) {
            NodeProcess caller = nodes.node(1);
            List<NodeId> monitored = awaitNodes()
                    .until(() -> askLoop(caller, 1, shard -> shard.monitor().group()), group -> !group.isEmpty());
            NodeId peer = IntStream.rangeClosed(2, 6)
                    .mapToObj(NodeId::new)
                    .filter(other -> !monitored.contains(other))
                    .findFirst()
                    .orElseThrow();
            awaitNodes().until(() -> isAnswering(caller, 1, peer));
            CompletableFuture<Void> hangs = new CompletableFuture<>();
            try {
                nodes.node(peer.number())
                        .withCore(core -> core.shards()
                                .get(1)
                                .replica()
                                .node()
                                .loop()
                                .execute(() -> {
                                    hangs.complete(null);
                                    goOn.join();
                                }));
                hangs.join();

                assertThat(relaysAPing(caller, 1, peer)).isTrue();
                assertThat(ping(caller, 1, peer, Duration.ofSeconds(1))).isFalse();
                awaitNodes().until(() -> !isAnswering(caller, 1, peer));
                awaitNodes().until(() -> ping(caller, 0, peer, Patience.LIMIT));
            } finally {
                goOn.complete(null);
            }

            awaitNodes().until(() -> isAnswering(caller, 1, peer));
            assertThat(ping(caller, 1, peer, Patience.LIMIT)).isTrue();
            assertThat(nodes.fatal).isEmpty();
        }
    }

    private static boolean isAnswering(NodeProcess node, int loop, NodeId peer) throws InterruptedException {
        return askLoop(node, loop, shard -> shard.replica().node().peers().answering(peer));
    }

    /** Nothing else is sent between the two readings, since they are in one task of the loop. */
    private static boolean relaysAPing(NodeProcess node, int loop, NodeId peer) throws InterruptedException {
        CompletableFuture<Boolean> relayed = new CompletableFuture<>();
        node.withCore(core -> {
            NodeContext context = core.shards().get(loop).replica().node();
            LoopMetrics metrics = (LoopMetrics) context.metrics();
            context.loop().execute(() -> {
                long before = metrics.value("peer_requests_relayed_total");
                context.peers().call(peer, PeerRequest.Ping.INSTANCE, Duration.ofSeconds(1), PeerCalls.NO_WAITER);
                relayed.complete(metrics.value("peer_requests_relayed_total") == before + 1);
            });
        });
        return relayed.join();
    }

    /** Returns whether the peer has answered. */
    private static boolean ping(NodeProcess node, int loop, NodeId peer, Duration timeout) throws InterruptedException {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        node.withCore(core -> {
            NodeContext context = core.shards().get(loop).replica().node();
            context.loop()
                    .execute(() -> context.peers()
                            .call(
                                    peer,
                                    PeerRequest.Ping.INSTANCE,
                                    timeout,
                                    reply -> answered.complete(reply instanceof PeerReply.Pong),
                                    failure -> answered.complete(false)));
        });
        return answered.join();
    }

    private static <T> T askLoop(NodeProcess node, int loop, Function<Shard, T> question) throws InterruptedException {
        CompletableFuture<T> answer = new CompletableFuture<>();
        node.withCore(core -> core.ask(question, all -> answer.complete(all.get(loop))));
        return answer.join();
    }

    /** All go to the second of two loops. Each socket keeps the port that it is given, since another test may take one that is released. */
    private static boolean closesAConnectionAfter(int waiting, NodeProcess node) throws IOException {
        int opened = 0;
        while (true) {
            try (Socket socket = new Socket()) {
                socket.bind(null);
                if (SourcePorts.loopOf(socket.getLocalPort(), 2) != 1) {
                    continue;
                }
                socket.connect(node.clientAddress().resolve());
                if (opened++ == waiting) {
                    socket.setSoTimeout((int) Patience.LIMIT.toMillis());
                    return socket.getInputStream().read() < 0;
                }
                // Leaves no port in TIME_WAIT.
                socket.setSoLinger(true, 0);
            }
        }
    }

    private static int probe(LocalNodes nodes, String path, Duration patience) throws Exception {
        URI uri = URI.create("http://" + nodes.node(1).monitoringAddress().orElseThrow() + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).timeout(patience).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static void awaitStreams(LocalNodes nodes, int ofFirst, int ofSecond) {
        awaitNodes()
                .ignoreExceptions()
                .until(() -> nodes.metric(1, "quorate_peer_links_established_total") >= ofFirst
                        && nodes.metric(2, "quorate_peer_links_established_total") >= ofSecond
                        && nodes.metric(1, "quorate_recovering_slots") + nodes.metric(2, "quorate_recovering_slots")
                                == 0
                        && IntStream.range(0, 40)
                                .allMatch(key -> nodes.kv(1 + key % 2)
                                        .get(get("probe" + key))
                                        .hasReport()));
    }

    /** Waits for the connection, since the channel tries another port if the chosen one has been taken meanwhile. */
    private static ManagedChannel toLoop(NodeProcess node, int loop, int loops) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        node.clientAddress().resolve())
                .usePlaintext()
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public @Nullable SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
                        return SourcePorts.leadingTo(
                                loop, loops, node.clientAddress().port());
                    }
                })
                .build();
        awaitNodes().until(() -> channel.getState(true) == ConnectivityState.READY);
        return channel;
    }
}
