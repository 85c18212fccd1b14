package dev.quorate.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.PemException;
import dev.quorate.cli.faults.DiskFault;
import dev.quorate.cli.faults.Pauser;
import dev.quorate.cli.faults.Pauses;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Signals;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetNodeMetricsRequest;
import dev.quorate.proto.admin.v1.GetNodeStatusRequest;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import dev.quorate.proto.admin.v1.ListBucketsRequest;
import dev.quorate.proto.admin.v1.ListUsersRequest;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.admin.v1.UserServiceGrpc;
import dev.quorate.testing.FreePorts;
import dev.quorate.testing.Patience;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node, in a process or in this JVM, with a folder, three ports and a log file that stay the same over its restarts. */
public final class ClusterNode {
    private static final int LOG_TAIL_CHARS = 6_000;

    private final int number;
    private final Path folder;
    private volatile boolean isProcess;
    private final int clientPort = FreePorts.next();
    private final int peerPort;
    private final int adminPort = FreePorts.next();
    private List<String> launcher = List.of();
    private String release = Programs.THIS_RELEASE;
    private boolean collectsQuickly;
    private volatile @Nullable NodeRun run;
    private @Nullable Pauser pauser;
    private @Nullable Path authority;
    private final Map<Integer, ManagedChannel> channelsByPort = new TreeMap<>();

    ClusterNode(int number, Path folder, int peerPort, boolean isProcess) {
        this.isProcess = isProcess;
        this.number = number;
        this.peerPort = peerPort;
        this.folder = folder;
    }

    public int number() {
        return number;
    }

    public String id() {
        return "n" + number;
    }

    public Path folder() {
        return folder;
    }

    public Path configuration() {
        return folder.resolve("kvnode.yaml");
    }

    private Path log() {
        return folder.resolve("log");
    }

    private Path diskFault() {
        return folder.resolve("disk-fault");
    }

    public String clientAddress() {
        return "127.0.0.1:" + clientPort;
    }

    public int clientPort() {
        return clientPort;
    }

    public int peerPort() {
        return peerPort;
    }

    public int adminPort() {
        return adminPort;
    }

    public String adminAddress() {
        return "127.0.0.1:" + adminPort;
    }

    public boolean alive() {
        NodeRun last = run;
        return last != null && last.alive();
    }

    /** Later starts use this command, which must end with an exec of the node. */
    public void launchedBy(String... command) {
        requireProcess("a launcher");
        launcher = List.of(command);
    }

    public boolean hasLauncher() {
        return !launcher.isEmpty();
    }

    /** Later starts run that release: {@link FormerRelease#classPath} or {@link Programs#THIS_RELEASE}. */
    public void install(String classPath) {
        if (!classPath.equals(Programs.THIS_RELEASE)) {
            requireProcess("another release");
        }
        release = classPath;
    }

    /** Later starts run this release, and collect deleted keys within seconds. A stop is then a crash. */
    public void collectQuickly() {
        requireProcess("a quick collection");
        collectsQuickly = true;
    }

    /** Later starts are in this JVM. After its kill, a node needs no process any more. */
    public void moveIntoThisJvm() {
        isProcess = false;
    }

    /** Later starts are in a process. */
    public void moveIntoAProcess() {
        isProcess = true;
    }

    /** Later calls of the test use TLS, as an admin of the authority in this file. */
    public void askedWith(Path ca) {
        authority = ca;
    }

    /** Starts it and does not wait. */
    public void start() throws IOException {
        assertThat(alive()).as("%s runs already", id()).isFalse();
        disconnect();
        heal();
        run = isProcess
                ? ProcessRun.start(command(), folder, log(), diskFault())
                : InJvmRun.start(configuration(), log());
    }

    private List<String> command() {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(
                collectsQuickly
                        ? Programs.quicklyCollectingKvnode(configuration())
                        : Programs.kvnodeOf(
                                release, "run", "--config", configuration().toString()));
        return command;
    }

