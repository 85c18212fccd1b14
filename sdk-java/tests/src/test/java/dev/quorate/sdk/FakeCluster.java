package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.sdk.routing.KeySlots;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Real gRPC servers on the loopback with the semantics of the store and none of its durability. Every node owns every slot. */
final class FakeCluster implements AutoCloseable {
    static final int LOG2_SLOTS = 6;

    private static final long BETWEEN_LOOKS_MILLIS = 5;

    /** Of all clients of this cluster. */
    final ManualTime time = new ManualTime();

    /** Where nothing listens any more. */
    final Set<String> deadAddresses = ConcurrentHashMap.newKeySet();

    private final ScheduledExecutorService pauseSkippers = Executors.newSingleThreadScheduledExecutor();

    final String clusterId;
    final UnaryOperator<NettyServerBuilder> security;
    final byte[] hashSeed = "0123456789abcdef".getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    /** The members; tests change them, and the epoch after that. */
    final List<FakeNode> nodes = new CopyOnWriteArrayList<>();

    /** Left, and still answer whoever has not heard of it, as a node does that hands over to the new owners. */
    private final List<FakeNode> former = new CopyOnWriteArrayList<>();

    volatile boolean replicates = true;
    /** Whether a write with a carried context is plain. It is not in buckets with another policy than the default. */
    volatile boolean plainWrites = true;

    /** Addresses of members that nobody can reach, each the first owner of some keys. */
    final List<String> strangeMembers = new CopyOnWriteArrayList<>();

    /** The ids of the nodes in datacenter west; all others are in east. */
    volatile List<String> west = List.of();

    volatile int rowWidth;
    /** Of the bucket, in a row that may be wider. */
    volatile int bucketReplicas = 3;

    /** Of the bucket {@code default}. The nodes store siblings whatever it is. */
    volatile BucketType type = BucketType.BUCKET_TYPE_SIBLINGS;

    volatile long epoch = 1;

    /** 0 for nodes of a release that does not report it. */
    volatile int level = 11;

    /** The ids of the buckets besides {@code default}. */
    final Map<String, Integer> buckets = new ConcurrentHashMap<>();

    /** The names of the buckets that have the separator {@code /}. */
    final Set<String> grouped = ConcurrentHashMap.newKeySet();

    FakeCluster(int size) {
        this(size, "cluster-a");
    }

    FakeCluster(int size, String clusterId) {
        this(size, clusterId, server -> server);
    }

    FakeCluster(int size, String clusterId, UnaryOperator<NettyServerBuilder> security) {
        this.security = security;
        this.clusterId = clusterId;
        this.rowWidth = size;
        for (int i = 1; i <= size; i++) {
            nodes.add(new FakeNode(this, "n" + i));
        }
        nodes.forEach(FakeNode::start);
    }

    /** Joins and holds what the others hold. */
    FakeNode add(String id) {
        FakeNode node = new FakeNode(this, id);
        node.start();
        // What is written from now on comes to it, and then what was written before.
        nodes.add(node);
        node.store.mergeAll(nodes.get(0).store);
        return node;
    }

    /** Owns nothing any more, and still runs. */
    void remove(FakeNode node) {
        former.add(node);
        nodes.remove(node);
    }

    /** As nodes do whose ring has changed. */
    void changeRing() {
        epoch++;
        nodes.forEach(FakeNode::tellEpoch);
        former.forEach(FakeNode::tellEpoch);
    }

    /** The other nodes refuse each call in a way that sends the client on at once. */
    void coordinateOnlyAt(FakeNode coordinator) {
        nodes.forEach(node -> node.reaction = request -> node == coordinator
                ? new FakeNode.Reaction.Serve()
                : FakeNode.refuse(Code.UNAVAILABLE, "NODE_DRAINING"));
    }

    FakeNode node(String id) {
        return nodes.stream().filter(node -> node.id.equals(id)).findFirst().orElseThrow();
    }

    String seeds() {
        return String.join(",", nodes.stream().map(FakeNode::address).toList());
    }

    QuorateClient client() {
        return client(builder());
    }

