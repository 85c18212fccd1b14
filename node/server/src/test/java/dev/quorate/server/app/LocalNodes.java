package dev.quorate.server.app;

import static org.awaitility.Awaitility.await;

import com.google.rpc.ErrorInfo;
import dev.quorate.core.Shard;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeContext;
import dev.quorate.proto.admin.v1.GetNodeMetricsRequest;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.server.config.Address;
import dev.quorate.server.config.ConfigFile;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.tls.CertificateClock;
import dev.quorate.testing.FreePorts;
import dev.quorate.testing.Patience;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.StatusProto;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;

/** Whole nodes in this JVM, over real sockets and files: each has two event loops and its own directory. */
final class LocalNodes implements AutoCloseable {
    static final String SEED = "000102030405060708090a0b0c0d0e0f";
    private static final String STORAGE =
            "storage: {dir: data, logSegment: 4MiB, logQueue: 1MiB, map: 64MiB, reserve: 0B, reservePercent: 0}\n";

    /** {@code QUORATE_LOOPS=4} runs all tests with so many loops. */
    private static final Map<String, String> LOOPS =
            Map.of("QUORATE_LOOPS", System.getenv().getOrDefault("QUORATE_LOOPS", "2"));

    static final NodeTiming TIMING = new NodeTiming(
            LifecycleConfig.DEFAULTS, CertificateClock.SYSTEM, Patience.LIMIT, NodeTiming.DEFAULTS.peersPatience());

    /** For a test in which peers must refuse a start. On a starved machine, the start would otherwise go on before they have answered. */
    static final NodeTiming AWAITING_PEERS =
            new NodeTiming(TIMING.lifecycle(), TIMING.certificates(), TIMING.reportPatience(), Patience.LIMIT);

    private static final Set<String> PASSING_REFUSALS = Set.of("OVERLOADED", "NOT_ENOUGH_REPLICAS_ALIVE");

    /** For clients, peers and administration. */
    private static final int PORTS_OF_A_NODE = 3;

    private final Path folder;
    private final SortedMap<Integer, Integer> firstPorts = new TreeMap<>();
    private final SortedMap<Integer, NodeProcess> running = new ConcurrentSkipListMap<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final SortedMap<String, ManagedChannel> byAddress = new TreeMap<>();
    private final String extraYaml;
    private final NodeTiming timing;

    /** The nodes are started in this group, so the threads that they create belong to it too. */
    private final ThreadGroup threads = new ThreadGroup("local-nodes");

    final ConcurrentLinkedQueue<String> fatal = new ConcurrentLinkedQueue<>();

    private LocalNodes(Path folder, int count, String extraYaml, NodeTiming timing) {
        for (int number = 1; number <= count; number++) {
            firstPorts.put(number, FreePorts.firstOf(PORTS_OF_A_NODE));
        }
        this.timing = timing;
        this.folder = folder;
        this.extraYaml = extraYaml;
    }

    /**
     * Returns when all nodes reach each other and answer reads.
     *
     * @param extraYaml appended to every node's file
     */
    static LocalNodes start(Path folder, int count, String extraYaml) throws Exception {
        return start(folder, count, extraYaml, TIMING);
    }

    static LocalNodes start(Path folder, int count, String extraYaml, NodeTiming timing) throws Exception {
        LocalNodes nodes = new LocalNodes(folder, count, extraYaml, timing);
        try {
            nodes.startAll(nodes::yaml);
            nodes.awaitReady();
        } catch (Exception failed) {
            nodes.close();
            throw failed;
        }
        return nodes;
    }

    /** For a test that starts the nodes from files of its own. */
    static LocalNodes withoutStarting(Path folder, int count, String extraYaml) {
        return withoutStarting(folder, count, extraYaml, TIMING);
    }

    static LocalNodes withoutStarting(Path folder, int count, String extraYaml, NodeTiming timing) {
        return new LocalNodes(folder, count, extraYaml, timing);
    }

    static boolean haveSeveralLoops() {
        return !LOOPS.containsValue("1");
    }

    /** For a condition that calls nodes. The polls grow rarer, since they would take the processor from the work that they wait for. */
    static ConditionFactory awaitNodes() {
        return await().pollInterval((polls, previous) -> Duration.ofMillis(Math.min(10L * polls, 200)));
    }

    static ConditionFactory awaitNodes(String what) {
        return awaitNodes().alias(what);
    }

    /**
     * Makes a call again while healthy nodes refuse it, as they do for a moment if the machine starves one of them. They have written nothing then. Plain
     * stubs repeat nothing themselves.
     */
    static <T> T outlast(Callable<T> call) {
        return outlast(call, PASSING_REFUSALS::contains);
    }

    /**
     * The same for the puts of a test that writes megabytes. Replicas refuse writes while their logs have no space, and the coordinator may have stored
     * the value by then. So such a put must be safe to repeat.
     */
    static <T> T outlastFullLogs(Callable<T> put) {
        return outlast(put, reason -> PASSING_REFUSALS.contains(reason) || reason.equals("QUORUM_NOT_MET"));
    }

    private static <T> T outlast(Callable<T> call, Predicate<String> isPassing) {
        return awaitNodes()
                .pollInSameThread()
                .ignoreExceptionsMatching(thrown -> hasReason(thrown, isPassing))
                .until(call, answer -> true);
    }