    public long pid() {
        return process("a process id").pid();
    }

    /** A crash, without a flush. */
    public void kill() throws InterruptedException {
        process("a kill").destroyForcibly();
        awaitEnd();
        endPauses();
    }

    /** Ends it in the quickest way, and does not wait. */
    public void abandon() {
        disconnect();
        endPauses();
        if (alive()) {
            run().abandon();
        }
    }

    /** Deletes its data while it is down. */
    public void wipe() throws IOException {
        assertThat(alive()).as("%s runs", id()).isFalse();
        deleteTree(folder.resolve("data"));
    }

    static void deleteTree(Path root) throws IOException {
        List<Path> deepestFirst;
        try (Stream<Path> files = Files.walk(root)) {
            deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path file : deepestFirst) {
            Files.delete(file);
        }
    }

    /** Stops it in good order, as a service manager does with SIGTERM; returns the exit code. */
    public int stop() throws InterruptedException {
        disconnect();
        heal();
        run().stop();
        return awaitEnd();
    }

    public int awaitEnd() throws InterruptedException {
        try {
            return run().exitCode().get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException hangs) {
            throw new AssertionError(id() + " does not end; its log ends with\n" + logTail(), hangs);
        }
    }

    /** It keeps its connections, but does not answer. */
    public void pause() throws IOException, InterruptedException {
        endPauses();
        signal("STOP");
    }

    /** It pauses again and again, until it is healed or ends. */
    public void pause(Pauses pauses) throws IOException {
        endPauses();
        Process paused = process("a pause");
        pauser = Pauser.start(paused.pid(), paused::isAlive, pauses);
    }

    /** The syncs of its commit log wait, until it is healed or ends. Nodes of earlier releases ignore this. */
    public void disturb(DiskFault fault) throws IOException {
        requireProcess("a disk fault");
        fault.write(diskFault());
    }

    /** Ends the fault of its disk and its repeated pauses. */
    public void heal() {
        endPauses();
        try {
            Files.deleteIfExists(diskFault());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void endPauses() {
        if (pauser != null) {
            pauser.close();
            pauser = null;
        }
    }

    public void resume() throws IOException, InterruptedException {
        endPauses();
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        Signals.send(name, process("a signal").toHandle());
    }

    private Process process(String need) {
        if (run() instanceof ProcessRun running) {
            return running.process();
        }
        throw needsAProcess(need);
    }

    private void requireProcess(String need) {
        if (!isProcess) {
            throw needsAProcess(need);
        }
    }

    private IllegalStateException needsAProcess(String need) {
        return new IllegalStateException(
                "%s needs a process, but %s runs in this JVM: plan the cluster with inThisJvmExcept(%d)"
                        .formatted(need, id(), number));
    }

    private NodeRun run() {
        assertThat(run).as("%s was started", id()).isNotNull();
        return run;
    }

    /** Its whole log, over all restarts. */
    public String logText() {
        try {
            return Files.exists(log()) ? Files.readString(log(), StandardCharsets.UTF_8) : "";
        } catch (IOException unreadable) {
            return unreadable.toString();
        }
    }

    public String logTail() {
        String text = logText();
        return text.substring(Math.max(0, text.length() - LOG_TAIL_CHARS));
    }

    public GetNodeStatusResponse status() {
        return askAdmin(channel -> NodeServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LIMIT)
                .getNodeStatus(GetNodeStatusRequest.getDefaultInstance()));
    }

    public GetClusterResponse cluster() {
        return askAdmin(channel -> ClusterServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LIMIT)
                .getCluster(GetClusterRequest.getDefaultInstance()));
    }

    public List<String> users() {
        return askAdmin(channel -> UserServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(Patience.LIMIT)
                        .listUsers(ListUsersRequest.getDefaultInstance()))
                .getUsersList()
                .stream()
                .map(User::getName)
                .toList();
    }