    /** Unlike {@code builder.build()}, this lets a {@link PauseSkipper} move the clock. */
    QuorateClient client(QuorateClient.Builder builder) {
        QuorateClient client = awaitingPongs(builder.build());
        var unused = pauseSkippers.scheduleWithFixedDelay(
                new PauseSkipper(client, time, deadAddresses)::look,
                BETWEEN_LOOKS_MILLIS,
                BETWEEN_LOOKS_MILLIS,
                TimeUnit.MILLISECONDS);
        return client;
    }

    /** The clock does not move while a pong is on its way to this client, so that only a node which withholds its pongs is late. */
    QuorateClient awaitingPongs(QuorateClient client) {
        ClientProbe probe = new ClientProbe(client);
        time.standStillWhile(
                () -> nodes.stream().anyMatch(node -> node.answersPings() && probe.awaitsPongOf(node.address())));
        return client;
    }

    /** Its clock stands still. The timeouts are long all the same, because gRPC measures them on the real clock for unary calls. */
    QuorateClient.Builder builder() {
        return QuorateClient.builder()
                .seeds(seeds())
                .time(time)
                .requestTimeout(Duration.ofSeconds(20))
                .attemptTimeout(Duration.ofSeconds(10));
    }

    /** The first owner of a key. */
    FakeNode owner(String key) {
        return owner("default", key);
    }

    int bucketId(String bucket) {
        return buckets.getOrDefault(bucket, 1);
    }

    long[] hash(String bucket, ByteString key) {
        int separator = grouped.contains(bucket) ? '/' : KeySlots.NO_SEPARATOR;
        return new KeySlots(hashSeed).hash(bucketId(bucket), separator, key.toByteArray());
    }

    FakeNode owner(String bucket, String key) {
        long position = hash(bucket, ByteString.copyFromUtf8(key))[0];
        return nodes.get(ownerIndex(KeySlots.slot(position, LOG2_SLOTS), 0));
    }

    private int ownerIndex(int slot, int place) {
        return (slot + place) % nodes.size();
    }

    Topology topology() {
        Topology.Builder topology = Topology.newBuilder()
                .setClusterId(clusterId)
                .setEpoch(epoch)
                .setLog2Slots(LOG2_SLOTS)
                .setHashSeed(ByteString.copyFrom(hashSeed))
                .setRowWidth(rowWidth)
                .setLevel(level)
                .addBuckets(Topology.Bucket.newBuilder()
                        .setName("default")
                        .setId(1)
                        .setType(type)
                        .setN(bucketReplicas)
                        .setR(2)
                        .setW(2));
        buckets.forEach((name, id) -> topology.addBucketsBuilder()
                .setName(name)
                .setId(id)
                .setN(bucketReplicas)
                .setSeparator(ByteString.copyFromUtf8(grouped.contains(name) ? "/" : "")));
        for (FakeNode node : nodes) {
            topology.addNodes(Topology.Node.newBuilder()
                    .setId(node.id)
                    .setClientAddress(node.advertised == null ? node.address() : node.advertised)
                    .setDatacenter(west.contains(node.id) ? "west" : "east"));
        }
        for (String address : strangeMembers) {
            topology.addNodes(Topology.Node.newBuilder()
                    .setId("n" + (100 + topology.getNodesCount()))
                    .setClientAddress(address));
        }
        for (int slot = 0; slot < 1 << LOG2_SLOTS; slot++) {
            for (int place = 0; place < rowWidth; place++) {
                boolean strange = place == 0 && !strangeMembers.isEmpty();
                topology.addOwners(strange ? nodes.size() + slot % strangeMembers.size() : ownerIndex(slot, place));
            }
        }
        return topology.build();
    }

    void replicate(FakeNode from, FakeStore.ObjectKey key) {
        if (replicates) {
            for (List<FakeNode> holders : List.of(nodes, former)) {
                for (FakeNode node : holders) {
                    if (node != from) {
                        node.store.merge(key, from.store);
                    }
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        pauseSkippers.shutdownNow();
        nodes.forEach(FakeNode::kill);
        former.forEach(FakeNode::kill);
    }
}
