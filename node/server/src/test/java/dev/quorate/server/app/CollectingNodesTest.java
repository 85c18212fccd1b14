package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.LocalNodes.outlast;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerRequest.SpanAsked;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CompactNodeRequest;
import dev.quorate.proto.admin.v1.CompactNodeResponse;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetNodeStatusRequest;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.admin.v1.PauseTransfersRequest;
import dev.quorate.proto.admin.v1.ResumeTransfersRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.admin.v1.WaitCause;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.system.IdentityException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real sockets, logs and LMDB, with collection in seconds. */
class CollectingNodesTest {
    private static final int KEYS = 50;
    private static final LifecycleConfig QUICK = new LifecycleConfig(
            Duration.ZERO,
            Duration.ofHours(1),
            Duration.ofMillis(200),
            Duration.ofMillis(800),
            Duration.ofHours(1),
            Duration.ZERO);
    private static final WriteOptions ALL = WriteOptions.newBuilder()
            .setConsistency(Consistency.CONSISTENCY_ALL)
            .build();

    @TempDir
    private Path folder;

    private LocalNodes nodes;

    @AfterEach
    void stop() throws Exception {
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    @Tag("full")
    void tombstonesOfLevel1GoAfterTheUpgradeAndACopyFromBeforeIsRefused() throws Exception {
        nodes = LocalNodes.start(folder, 3, "", LocalNodes.AWAITING_PEERS.with(QUICK));
        for (int key = 0; key < KEYS; key++) {
            PutRequest put =
                    PutRequest.newBuilder().setKey(key(key)).setOptions(ALL).build();
            awaitNodes().ignoreExceptions().until(() -> nodes.kv(1).put(put) != null);
        }
        Path data = folder.resolve("n3/data");
        Path copy = folder.resolve("copy");
        nodes.stop(3);
        copy(data, copy);
        nodes.startNode(3);
        for (int key = 0; key < KEYS; key++) {
            DeleteRequest delete = DeleteRequest.newBuilder().setKey(key(key)).build();
            outlast(() -> nodes.kv(1).delete(delete));
        }

        awaitNodes()
                .ignoreExceptions()
                .until(() -> cluster().upgradeCluster(UpgradeClusterRequest.getDefaultInstance()) != null);
        awaitNodes()
                .until(() -> metric(1, "tombstones_collected_total") >= KEYS
                        && metric(2, "tombstones_collected_total") >= KEYS);

        nodes.stop(3);
        Files.move(data, folder.resolve("current"));
        Files.move(copy, data);
        assertThatThrownBy(() -> nodes.startNode(3))
                .isInstanceOf(IdentityException.class)
                .hasMessageContainingAll("a copy from before ring", "empty storage.dir");

        Files.move(data, copy);
        nodes.startNode(3);
        GetRequest.Builder get = GetRequest.newBuilder().setKey(key(0));
        get.getOptionsBuilder().setR(3);
        awaitNodes()
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(nodes.kv(3).get(get.build()).getSiblingsList())
                        .isEmpty());
    }

    @Test
    @Tag("full")
    void expiredValuesLeaveTheDiskOnceTheyAreCollected() throws Exception {
        nodes = LocalNodes.start(folder, 1, "", LocalNodes.TIMING.with(QUICK));
        cluster().upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
        cluster().pauseTransfers(PauseTransfersRequest.getDefaultInstance());
        byte[] value = new byte[9000];
        new Random(1).nextBytes(value);
        for (int key = 0; key < KEYS; key++) {
            PutRequest.Builder put = PutRequest.newBuilder().setKey(key(key)).setValue(ByteString.copyFrom(value));
            put.getOptionsBuilder().getExpireAfterBuilder().setSeconds(1);
            nodes.kv(1).put(put.build());
        }
        awaitNodes()
                .untilAsserted(() -> assertThat(compact().getWaitingList())
                        .singleElement()
                        .satisfies(waiting -> {
                            assertThat(waiting.getCause()).isEqualTo(WaitCause.WAIT_CAUSE_COLLECTION);
                            assertThat(waiting.getBytes()).isGreaterThan((long) KEYS * value.length);
                            assertThat(waiting.getHeldUpBy()).isEqualTo("the cluster is paused");
                        }));
        File runs = folder.resolve("n1/data/lmdb/runs").toFile();
        assertThat(runs).isNotEmptyDirectory();

        cluster().resumeTransfers(ResumeTransfersRequest.getDefaultInstance());
        awaitNodes().until(() -> metric(1, "tombstones_collected_total") >= KEYS);
        assertThat(compact().getWaitingList()).isEmpty();
        awaitNodes().untilAsserted(() -> assertThat(runs).isEmptyDirectory());
    }

