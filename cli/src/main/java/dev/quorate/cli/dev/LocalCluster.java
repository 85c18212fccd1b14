package dev.quorate.cli.dev;

import com.google.protobuf.ByteString;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Starts and stops the processes of a local cluster. They outlive the command that started them, and later commands find them by the folder.
 */
public final class LocalCluster implements ProxiedNetwork {
    /** Variable with the folder that holds the launchers, set by the launcher of kvctl. */
    public static final String HOME_VARIABLE = "KVCTL_HOME";

    /** For a node to stop in good order. */
    static final Duration GRACE = Duration.ofSeconds(30);

    /** Another program can take a port between the check and the start of the node. */
    private static final int MOST_ATTEMPTS = 5;

    private static final int MOST_REPLICAS = 3;

    /** The page's port is not in the files: nothing depends on it, so it may differ at each start. A user's own setting comes first. */
    private static final String PAGE_VARIABLE = "QUORATE_METRICS_LISTEN";

    private static final Pattern PAGE_SETTING = Pattern.compile("(?m)^[\"']?metrics\\b");

    private final ClusterFolder folder;
    private Path launcher;
    private final Consumer<String> progress;
    private final NodeLogs logs;
    /** Environment of the nodes that this object starts. */
    private final Map<String, String> variables = new TreeMap<>(Map.of("KVNODE_BUILD", "never"));

    /** A developer waits for a local node, so it starts without a warm-up. */
    private Map<String, String> variant = Map.of("QUORATE_WARM_UP", "0s");

    private LongConsumer launched = pid -> {};
    private boolean attached;
    private ClusterFile cluster;

    private LocalCluster(ClusterFolder folder, ClusterFile cluster, Path launcher, Consumer<String> progress) {
        this.folder = folder;
        this.cluster = cluster;
        this.launcher = launcher;
        this.progress = progress;
        this.logs = new NodeLogs(folder);
    }

    /** @param progress receives a line at each step */
    public static LocalCluster existing(
            ClusterFolder folder, ClusterFile cluster, Path launcher, Consumer<String> progress) {
        return new LocalCluster(folder, cluster, launcher, progress);
    }

    /**
     * Nodes that this object starts belong to the session of this command and must end with it. Linux divides the processors among sessions before it
     * considers the priorities of threads. With a session for each node, the compiler threads of one node would displace the event loops of the others, which
     * does not happen with one node on each machine.
     */
    public LocalCluster attached() {
        attached = true;
        return this;
    }

    /** @param buckets of a new cluster, besides {@code default} */
    public record Shape(int nodes, String heap, boolean proxied, List<String> buckets) {
        public Shape {
            buckets = List.copyOf(buckets);
        }

        public Shape(int nodes, String heap, boolean proxied) {
            this(nodes, heap, proxied, List.of());
        }
    }

    /** Chooses ports and secrets and writes the files; starts nothing. The cluster lasts for one command, so it leaves the ports from 7400 on to others. */
    public static LocalCluster create(ClusterFolder folder, Shape shape, Path launcher, Consumer<String> progress)
            throws IOException {
        return onTemporaryPorts(folder, shape, NodeConfiguration.single(shape.buckets()), launcher, progress);
    }

    private static LocalCluster onTemporaryPorts(
            ClusterFolder folder,
            Shape shape,
            NodeConfiguration configuration,
            Path launcher,
            Consumer<String> progress)
            throws IOException {
        List<Integer> ports = FreePorts.temporaryTriples(shape.nodes());
        folder.create();
        // For its proxy, and for nodes that are added.
        folder.setFirstPort(Optional.of(ports.get(ports.size() - 1) + FreePorts.OF_A_NODE));
        return create(folder, shape, ports, configuration, launcher, progress);
    }

    static LocalCluster create(
            ClusterFolder folder,
            Shape shape,
            NodeConfiguration configuration,
            Path launcher,
            Consumer<String> progress)
            throws IOException {
        return create(folder, shape, FreePorts.of(folder).triples(shape.nodes()), configuration, launcher, progress);
    }

