package dev.quorate.benchmarks.cluster;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.load.ClientAccess;
import dev.quorate.benchmarks.load.KeyGroups;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.dev.LocalCluster;
import dev.quorate.cli.dev.LocalRestore;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.snapshot.SnapshotParts;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A local cluster for one measurement. Its data is removed at the end, also after an interrupt. */
public final class RunningCluster implements AutoCloseable {
    static final String LOOPS_VARIABLE = "QUORATE_LOOPS";

    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(30);
    private static final Duration START_PATIENCE = Duration.ofMinutes(5);
    private static final Duration FLUSH_PATIENCE = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 100;

    /** {@code default} has the first. */
    private static final int FIRST_BUCKET_ID = 2;

    private final ClusterFolder folder;
    private final LocalCluster cluster;
    private final ClusterSetup setup;
    // A signal to kvctl does not reach the nodes.
    private final Thread onInterrupt = new Thread(this::closeAtExit);
    private Duration startToReady = Duration.ZERO;
    private boolean removed;

    private RunningCluster(ClusterFolder folder, LocalCluster cluster, ClusterSetup setup) {
        this.folder = folder;
        this.cluster = cluster;
        this.setup = setup;
    }

    /** Writes the files; {@link #startEmpty} starts the nodes. */
    static RunningCluster prepare(
            ClusterFolder folder,
            LocalCluster.Shape size,
            ClusterShape shape,
            Map<String, String> overrides,
            Path launcher,
            Consumer<String> progress)
            throws IOException {
        if (folder.read().isPresent()) {
            throw CommandFailure.precondition(
                    "there is already a cluster in " + folder.root() + ": another measurement runs, or one was killed",
                    "if none runs, remove it: kvctl dev down --wipe --dir " + folder.root());
        }
        new ClusterSetup(folder, shape).writeAuthority();
        LocalCluster created = LocalCluster.create(folder, size, launcher, progress);
        // Nodes behind the proxy are there to be broken, and only detached ones have a disk that can be made slow.
        return of(folder, size.proxied() ? created : created.attached(), shape, overrides);
    }

    /** The new cluster lies in a folder within that of this one, and has its users. {@link #startAgain} starts the nodes. */
    RunningCluster restore(
            List<Path> parts,
            ClusterShape shape,
            Map<String, String> overrides,
            Path launcher,
            Consumer<String> progress)
            throws IOException, InterruptedException {
        ClusterFolder place = new ClusterFolder(folder.root().resolve("restored"));
        try {
            place.create();
            new ClusterSetup(place, shape).writeAuthority();
            if (Files.exists(folder.token())) {
                Files.copy(folder.token(), place.token());
            }
            LocalRestore.temporary(
                    place, SnapshotParts.read(parts, null), nodes().get(0).heap(), launcher, progress);
        } catch (IOException | InterruptedException | CommandFailure failure) {
            place.removeAll();
            throw failure;
        }
        return of(
                place,
                LocalCluster.existing(place, place.read().orElseThrow(), launcher, progress)
                        .attached(),
                shape,
                overrides);
    }

    private static RunningCluster of(
            ClusterFolder folder, LocalCluster cluster, ClusterShape shape, Map<String, String> overrides) {
        RunningCluster prepared = new RunningCluster(folder, cluster, new ClusterSetup(folder, shape));
        prepared.cluster.override(LOOPS_VARIABLE, Integer.toString(shape.loops()));
        overrides.forEach(prepared.cluster::override);
        Runtime.getRuntime().addShutdownHook(prepared.onInterrupt);
        return prepared;
    }

    /** Starts the nodes without any data that they had, and gives the cluster its shape. A failure removes the cluster. */
    void startEmpty() throws IOException, InterruptedException {
        try {
            synchronized (this) {
                if (removed) {
                    return;
                }
                for (ClusterFile.Node node : nodes()) {
                    cluster.wipe(node);
                }
                startToReady = cluster.start(nodes(), START_PATIENCE);
            }
            setup.complete(nodes().get(0));
            awaitRing();
        } catch (IOException | InterruptedException | CommandFailure e) {
            remove();
            throw e;
        }
    }

    /** The level and the loops are those that the nodes report. */
    ClusterShape shape() {
        int loops = (int) metrics().sum("loops") / nodes().size();
        return new ClusterShape(ring().getLevel(), Files.exists(folder.token()), loops);
    }

    private GetClusterResponse ring() {
        return ringOf(nodes().get(0));
    }

    private GetClusterResponse ringOf(ClusterFile.Node node) {
        return ClusterConnection.readOnce(asAdmin(node.adminAddress()), ANSWER_PATIENCE, Stubs::getCluster);
    }