    List<String> buckets() {
        return askAdmin(channel -> BucketServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(Patience.LIMIT)
                        .listBuckets(ListBucketsRequest.getDefaultInstance()))
                .getBucketsList()
                .stream()
                .map(bucket -> bucket.getName())
                .toList();
    }

    /** Whether it serves clients and reaches all of these. */
    boolean reaches(List<String> peers) {
        try {
            return cluster().getMembersList().stream()
                    .filter(member -> peers.contains(member.getId()))
                    .allMatch(member -> member.getReachable());
        } catch (StatusRuntimeException notYet) {
            return false;
        }
    }

    /** The reason why it cannot use a peer; empty if it can. */
    public Optional<String> unreachableBecause(String peer) {
        return cluster().getMembersList().stream()
                .filter(member -> member.getId().equals(peer) && !member.getReachable())
                .map(member -> member.getUnreachableBecause())
                .findFirst();
    }

    /** The value of a metric without labels. */
    public double metric(String name) {
        String text = askAdmin(channel -> NodeServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LIMIT)
                .getNodeMetrics(GetNodeMetricsRequest.getDefaultInstance())
                .getText());
        return metricIn(text, name);
    }

    /** The same from a page of this node's metrics. */
    public double metricIn(String text, String name) {
        String begin = "quorate_" + name + " ";
        return text.lines()
                .filter(line -> line.startsWith(begin))
                .mapToDouble(line -> Double.parseDouble(line.substring(begin.length())))
                .findFirst()
                .orElseThrow(() -> new AssertionError(id() + " has no metric " + name));
    }

    public <A> A askClientPort(Function<ManagedChannel, A> call) {
        return ask(clientPort, call);
    }

    public <A> A askAdmin(Function<ManagedChannel, A> call) {
        return ask(adminPort, call);
    }

    /** With TLS, calls share a connection until one fails: tests poll often, and the handshakes would take the time of the node's event loops. */
    private <A> A ask(int port, Function<ManagedChannel, A> call) {
        if (authority == null) {
            return ask(port, credentials(), call);
        }
        try {
            return call.apply(sharedChannel(port));
        } catch (StatusRuntimeException failed) {
            disconnect();
            throw failed;
        }
    }

    private synchronized ManagedChannel sharedChannel(int port) {
        if (!channelsByPort.containsKey(port)) {
            requireListening(port);
            channelsByPort.put(port, channel(port, credentials()));
        }
        return channelsByPort.get(port);
    }

    /** Saves the issuing of a certificate at each poll of a node that is still starting. */
    private void requireListening(int port) {
        try {
            new Socket("127.0.0.1", port).close();
        } catch (IOException refused) {
            throw Status.UNAVAILABLE.withCause(refused).asRuntimeException();
        }
    }

    /** Closes the test's connections to the node. */
    synchronized void disconnect() {
        channelsByPort.values().forEach(ManagedChannel::shutdown);
        channelsByPort.clear();
    }

    private ChannelCredentials credentials() {
        if (authority == null) {
            return InsecureChannelCredentials.create();
        }
        try {
            Authority ca = Authority.read(authority);
            return TlsChannelCredentials.newBuilder()
                    .trustManager(ca.trustManager())
                    .keyManager(
                            ca.issueAdmin("test", Instant.now()).keyManagers().getKeyManagers())
                    .build();
        } catch (PemException unusable) {
            throw new UncheckedIOException(unusable);
        }
    }

    /** Uses a new channel for each call, since a channel waits before it connects again after a failure. */
    static <A> A ask(int port, ChannelCredentials credentials, Function<ManagedChannel, A> call) {
        ManagedChannel channel = channel(port, credentials);
        try {
            return call.apply(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    private static ManagedChannel channel(int port, ChannelCredentials credentials) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port, credentials)
                .disableRetry()
                .build();
    }
}
