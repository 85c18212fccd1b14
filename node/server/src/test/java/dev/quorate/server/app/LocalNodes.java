package dev.quorate.server.app;

import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.proto.admin.v1.GetNodeMetricsRequest;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.server.config.Address;
import dev.quorate.server.config.ConfigFile;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.testing.FreePorts;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Whole nodes in this JVM, over real sockets and files: each has two event loops and its own directory. */
final class LocalNodes implements AutoCloseable {
    static final String SEED = "000102030405060708090a0b0c0d0e0f";
    private static final String STORAGE =
            "storage: {dir: data, logSegment: 8MiB, logQueue: 1MiB, map: 64MiB, reserve: 0B, reservePercent: 0}\n";

    /** {@code QUORATE_LOOPS=4} runs all tests with so many loops. */
    private static final Map<String, String> LOOPS =
            Map.of("QUORATE_LOOPS", System.getenv().getOrDefault("QUORATE_LOOPS", "2"));

    /** For clients, peers and administration. */
    private static final int PORTS_OF_A_NODE = 3;

    private final Path folder;
    private final SortedMap<Integer, Integer> firstPorts = new TreeMap<>();
    private final SortedMap<Integer, NodeProcess> running = new TreeMap<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final SortedMap<String, ManagedChannel> byAddress = new TreeMap<>();
    private final String extraYaml;
    private final LifecycleConfig lifecycle;
    final ConcurrentLinkedQueue<String> fatal = new ConcurrentLinkedQueue<>();

    private LocalNodes(Path folder, int count, String extraYaml, LifecycleConfig lifecycle) {
        for (int number = 1; number <= count; number++) {
            firstPorts.put(number, FreePorts.firstOf(PORTS_OF_A_NODE));
        }
        this.lifecycle = lifecycle;
        this.folder = folder;
        this.extraYaml = extraYaml;
    }

    /** @param extraYaml appended to every node's file */
    static LocalNodes start(Path folder, int count, String extraYaml) throws Exception {
        return start(folder, count, extraYaml, LifecycleConfig.DEFAULTS);
    }

    static LocalNodes start(Path folder, int count, String extraYaml, LifecycleConfig lifecycle) throws Exception {
        LocalNodes nodes = new LocalNodes(folder, count, extraYaml, lifecycle);
        for (int number = 1; number <= count; number++) {
            nodes.startNode(number);
        }
        return nodes;
    }

    /** For a test that starts each node with {@link #startWith}. */
    static LocalNodes withoutStarting(Path folder, int count, String extraYaml) {
        return new LocalNodes(folder, count, extraYaml, LifecycleConfig.DEFAULTS);
    }

    static boolean haveSeveralLoops() {
        return !LOOPS.containsValue("1");
    }

    NodeProcess startNode(int number) throws Exception {
        NodeProcess node = startWith(number, yaml(number));
        running.put(number, node);
        return node;
    }

    /** A node from a file of the test's making; closed with the others. */
    NodeProcess startWith(int number, String yaml) throws Exception {
        Path directory = Files.createDirectories(folder.resolve("n" + number));
        Path file = directory.resolve("kvnode.yaml");
        Files.writeString(file, yaml);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        Map<String, String> overrides = new TreeMap<>(yaml.contains("loops:") ? Map.of() : LOOPS);
        if (!yaml.contains("warmUp:")) {
            overrides.put("QUORATE_WARM_UP", "0s");
        }
        NodeSettings settings = ConfigFile.read(file, overrides, fatal::add);
        NodeProcess node =
                NodeProcess.start(settings, lifecycle, (what, cause) -> fatal.add(what + ": " + cause), named -> {});
        running.put(number, node);
        return node;
    }

    /** A node that knows the others by their peer addresses only. It takes the number that the cluster gives it; here it is {@code key}. */
    NodeProcess startJoining(int key, String token) throws Exception {
        return startWith(key, joiningYaml(key, token));
    }

    /** @param token empty for none */
    String joiningYaml(int key, String token) {
        List<String> seeds = new ArrayList<>();
        for (NodeProcess seed : running.values()) {
            seeds.add("'" + seed.peerAddress() + "'");
        }
        firstPorts.computeIfAbsent(key, unknown -> FreePorts.firstOf(PORTS_OF_A_NODE));
        return "join: {seeds: [" + String.join(", ", seeds) + "]" + (token.isEmpty() ? "" : ", token: " + token)
                + ", host: h" + key
                + "}\nlisten: {client: '"
                + address(key, 0) + "', peer: '" + address(key, 1) + "', admin: '" + address(key, 2) + "'}\n"
                + STORAGE + "transfer: {purgeDelay: 1s}\n";
    }

    String yaml(int number) throws IOException {
        return yaml(number, "6c3f8a52-0000-4000-8000-00000000c0de", SEED);
    }

    String yaml(int number, String clusterId, String seed) throws IOException {
        StringBuilder yaml = new StringBuilder()
                .append("cluster: {id: ")
                .append(clusterId)
                .append("}\nnode: n")
                .append(number)
                .append("\nhashSeed: '")
                .append(seed)
                .append("'\nclusterKey: '")
                .append(SEED)
                .append("'\nslots: 64\n")
                .append(STORAGE)
                .append("members:\n");
        for (int member : firstPorts.keySet()) {
            yaml.append("  - {id: n")
                    .append(member)
                    .append(", client: '")
                    .append(address(member, 0))
                    .append("', peer: '")
                    .append(address(member, 1))
                    .append("', admin: '")
                    .append(address(member, 2))
                    .append("', host: h")
                    .append(member)
                    .append("}\n");
        }
        return yaml.append(extraYaml).toString();
    }

    private Address address(int member, int which) {
        return new Address("127.0.0.1", firstPorts.get(member) + which);
    }

    NodeProcess node(int number) {
        return running.get(number);
    }

    void stop(int number) throws Exception {
        running.remove(number).close();
    }

    ManagedChannel channel(Address address) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(address.resolve())
                .usePlaintext()
                .maxInboundMessageSize(64 << 20)
                .build();
        channels.add(channel);
        return channel;
    }

    KvServiceGrpc.KvServiceBlockingStub kv(int number) {
        return KvServiceGrpc.newBlockingStub(shared(node(number).clientAddress()));
    }

    ManagedChannel admin(int number) {
        return shared(node(number).adminAddress());
    }

    double metric(int number, String name) {
        return NodeServiceGrpc.newBlockingStub(admin(number))
                .getNodeMetrics(GetNodeMetricsRequest.getDefaultInstance())
                .getText()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .sum();
    }

    private ManagedChannel shared(Address address) {
        return byAddress.computeIfAbsent(address.toString(), text -> channel(address));
    }

    @Override
    public void close() throws Exception {
        channels.forEach(ManagedChannel::shutdownNow);
        for (NodeProcess node : running.values()) {
            node.close();
        }
    }
}