    /** Until all nodes have the users and buckets of the first. kvctl does not wait for a node that has just answered its peers too late. */
    private void awaitRing() throws InterruptedException {
        long version = ring().getRingVersion();
        long giveUpAtNanos = System.nanoTime() + START_PATIENCE.toNanos();
        for (ClusterFile.Node node : nodes().subList(1, nodes().size())) {
            while (node.alive() && ringOf(node).getRingVersion() < version) {
                if (System.nanoTime() > giveUpAtNanos) {
                    throw new CommandFailure(
                            ExitCode.DEADLINE,
                            node.id() + " lacks the users or buckets of the other nodes after "
                                    + START_PATIENCE.toMinutes() + " minutes; nothing was measured",
                            "try again when the machine is less busy");
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    /** Runs a command of kvctl that must succeed, and returns its output. After a change of buckets or users, all running nodes have that change. */
    public String administer(String... arguments) throws InterruptedException {
        String output = setup.kvctl(nodes().get(0), arguments);
        if (arguments[0].equals("bucket") || arguments[0].equals("user")) {
            awaitRing();
        }
        return output;
    }

    /** Runs a command of {@code kvctl dev} on this cluster, such as one that causes a fault. */
    public void dev(Terminal terminal, List<String> words) {
        List<String> arguments = new ArrayList<>(List.of("dev"));
        arguments.addAll(words);
        arguments.addAll(List.of("--dir", folder.root().toString()));
        KvctlRun run =
                KvctlRun.of(terminal.environment(), terminal.workingDirectory(), arguments.toArray(String[]::new));
        if (run.exitCode() != 0) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "'kvctl dev " + String.join(" ", words) + "' failed: " + run.err(),
                    "see 'kvctl dev " + words.get(0) + " --help'");
        }
    }

    /** Creates a bucket of the type latest for the keys of {@link KeyGroups}. Without a separator, it is an ordinary bucket with the same keys. */
    public void createLatest(String bucket, boolean withSeparator) throws InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("bucket", "create", bucket, "--type", "latest"));
        if (withSeparator) {
            arguments.addAll(List.of("--separator", KeyGroups.SEPARATOR));
        }
        administer(arguments.toArray(String[]::new));
    }

    /** The JSON of {@code kvctl cluster status}, which waits a second for each node. Empty if the first node does not answer. */
    public String status() {
        return setup.once(nodes().get(0), Duration.ofSeconds(1), "cluster", "status", "-o", "json")
                .out();
    }

    public Endpoint asAdmin(String address) {
        return Endpoint.parse(address).with(Credentials.of(folder));
    }

    public ClientAccess access() {
        return ClientAccess.of(addresses(), folder);
    }

    public ClusterFolder folder() {
        return folder;
    }

    public LocalCluster cluster() {
        return cluster;
    }

    public List<ClusterFile.Node> nodes() {
        return cluster.file().nodes();
    }

    public NodeMetrics metrics() {
        return NodeMetrics.of(nodes().stream()
                .filter(ClusterFile.Node::alive)
                .map(node -> asAdmin(node.adminAddress()))
                .toList());
    }

    /** Runs the load, with the processor time of these nodes. */
    public Measurement measure(Load load, Duration duration) throws InterruptedException {
        return Loads.measured(load, processes(), duration);
    }

    /**
     * Adds buckets to the files of all nodes, once and before they start.
     *
     * @param buckets the settings of each without its id, such as {@code name: carts}
     */
    public void addBuckets(List<String> buckets) throws IOException {
        StringBuilder yaml = new StringBuilder("buckets:\n");
        for (int i = 0; i < buckets.size(); i++) {
            yaml.append(format("  - {%s, id: %d}\n", buckets.get(i), FIRST_BUCKET_ID + i));
        }
        for (ClusterFile.Node node : nodes()) {
            Files.writeString(folder.configuration(node), yaml, StandardOpenOption.APPEND);
        }
    }

    public Duration startToReady() {
        return startToReady;
    }

    public List<String> addresses() {
        return nodes().stream().map(ClusterFile.Node::clientAddress).toList();
    }

    public ServerProcesses processes() {
        return new ServerProcesses(nodes().stream()
                .map(ClusterFile.Node::process)
                .filter(Objects::nonNull)
                .map(ProcessIdentity::pid)
                .toList());
    }

    /** Where a node keeps its log and LMDB. */
    public Path data(ClusterFile.Node node) {
        return folder.data(node);
    }

    /** Waits until all full memory tables are in LMDB, so that earlier writes do not affect a measurement. */
    public void awaitFlush() throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + FLUSH_PATIENCE.toNanos();
        while (metrics().sum("storage_frozen_tables") > 0) {
            if (System.nanoTime() > giveUpAtNanos) {
                throw new CommandFailure(
                        ExitCode.DEADLINE,
                        "memory tables are not in LMDB after " + FLUSH_PATIENCE.toSeconds() + " s",
                        "check the speed of the disk");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Stops the nodes cleanly, so that LMDB holds all data. The data stays until this is closed. */
    public void stop() throws IOException, InterruptedException {
        awaitFlush();
        synchronized (this) {
            if (!removed) {
                cluster.stopAll();
            }
        }
    }

    /** Starts the nodes that do not run, unless an interrupt has removed the cluster. */
    public synchronized void startAgain() throws IOException, InterruptedException {
        if (!removed) {
            cluster.startAll(START_PATIENCE);
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        remove();
    }

    private void closeAtExit() {
        try {
            remove();
        } catch (IOException | InterruptedException | CommandFailure e) {
            throw new IllegalStateException("cannot stop the cluster in " + folder.root(), e);
        }
    }

    /** Once: at an interrupt, the measurement and the end of the process both come here. */
    private synchronized void remove() throws IOException, InterruptedException {
        if (removed) {
            return;
        }
        cluster.stopAll();

        folder.wipe(cluster.file());
        removed = true;
    }
}