    /**
     * A cluster for one command, which reports no progress.
     *
     * @param launched receives the id of each process that this object starts
     */
    static LocalCluster temporary(
            ClusterFolder folder, Shape shape, NodeConfiguration configuration, Path launcher, LongConsumer launched)
            throws IOException {
        LocalCluster cluster = onTemporaryPorts(folder, shape, configuration, launcher, line -> {});
        cluster.launched = launched;
        return cluster;
    }

    private static LocalCluster create(
            ClusterFolder folder,
            Shape shape,
            List<Integer> ports,
            NodeConfiguration configuration,
            Path launcher,
            Consumer<String> progress)
            throws IOException {
        int nodes = shape.nodes();
        List<ClusterFile.Node> members = IntStream.range(0, nodes)
                .mapToObj(i -> new ClusterFile.Node(
                        i + 1, ports.get(i), ports.get(i) + 1, ports.get(i) + 2, shape.heap(), null))
                .toList();
        int replicas = Math.min(nodes, MOST_REPLICAS);
        Optional<ClusterFile.Proxy> proxy =
                shape.proxied() ? Optional.of(new ClusterFile.Proxy(List.of(), null)) : Optional.empty();
        ClusterFile cluster =
                new LinkProxy(folder).linked(new ClusterFile(UUID.randomUUID().toString(), replicas, members, proxy));

        folder.create();
        folder.forgetCluster();
        for (ClusterFile.Node node : members) {
            folder.createNodeFolder(node);
            folder.writeSecret(
                    folder.configuration(node), configuration.yaml(cluster, node) + LocalSecurity.yaml(folder, node));
            for (Map.Entry<String, ByteString> file :
                    configuration.family().dictionaries().entrySet()) {
                DurableFiles.replace(
                        folder.nodeFolder(node).resolve(file.getKey()),
                        file.getValue().toByteArray());
            }
        }
        // Last: a folder with this file is a whole cluster.
        folder.write(cluster);
        return new LocalCluster(folder, cluster, launcher, progress);
    }

    /**
     * Writes the files of a node that is to join; starts nothing.
     *
     * @param number the next one that the cluster assigns
     */
    public ClusterFile.Node prepare(int number, String heap, String rack, String weight) throws IOException {
        String token = "";
        for (ClusterFile.Node member : cluster.nodes()) {
            token = NodeConfiguration.joinToken(folder.readConfiguration(member))
                    .orElse(token);
        }
        if (token.isEmpty()) {
            throw CommandFailure.precondition(
                    "no node can join the cluster in " + folder.root() + ": an earlier release of kvctl created it",
                    "create a new cluster with 'kvctl dev up', in another folder or after 'kvctl dev down --wipe'");
        }
        Set<Integer> taken = new TreeSet<>();
        cluster.nodes().forEach(node -> taken.addAll(List.of(node.clientPort(), node.peerPort(), node.adminPort())));
        int port = FreePorts.of(folder).beside(taken).triple();
        ClusterFile.Node added = new ClusterFile.Node(number, port, port + 1, port + 2, heap, null);
        ClusterFile larger = new LinkProxy(folder).linked(cluster.plus(added));
        folder.createNodeFolder(added);
        folder.writeSecret(
                folder.configuration(added),
                NodeConfiguration.joining(larger, added, new NodeConfiguration.Joining(token, rack, weight))
                        + NodeConfiguration.maxRecordLines(
                                folder.readConfiguration(cluster.nodes().get(0)))
                        + LocalSecurity.yaml(folder, added));
        folder.write(larger);
        cluster = larger;
        return added;
    }

    /** For a node that has left the cluster: stops it and deletes its folder. */
    public void discard(ClusterFile.Node node) throws IOException, InterruptedException {
        stop(List.of(cluster.node(node.id()).orElse(node)));
        // The entry last: if this command is killed, the next one finds what is left.
        folder.removeNode(node);
        cluster = new LinkProxy(folder).linked(cluster.without(node));
        folder.write(cluster);
        updateLinks();
    }