    private static boolean hasReason(Throwable thrown, Predicate<String> isPassing) {
        com.google.rpc.Status status = StatusProto.fromThrowable(thrown);
        return status != null
                && status.getDetailsList().stream().anyMatch(detail -> detail.is(ErrorInfo.class))
                && isPassing.test(SingleNodeFixture.reason(status));
    }

    /** Starts the nodes together. A node that starts alone waits three seconds for the clocks of the others. */
    void startAll(IntFunction<String> yaml) throws Exception {
        List<Future<NodeProcess>> starts = new ArrayList<>();
        for (int number : firstPorts.keySet()) {
            starts.add(begin(number, yaml.apply(number)));
        }
        Exception first = null;
        for (Future<NodeProcess> start : starts) {
            try {
                outcome(start);
            } catch (Exception failed) {
                first = first == null ? failed : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }

    NodeProcess startNode(int number) throws Exception {
        return startWith(number, yaml(number));
    }

    /** A node from a file of the test's making; closed with the others. */
    NodeProcess startWith(int number, String yaml) throws Exception {
        return outcome(begin(number, yaml));
    }

    /** As {@link #startWith}, without waiting. */
    Future<NodeProcess> begin(int number, String yaml) {
        FutureTask<NodeProcess> start = new FutureTask<>(() -> {
            NodeProcess node = NodeProcess.start(
                    settings(number, yaml), timing, (what, cause) -> fatal.add(what + ": " + cause), named -> {});
            running.put(number, node);
            return node;
        });
        new Thread(threads, start, "start-n" + number).start();
        return start;
    }

    /** Does what {@code kvnode} does with a node that runs: waits until its disk is given up, and starts it with an empty one. */
    NodeProcess awaitSuccessor(int number) throws Exception {
        FutureTask<NodeProcess> start = new FutureTask<>(() -> {
            NodeProcess successor = running.get(number).awaitSuccessor();
            running.put(number, successor);
            return successor;
        });
        new Thread(threads, start, "start-n" + number).start();
        return outcome(start);
    }

    private static NodeProcess outcome(Future<NodeProcess> start) throws Exception {
        try {
            return start.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        }
    }

    private NodeSettings settings(int number, String yaml) throws Exception {
        Path directory = Files.createDirectories(folder.resolve("n" + number));
        Path file = directory.resolve("kvnode.yaml");
        Files.writeString(file, yaml);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        Map<String, String> overrides = new TreeMap<>(yaml.contains("loops:") ? Map.of() : LOOPS);
        if (!yaml.contains("warmUp:")) {
            overrides.put("QUORATE_WARM_UP", "0s");
        }
        if (!yaml.contains("maxTimeout:")) {
            // A starved machine exceeds the usual two seconds.
            overrides.put("QUORATE_REPLICATION_TIMEOUT", "30s");
        }
        return QuickRounds.of(ConfigFile.read(file, overrides, fatal::add));
    }

    /** Returns when each loop of each running node reaches all members, and no node recovers slots or votes. */
    void awaitReady() {
        for (NodeProcess node : running.values()) {
            await(node.node() + " is ready").until(() -> isReady(node));
        }
    }

    private static boolean isReady(NodeProcess node) throws InterruptedException {
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        node.withCore(core -> core.ask(
                LocalNodes::isReady, loops -> ready.complete(!loops.contains(false) && !core.recoversVotes())));
        return ready.join();
    }

    private static boolean isReady(Shard shard) {
        NodeContext node = shard.replica().node();
        return shard.replica().recovering().count() == 0
                && node.table().members().stream().allMatch(member -> node.reachable(member.id()));
    }

    /** Whether the caller runs on a thread of these nodes, and not on one of another test. */
    boolean ownCurrentThread() {
        return threads.parentOf(Thread.currentThread().getThreadGroup());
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

    String yaml(int number) {
        return yaml(number, "6c3f8a52-0000-4000-8000-00000000c0de", SEED);
    }

    String yaml(int number, String clusterId, String seed) {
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

    Address address(int member, int which) {
        return new Address("127.0.0.1", firstPorts.get(member) + which);
    }

    NodeProcess node(int number) {
        return running.get(number);
    }

    void stop(int number) throws Exception {
        running.remove(number).close();
    }

    ManagedChannel channel(Address address) {
        return open(NettyChannelBuilder.forAddress(address.resolve()));
    }

    private ManagedChannel open(NettyChannelBuilder builder) {
        ManagedChannel channel =
                builder.usePlaintext().maxInboundMessageSize(64 << 20).build();
        channels.add(channel);
        return channel;
    }

    /** Its small requests always take the shortcut. A client that may retry flushes a request before it ends the call, and so sometimes sends two frames. */
    KvServiceGrpc.KvServiceBlockingStub kvInSingleFrames(int number) {
        return KvServiceGrpc.newBlockingStub(
                open(NettyChannelBuilder.forAddress(node(number).clientAddress().resolve())
                        .disableRetry()));
    }

    KvServiceGrpc.KvServiceBlockingStub kv(int number) {
        return KvServiceGrpc.newBlockingStub(shared(node(number).clientAddress()));
    }

    /** A call without a deadline would give a change of the ring only five seconds. */
    Channel admin(int number) {
        return ClientInterceptors.intercept(shared(node(number).adminAddress()), new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return next.newCall(method, options.withDeadlineAfter(Patience.LIMIT));
            }
        });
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

    /** One channel for all calls to that address. */
    ManagedChannel shared(Address address) {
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
