package dev.quorate.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.PemException;
import dev.quorate.cli.faults.DiskFault;
import dev.quorate.cli.faults.Pauser;
import dev.quorate.cli.faults.Pauses;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetNodeMetricsRequest;
import dev.quorate.proto.admin.v1.GetNodeStatusRequest;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import dev.quorate.proto.admin.v1.ListUsersRequest;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.admin.v1.UserServiceGrpc;
import dev.quorate.testing.FreePorts;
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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node as a process of its own, with a folder, three ports and a log file that stay the same over its restarts. */
public final class ClusterNode {
    private static final Duration STOP_PATIENCE = Duration.ofSeconds(30);
    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(30);
    private static final int LOG_TAIL_CHARS = 6_000;

    private final int number;
    private final Path folder;
    private final int clientPort = FreePorts.next();
    private final int peerPort;
    private final int adminPort = FreePorts.next();
    private List<String> launcher = List.of();
    private String release = Programs.THIS_RELEASE;
    private @Nullable Process process;
    private @Nullable Pauser pauser;
    private @Nullable Path authority;
    private @Nullable ManagedChannel adminChannel;

    ClusterNode(int number, Path folder, int peerPort) {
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
        return process != null && process.isAlive();
    }

    /** Later starts use this command, which must end with an exec of the node. */
    public void launchedBy(String... command) {
        launcher = List.of(command);
    }

    /** Later starts run that release: {@link FormerRelease#classPath} or {@link Programs#THIS_RELEASE}. */
    public void install(String classPath) {
        release = classPath;
    }

    /** Later calls of the test use TLS, as an admin of the authority in this file. */
    public void askedWith(Path ca) {
        authority = ca;
    }

    /** Starts it and does not wait. */
    public void start() throws IOException {
        assertThat(alive()).as("%s runs already", id()).isFalse();
        disconnect();
        List<String> command = new ArrayList<>(launcher);
        command.addAll(
                Programs.kvnodeOf(release, "run", "--config", configuration().toString()));
        heal();
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put(DiskFault.VARIABLE, diskFault().toString());
        Process started = builder.directory(folder.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
        Orphans.started(started);
        process = started;
    }

    /** A crash, without a flush. */
    public void kill() throws InterruptedException {
        assertThat(process().destroyForcibly().waitFor(STOP_PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .as("%s ends when killed", id())
                .isTrue();
        endPauses();
    }

    /** Deletes its data while it is down. */
    public void wipe() throws IOException {
        assertThat(alive()).as("%s runs", id()).isFalse();
        List<Path> deepestFirst;
        try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
            deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path file : deepestFirst) {
            Files.delete(file);
        }
    }

    /** Stops it with SIGTERM, as a service manager does; returns the exit code. */
    public int stop() throws InterruptedException {
        disconnect();
        heal();
        process().destroy();
        return awaitEnd();
    }

    public int awaitEnd() throws InterruptedException {
        assertThat(process().waitFor(STOP_PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .as("%s ends within %s; its log ends with\n%s", id(), STOP_PATIENCE, logTail())
                .isTrue();
        return process().exitValue();
    }

    /** It keeps its connections, but does not answer. */
    public void pause() throws IOException, InterruptedException {
        endPauses();
        signal("STOP");
    }

    /** It pauses again and again, until it is healed or ends. */
    public void pause(Pauses pauses) throws IOException {
        endPauses();
        pauser = Pauser.start(process().pid(), process()::isAlive, pauses);
    }

    /** The syncs of its commit log wait, until it is healed or ends. Nodes of earlier releases ignore this. */
    public void disturb(DiskFault fault) throws IOException {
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
        Process kill =
                new ProcessBuilder("kill", "-" + name, Long.toString(process().pid())).start();
        assertThat(kill.waitFor()).as("kill -%s %s", name, id()).isZero();
    }

    private Process process() {
        assertThat(process).as("%s was started", id()).isNotNull();
        return process;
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
                .withDeadlineAfter(ANSWER_PATIENCE)
                .getNodeStatus(GetNodeStatusRequest.getDefaultInstance()));
    }

    public GetClusterResponse cluster() {
        return askAdmin(channel -> ClusterServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(ANSWER_PATIENCE)
                .getCluster(GetClusterRequest.getDefaultInstance()));
    }

    public List<String> users() {
        return askAdmin(channel -> UserServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(ANSWER_PATIENCE)
                        .listUsers(ListUsersRequest.getDefaultInstance()))
                .getUsersList()
                .stream()
                .map(User::getName)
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
                .withDeadlineAfter(ANSWER_PATIENCE)
                .getNodeMetrics(GetNodeMetricsRequest.getDefaultInstance())
                .getText());
        String begin = "quorate_" + name + " ";
        return text.lines()
                .filter(line -> line.startsWith(begin))
                .mapToDouble(line -> Double.parseDouble(line.substring(begin.length())))
                .findFirst()
                .orElseThrow(() -> new AssertionError(id() + " has no metric " + name));
    }

    public <A> A askClientPort(Function<ManagedChannel, A> call) {
        return ask(clientPort, credentials(), call);
    }

    /** With TLS, calls share a connection until one fails: tests poll often, and the handshakes would take the time of the node's event loops. */
    public <A> A askAdmin(Function<ManagedChannel, A> call) {
        if (authority == null) {
            return ask(adminPort, credentials(), call);
        }
        try {
            return call.apply(adminChannel());
        } catch (StatusRuntimeException failed) {
            disconnect();
            throw failed;
        }
    }

    private synchronized ManagedChannel adminChannel() {
        if (adminChannel == null) {
            requireListening();
            adminChannel = channel(adminPort, credentials());
        }
        return adminChannel;
    }

    /** Saves the issuing of a certificate at each poll of a node that is still starting. */
    private void requireListening() {
        try {
            new Socket("127.0.0.1", adminPort).close();
        } catch (IOException refused) {
            throw Status.UNAVAILABLE.withCause(refused).asRuntimeException();
        }
    }

    /** Closes the test's connection to the node. */
    synchronized void disconnect() {
        if (adminChannel != null) {
            adminChannel.shutdown();
            adminChannel = null;
        }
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
