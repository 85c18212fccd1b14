package dev.quorate.server.grpc.kv;

import dev.quorate.core.Shard;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.ring.User;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.Limits;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.calls.AccessInterceptor;
import dev.quorate.server.grpc.peer.ClusterSettings;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends clients the ring, so that they can ask an owner of a key directly. */
public final class TopologyGrpcService extends TopologyServiceGrpc.TopologyServiceImplBase {
    private final ClusterSettings cluster;
    private final Supplier<List<NodeEntry>> members;
    private final Shard shard;
    private final NodeContext node;
    private final Limits limits;
    private Topology owners = Topology.getDefaultInstance();

    public TopologyGrpcService(
            ClusterSettings cluster, int maxRecordBytes, Supplier<List<NodeEntry>> members, Shard shard) {
        this.cluster = cluster;
        this.members = members;
        this.shard = shard;
        this.node = shard.replica().node();
        // So that clients can split or refuse requests before they send them.
        this.limits = Limits.newBuilder()
                .setMaxKeyBytes(Key.MAX_LENGTH)
                .setMaxRecordBytes(maxRecordBytes)
                .setMaxMessageBytes(KvGrpcService.MESSAGE_BYTES)
                .setMaxOperations(KvGrpcService.MAX_MULTI)
                .build();
    }

    private long epoch() {
        return node.ring().state().version().packed();
    }

    @Override
    public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> observer) {
        User user = AccessInterceptor.credential().user();
        GetTopologyResponse.Builder response =
                GetTopologyResponse.newBuilder().setLimits(limits).setAdmin(user != null && user.admin());
        if (request.getKnownEpoch() != epoch()) {
            response.setTopology(topology(user));
        }
        if (node.time().isKnown()) {
            response.setTime(ProtoValues.timestamp(node.time().wallMillis()));
        }
        Answers.send(observer, response.build());
    }

    private Topology topology(@Nullable User user) {
        List<NodeEntry> active = members.get().stream()
                .filter(entry -> entry.status().isActive())
                .toList();
        Topology.Builder topology = owners(active).toBuilder();
        for (Bucket bucket : shard.replica().keyspace().buckets()) {
            if (user != null && user.maySee(bucket.name())) {
                topology.addBuckets(Topology.Bucket.newBuilder()
                        .setName(bucket.name())
                        .setId(bucket.id())
                        .setN(bucket.n())
                        .setR(bucket.r())
                        .setW(bucket.w())
                        .setType(KvCodec.type(bucket))
                        .setExpiresByDefault(bucket.expireAfterSeconds() != 0 || bucket.longestLifeSeconds() != 0)
                        .setSeparator(ProtoValues.wrap(bucket.separator()))
                        .setFirstVersion(bucket.firstVersion()));
            }
        }
        for (NodeEntry member : active) {
            topology.addNodes(Topology.Node.newBuilder()
                    .setId(member.id().toString())
                    .setClientAddress(member.clientAddress())
                    .setAdminAddress(member.adminAddress())
                    .setDatacenter(member.placement().datacenter())
                    .setRack(member.placement().rack())
                    .setHost(member.placement().host())
                    .setReachable(
                            member.id().equals(cluster.node()) || node.peers().reachable(member.id()))
                    .setWeight(member.placement().weight()));
        }
        return topology.build();
    }

    /** Everything but nodes and buckets, created once for each ring: many slots take milliseconds, and after a failure all clients ask at once. */
    private Topology owners(List<NodeEntry> active) {
        if (owners.getEpoch() == epoch()) {
            return owners;
        }
        SlotTable table = node.ring().table();
        Topology.Builder topology = Topology.newBuilder()
                .setClusterId(cluster.clusterId())
                .setEpoch(epoch())
                .setLog2Slots(table.log2Slots())
                .setHashSeed(ProtoValues.wrap(cluster.hashSeed()))
                .setRowWidth(table.width())
                .setLevel(node.ring().state().level());
        SortedMap<NodeId, Integer> positions = new TreeMap<>();
        active.forEach(member -> positions.put(member.id(), positions.size()));
        for (int slot = 0; slot < table.slots(); slot++) {
            for (NodeId owner : table.owners(slot)) {
                topology.addOwners(Objects.requireNonNull(positions.get(owner), "owners are members"));
            }
        }
        owners = topology.build();
        return owners;
    }
}
