package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.LocalNodes.outlast;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.system.JoinedFile;
import dev.quorate.testing.FreePorts;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose addresses change, and rings that hold addresses which are none. */
class AddressesTest {
    private static final String TOKEN = "a-token-of-this-test";

    @TempDir
    Path folder;

    @Test
    @Tag("full")
    void aClusterWithUnusableAddressesStillServes() throws Exception {
        List<Integer> ports = freePorts(6);
        List<NodeEntry> entries = new ArrayList<>();
        for (int node = 1; node <= 2; node++) {
            int port = 3 * (node - 1);
            entries.add(entry(
                    node,
                    "127.0.0.1:" + ports.get(port),
                    "127.0.0.1:" + ports.get(port + 1),
                    "127.0.0.1:" + ports.get(port + 2)));
        }
        entries.add(entry(3, "10.0.0.256:7400", "10.0.0.256:7401", "10.0.0.256:7402"));
        entries.add(entry(4, "kv 4:7400", "kv 4:7401", "kv 4:7402"));
        entries.add(entry(5, "", "", ""));
        entries.add(entry(6, "kv_4.invalid:1", "kv_4.invalid:2", "kv_4.invalid:3"));
        RingState ring = RingState.genesis(entries, 3, 4);

        try (LocalNodes nodes = LocalNodes.withoutStarting(folder, 2, "")) {
            for (int node = 1; node <= 2; node++) {
                Path data = Files.createDirectories(folder.resolve("n" + node + "/data"));
                JoinedFile.SETTINGS.write(data, clusterSettings(node, ring).encode());
            }
            nodes.startAll(node -> joining(entries.get(node - 1), entries.get(2 - node)));
            awaitNodes().until(() -> cluster(nodes, 1, 2).getReachable());
            String[] reasons = {
                "'10.0.0.256:7401' is not a valid IPv4 address",
                "'kv 4:7401' has a host name with characters other than",
                "is not host:port",
                "host 'kv_4.invalid' has no known address"
            };
            for (int node = 3; node <= 6; node++) {
                assertThat(cluster(nodes, 1, node).getReachable()).isFalse();
                assertThat(cluster(nodes, 1, node).getUnreachableBecause()).contains(reasons[node - 3]);
            }
            for (int i = 0; i < 50; i++) {
                ByteString key = ByteString.copyFromUtf8("k" + i);
                outlast(() -> nodes.kv(1)
                        .put(PutRequest.newBuilder().setKey(key).setValue(key).build()));
            }
            assertThat(nodes.fatal).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void aFoundingNodeThatMovesEditsItsOwnFileOnly() throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 3, "")) {
            moves(nodes, 2, 1, 3);
        }
    }

    @Test
    @Tag("full")
    void aNodeThatJoinedMoves() throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 2, "joinToken: " + TOKEN + "\n")) {
            nodes.startJoining(3, TOKEN);
            moves(nodes, 3, 1, 2);
        }
    }

    @Test
    @Tag("full")
    void theOnlyVoterMoves() throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 1, "joinToken: " + TOKEN + "\n")) {
            nodes.startJoining(2, TOKEN);
            moves(nodes, 1, 2);
        }
    }

    /** A node comes back at other ports, and only its own file says so. The others, their rings and their clients learn it. */
    private void moves(LocalNodes nodes, int moving, int... others) throws Exception {
        long epoch = topology(nodes, others[0]).getEpoch();
        Path file = folder.resolve("n" + moving + "/kvnode.yaml");
        String yaml = Files.readString(file);
        NodeProcess node = nodes.node(moving);
        List<Integer> ports = freePorts(3);
        yaml = yaml.replace(node.clientAddress().toString(), "127.0.0.1:" + ports.get(0))
                .replace(node.peerAddress().toString(), "127.0.0.1:" + ports.get(1))
                .replace(node.adminAddress().toString(), "127.0.0.1:" + ports.get(2));
        nodes.stop(moving);
        nodes.startWith(moving, yaml);
        for (int other : others) {
            awaitNodes("n" + other + " finds n" + moving).until(() -> {
                dev.quorate.proto.admin.v1.Member member = cluster(nodes, other, moving);
                return member.getReachable() && member.getPeerAddress().equals("127.0.0.1:" + ports.get(1));
            });
            Topology topology = topology(nodes, other);
            assertThat(topology.getEpoch()).isGreaterThan(epoch);
            assertThat(topology.getNodesList())
                    .filteredOn(each -> each.getId().equals("n" + moving))
                    .extracting(Topology.Node::getClientAddress)
                    .containsExactly("127.0.0.1:" + ports.get(0));
        }
        ByteString key = ByteString.copyFromUtf8("k");
        GetRequest all = GetRequest.newBuilder()
                .setKey(key)
                .setOptions(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_ALL))
                .build();
        awaitNodes("all owners answer")
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(() -> {
                    nodes.kv(others[0])
                            .put(PutRequest.newBuilder()
                                    .setKey(key)
                                    .setValue(key)
                                    .build());
                    return nodes.kv(moving).get(all).getSiblingsCount() > 0;
                });
        assertThat(nodes.fatal).isEmpty();
    }

    private static Topology topology(LocalNodes nodes, int asked) {
        return TopologyServiceGrpc.newBlockingStub(
                        nodes.shared(nodes.node(asked).clientAddress()))
                .getTopology(GetTopologyRequest.getDefaultInstance())
                .getTopology();
    }

    private static dev.quorate.proto.admin.v1.Member cluster(LocalNodes nodes, int asked, int member) {
        return ClusterServiceGrpc.newBlockingStub(nodes.admin(asked))
                .getCluster(GetClusterRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .filter(each -> each.getId().equals("n" + member))
                .findFirst()
                .orElseThrow();
    }

    private static NodeEntry entry(int node, String client, String peer, String admin) {
        Member placement = new Member(new NodeId(node), 1, "dc1", "r1", "h" + node);
        return new NodeEntry(placement, "", client, peer, admin, NodeStatus.NORMAL);
    }

    private static ClusterSettings clusterSettings(int node, RingState ring) {
        return new ClusterSettings(
                new NodeId(node),
                ring,
                "6c3f8a52-0000-4000-8000-00000000c0de",
                1,
                "test",
                Bytes.owning(new byte[16]),
                Bytes.owning(new byte[16]),
                List.of(new Bucket("default", 1, 3, 2, 2, Bucket.BlindWrites.OVERWRITE_SEEN)),
                ReplicationConfig.DEFAULTS);
    }

    private static String joining(NodeEntry self, NodeEntry seed) {
        return "join: {seeds: ['" + seed.peerAddress() + "'], token: " + TOKEN + "}\nlisten: {client: '"
                + self.clientAddress() + "', peer: '" + self.peerAddress() + "', admin: '" + self.adminAddress()
                + "'}\n"
                + "storage: {dir: data, logSegment: 4MiB, logQueue: 1MiB, map: 64MiB, reserve: 0B, reservePercent:"
                + " 0}\n";
    }

    private static List<Integer> freePorts(int count) {
        return Stream.generate(FreePorts::next).limit(count).toList();
    }
}