    /**
     * Overrides a setting of all nodes that this object starts from now on. Their files stay as they are.
     *
     * @param variable of the environment of {@code kvnode}: {@code QUORATE_STORAGE_READS} for {@code storage.reads}
     */
    public void override(String variable, String value) {
        variables.put(variable, value);
    }

    /** From now on, nodes start through that launcher and warm up as installed ones do. The variables replace those of an earlier call. */
    public void runAsInstalled(Path otherLauncher, Map<String, String> moreVariables) {
        launcher = otherLauncher;
        variant = Map.copyOf(moreVariables);
    }

    ClusterFolder folder() {
        return folder;
    }

    public ClusterFile file() {
        return cluster;
    }

    /** Starts all nodes that do not run, at once, and waits until the cluster serves requests. */
    public void startAll(Duration patience) throws IOException, InterruptedException {
        start(cluster.nodes(), patience);
    }

    /** Whether a node that this object has started has ended, because it may not migrate its data. */
    boolean lacksPermissionToMigrate() throws IOException {
        for (ClusterFile.Node node : cluster.nodes()) {
            if (logs.endedWith(node, "storage.migrateTo")) {
                return true;
            }
        }
        return false;
    }

    /** @return the time until the last node was ready */
    public Duration start(List<ClusterFile.Node> nodes, Duration patience) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            List<ClusterFile.Node> started = launchAll(down(nodes));
            Readiness readiness = new Readiness(folder, cluster, logs, progress, beganNanos, patience);
            try {
                readiness.awaitServing(started);
            } catch (CommandFailure failure) {
                if (attempt == MOST_ATTEMPTS || !lostPorts(folder, started)) {
                    throw failure;
                }
                progress.accept("another program has taken a port: starting again with other ports");
                stop(started.stream().filter(ClusterFile.Node::alive).toList());
                continue;
            }
            Duration took = Duration.ofNanos(System.nanoTime() - beganNanos);
            readiness.awaitRecovery(started);
            readiness.awaitMesh(started);
            readiness.awaitTime();
            return took;
        }
    }

    private List<ClusterFile.Node> down(List<ClusterFile.Node> nodes) throws IOException {
        List<ClusterFile.Node> down = new ArrayList<>();
        for (ClusterFile.Node asked : nodes) {
            ClusterFile.Node node = cluster.node(asked.id()).orElseThrow();
            Optional<String> user = node.alive() ? Optional.empty() : folder.userOfData(node);
            if (user.isPresent()) {
                progress.accept(node.id() + " is left alone: process " + user.get()
                        + ", which 'kvctl dev' did not start or cannot see, uses its data");
            } else if (!node.alive()) {
                down.add(node);
            }
        }
        return down;
    }

    /** Does not wait until they are ready. */
    List<ClusterFile.Node> launchAll(List<ClusterFile.Node> down) throws IOException, InterruptedException {
        LocalRestore.requireFinished(folder);
        // Before the nodes, which reach each other through the proxy.
        connect(down);
        for (int attempt = 1; cluster.proxy().isPresent() && new LinkProxy(folder).lostPorts(attempt); attempt++) {
            stopProxy();
            connect(down);
        }
        Thread preparing = new Thread(NodeProbe::prepare, "probe");
        preparing.setDaemon(true);
        List<ClusterFile.Node> started = new ArrayList<>();
        for (ClusterFile.Node node : down) {
            started.add(launch(cluster.node(node.id()).orElseThrow()));
        }
        preparing.start();
        return started;
    }

    /** Replaces ports that are taken, and starts the proxy if the cluster has one. */
    private void connect(List<ClusterFile.Node> down) throws IOException, InterruptedException {
        ClusterFile before = cluster;
        cluster = new LinkProxy(folder).linked(new Relocation(folder, progress).settle(cluster, down));
        if (!cluster.equals(before)) {
            stopProxy();
            folder.write(cluster);
        }
        updateLinks();
        startProxy();
    }

    /** Whether a node ended because another process listens at one of its ports. */
    static boolean lostPorts(ClusterFolder folder, List<ClusterFile.Node> started) throws IOException {
        for (ClusterFile.Node node : started) {
            if (!node.alive()
                    && (Relocation.ports(node).stream().anyMatch(port -> !FreePorts.free(port))
                            || couldNotListen(folder, node))) {
                return true;
            }
        }
        return false;
    }

    /** The port may be free again: two nodes that start together can each take one port from the other, and both end. */
    private static boolean couldNotListen(ClusterFolder folder, ClusterFile.Node node) throws IOException {
        if (!Files.exists(folder.log(node))) {
            return false;
        }
        String tail = NodeLogs.tail(folder.log(node), 0);
        String lastLine = tail.substring(tail.lastIndexOf('\n') + 1);
        return Stream.concat(Relocation.ports(node).stream(), Stream.of(pagePort(node)))
                .anyMatch(port -> lastLine.contains("cannot listen on 127.0.0.1:" + port + " "));
    }

    private static int pagePort(ClusterFile.Node node) {
        return node.adminPort() + 1;
    }

    /** Brings the routes of the nodes, and a proxy that runs, in line with the cluster's file. */
    private void updateLinks() throws IOException, InterruptedException {
        ClusterFile.Proxy proxy = cluster.proxy().orElse(null);
        if (proxy != null) {
            new LinkProxy(folder).writeRoutes(cluster);
            if (proxy.alive()) {
                new LinkProxy(folder).relink(proxy);
            }
        }
    }

    private void stopProxy() throws IOException, InterruptedException {
        ClusterFile.Proxy proxy = cluster.proxy().orElse(null);
        if (proxy != null && proxy.process() != null) {
            new LinkProxy(folder).end(proxy);
            cluster = cluster.with(proxy.with(null));
            folder.write(cluster);
        }
    }

    private void startProxy() throws IOException, InterruptedException {
        ClusterFile.Proxy proxy = cluster.proxy().orElse(null);
        if (proxy != null && !proxy.alive()) {
            new LinkProxy(folder).start(process -> {
                launched.accept(process.pid());
                cluster = cluster.with(proxy.with(process));
                folder.write(cluster);
            });
        }
    }

    @Override
    public List<String> names() {
        return cluster.nodes().stream().map(ClusterFile.Node::id).toList();
    }

    @Override
    public int number(String name) {
        return DevCommand.node(this, name).number();
    }

    @Override
    public String name(int number) {
        return "n" + number;
    }

    @Override
    public FaultPlan faults() throws IOException {
        return FaultPlan.read(folder);
    }

    @Override
    public void disturb(FaultPlan plan) throws IOException, InterruptedException {
        ClusterFile.Proxy proxy = cluster.proxy()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.PRECONDITION,
                        "the nodes in " + folder.root()
                                + " are connected directly, without the proxy that can cut them",
                        "create a cluster with 'kvctl dev up --proxied', in another folder or after 'kvctl dev"
                                + " down --wipe'"));
        new LinkProxy(folder).apply(proxy, plan);
    }

    private ClusterFile.Node launch(ClusterFile.Node node) throws IOException, InterruptedException {
        if (!Files.exists(folder.configuration(node))) {
            throw CommandFailure.precondition(
                    node.id() + " cannot start: its configuration " + folder.configuration(node) + " is missing",
                    "restore that file, or delete the cluster and its data with 'kvctl dev down --wipe' (--cluster NAME for one of several)");
        }
        Path log = folder.log(node);
        logs.begin(node);
        Map<String, String> withHeap = new TreeMap<>(variables);
        withHeap.put("KVNODE_HEAP", node.heap());
        withHeap.putAll(variant);
        if (!attached) {
            // Attached nodes are measured, so they write their log as installed ones do.
            withHeap.putAll(faultsOf(node).prepare());
        }
        if (cluster.proxy().isPresent()) {
            withHeap.put(LinkProxy.ROUTES_VARIABLE, folder.proxiedPeers(node).toString());
        }
        if (!PAGE_SETTING.matcher(folder.readConfiguration(node)).find()) {
            int usual = pagePort(node);
            withHeap.putIfAbsent(PAGE_VARIABLE, "127.0.0.1:" + (FreePorts.free(usual) ? usual : 0));
        }
        List<String> command = List.of(
                launcher.toString(),
                "run",
                "--config",
                folder.configuration(node).toString());
        return node.with(
                DetachedProcess.launchRecorded(command, !attached, folder.nodeFolder(node), withHeap, log, process -> {
                    launched.accept(process.pid());
                    cluster = cluster.with(node.with(process));
                    folder.write(cluster);
                }));
    }

    public static boolean paused(ClusterFile.Node node) {
        ProcessIdentity process = node.process();
        return process != null && node.alive() && process.paused().orElse(false);
    }

    /** Like a crash: the node flushes nothing and informs no peer. */
    public void kill(ClusterFile.Node node) throws IOException, InterruptedException {
        DetachedProcess.kill(requireProcess(node));
        faultsOf(node).end();
    }

    /** The process keeps its connections and does not answer, like a machine that swaps or a very long garbage collection. */
    public void pause(ClusterFile.Node node) throws IOException, InterruptedException {
        ProcessIdentity process = requireProcess(node);
        faultsOf(node).endPauses();
        DetachedProcess.pause(process, GRACE);
    }

    NodeFaults faultsOf(ClusterFile.Node node) {
        return new NodeFaults(folder, node);
    }

    /** Kills the node and deletes its data, like a lost disk. */
    public void wipe(ClusterFile.Node node) throws IOException, InterruptedException {
        if (node.alive()) {
            kill(node);
        }
        folder.wipeData(node);
    }

    public void resume(ClusterFile.Node node) throws IOException, InterruptedException {
        ProcessIdentity process = requireProcess(node);
        faultsOf(node).endPauses();
        DetachedProcess.signal("CONT", process);
    }

    /** For a cluster whose data is deleted next. It is quicker than a stop in good order. */
    void killAll() throws IOException, InterruptedException {
        for (ClusterFile.Node node : cluster.nodes()) {
            ProcessIdentity process = node.process();
            if (process != null) {
                DetachedProcess.signal("KILL", process);
            }
        }
        stopAll();
    }

    public void stopAll() throws IOException, InterruptedException {
        stop(cluster.nodes());
        ClusterFile.Proxy proxy = cluster.proxy().orElse(null);
        if (proxy != null) {
            new LinkProxy(folder).stop(proxy);
        }
    }

    /** Stops all nodes at once: with SIGTERM, and with SIGKILL after a grace period. */
    public void stop(List<ClusterFile.Node> nodes) throws IOException, InterruptedException {
        List<ProcessIdentity> running = new ArrayList<>();
        for (ClusterFile.Node node : nodes) {
            // A node cannot stop in good order while its disk is stalled.
            faultsOf(node).end();
            ProcessIdentity process = node.process();
            if (process != null && process.alive()) {
                DetachedProcess.signal("TERM", process);
                // A paused process handles the signal only after it continues. One that is about to pause still looks
                // as if it ran.
                DetachedProcess.signal("CONT", process);
                running.add(process);
            }
        }
        long giveUpAtNanos = System.nanoTime() + GRACE.toNanos();
        for (ProcessIdentity process : running) {
            if (!DetachedProcess.awaitEnd(process, Duration.ofNanos(Math.max(1, giveUpAtNanos - System.nanoTime())))) {
                progress.accept(
                        "process " + process.pid() + " did not stop within " + GRACE.toSeconds() + " s: killing it");
                DetachedProcess.kill(process);
            }
        }
    }

    static ProcessIdentity requireProcess(ClusterFile.Node node) {
        ProcessIdentity process = node.process();
        if (process == null || !process.alive()) {
            throw CommandFailure.precondition(
                    node.id() + " does not run", "start it: kvctl dev start " + node.number());
        }
        return process;
    }
}