    @Test
    @Tag("full")
    void aNodeAnswersForTheProcessThatStoppedBeforeItAlsoWithOtherLoops() throws Exception {
        nodes = LocalNodes.start(folder, 1, "", LocalNodes.TIMING.with(QUICK));
        cluster().upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
        List<SpanAsked> spans = new ArrayList<>(List.of(new SpanAsked(0, 63, null), new SpanAsked(65472, 65535, null)));
        for (PeerReply.EmptySpans shard : ask(spans)) {
            shard.positions().stream()
                    .forEach(at -> spans.set(
                            at,
                            new SpanAsked(
                                    spans.get(at).firstLeaf(), spans.get(at).lastLeaf(), shard.moment())));
        }
        assertThat(spans).allMatch(span -> span.since() != null);

        nodes.stop(1);
        nodes.startWith(1, nodes.yaml(1) + "loops: 3\n");
        assertThat(ask(spans))
                .flatMap(shard -> shard.positions().stream().boxed().toList())
                .containsExactly(0, 1);

        nodes.stop(1);
        nodes.startNode(1);
        assertThat(ask(spans)).isNotEmpty().allMatch(shard -> shard.positions().isEmpty());
    }

    private List<PeerReply.EmptySpans> ask(List<SpanAsked> spans) throws Exception {
        nodes.awaitReady();
        CompletableFuture<PeerReply> reply = new CompletableFuture<>();
        nodes.node(1)
                .withCore(core -> core.router()
                        .onPeerRequest(
                                new NodeId(1),
                                new PeerRequest.VouchForSpans(List.copyOf(spans)),
                                Duration.ofHours(1),
                                reply::complete));
        awaitNodes().until(reply::isDone);
        return ((PeerReply.SpansVouched) reply.get()).shards();
    }

    private CompactNodeResponse compact() {
        NodeServiceGrpc.NodeServiceBlockingStub node = NodeServiceGrpc.newBlockingStub(nodes.admin(1));
        CompactNodeResponse begun = node.compactNode(CompactNodeRequest.getDefaultInstance());
        awaitNodes()
                .until(() -> !node.getNodeStatus(GetNodeStatusRequest.getDefaultInstance())
                        .hasCompaction());
        return begun;
    }

    /** A backup copies one node after the other, and all its copies have to be accepted together. */
    @Test
    @Tag("full")
    void theFloorStaysWhileTheRingIsPaused() throws Exception {
        LifecycleConfig restlessFloor = new LifecycleConfig(
                QUICK.ripening(),
                QUICK.takeOver(),
                QUICK.interval(),
                QUICK.floorDelay(),
                QUICK.floorDelay(),
                QUICK.grace());
        nodes = LocalNodes.start(folder, 1, "", LocalNodes.TIMING.with(restlessFloor));
        cluster().upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
        cluster().pauseTransfers(PauseTransfersRequest.getDefaultInstance());
        long paused =
                cluster().getCluster(GetClusterRequest.getDefaultInstance()).getRingVersion();
        nodes.kv(1).delete(DeleteRequest.newBuilder().setKey(key(0)).build());

        awaitNodes().until(() -> metric(1, "tombstones_waiting_seconds") >= 3);
        assertThat(cluster().getCluster(GetClusterRequest.getDefaultInstance()).getRingVersion())
                .isEqualTo(paused);

        cluster().resumeTransfers(ResumeTransfersRequest.getDefaultInstance());
        awaitNodes().until(() -> metric(1, "tombstones_collected_total") == 1);
    }

    private ClusterServiceGrpc.ClusterServiceBlockingStub cluster() {
        return ClusterServiceGrpc.newBlockingStub(nodes.admin(1));
    }

    private double metric(int node, String name) {
        return nodes.metric(node, "quorate_" + name);
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key-" + number);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
