package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quorate.certificates.Authority;
import dev.quorate.cli.FakeServers;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.proto.admin.v1.GetConfigRequest;
import dev.quorate.proto.admin.v1.GetConfigResponse;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.testing.Patience;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Which nodes get a call, and how long it may take. */
class ClusterConnectionTest {
    /** Far longer than a test may run, so any answer proves that a call did not wait for its time limit. */
    private static final Duration AN_HOUR = Duration.ofHours(1);

    private static void put(List<Endpoint> endpoints, Duration patience) {
        try (ClusterConnection cluster = new ClusterConnection(endpoints, patience)) {
            put(cluster);
        }
    }

    private static void put(ClusterConnection cluster) {
        cluster.call(Effect.WRITES, stubs -> stubs.kv().put(PutRequest.getDefaultInstance()));
    }

    private static Endpoint expecting(NamedNode node, String clusterId, boolean known) {
        return node.endpoint().expecting(new ExpectedNode(clusterId, Path.of("/data"), known));
    }

    /** The authority of the machine says nothing about a cluster that the user names. */
    @Test
    void defaultAuthorityLeavesAPlaintextClusterInReach(@TempDir Path folder) throws IOException {
        Path ca = Files.writeString(
                folder.resolve("ca.pem"), Authority.create(Instant.now()).pem());

        try (NamedNode plain = new NamedNode("shop")) {
            put(List.of(plain.endpoint().with(Credentials.of(options(folder, Map.of()), ca))), Patience.LIMIT);
            assertThat(plain.puts).hasValue(1);
        }
    }

    @Test
    void defaultAuthorityGivesWayToPlaintextOnAnotherMachineOnlyWithCaNone(@TempDir Path folder) throws IOException {
        Path ca = Files.writeString(
                folder.resolve("ca.pem"), Authority.create(Instant.now()).pem());
        Endpoint elsewhere = new Endpoint("db.invalid", 1);

        Credentials guessed = Credentials.of(options(folder, Map.of()), ca);
        assertThat(guessed.fallBackToPlaintext(elsewhere)).isFalse();
        assertThat(guessed.tls(elsewhere)).isNotNull();

        assertThat(Credentials.of(options(folder, Map.of("KVCTL_CA", "none")), ca)
                        .tls(elsewhere))
                .isNull();
        assertThat(Credentials.of(options(folder, Map.of("KVCTL_CA", "ca.pem"), "--ca", "none"), ca)
                        .tls(elsewhere))
                .isNull();
    }

    private static GlobalOptions options(Path folder, Map<String, String> environment, String... arguments) {
        Terminal terminal =
                new Terminal(InputStream.nullInputStream(), System.out, System.err, environment, folder, false);
        GlobalOptions options = new GlobalOptions(terminal);
        new CommandLine(options).parseArgs(arguments);
        return options;
    }

    @Test
    void tokenDoesNotLeaveTheMachineInPlaintext() {
        Credentials token = Credentials.NONE.changed(null, new Credentials.User("qt_secret", null, null));
        List<Endpoint> elsewhere = List.of(new Endpoint("db.invalid", 1).with(token));
        try (ClusterConnection cluster = new ClusterConnection(
                elsewhere, Patience.LIMIT, host -> new InetAddress[] {InetAddress.getLoopbackAddress()})) {
            assertThat(catchThrowableOfType(CommandFailure.class, () -> put(cluster))
                            .text())
                    .contains("without encryption");
        }
    }

    @Test
    void aWriteGetsANewConnectionAfterASecondOfSilenceOnEitherClock() {
        AtomicLong nanos = new AtomicLong();
        AtomicLong wallMillis = new AtomicLong();
        try (NamedNode node = new NamedNode("shop");
                ClusterConnection cluster = new ClusterConnection(
                        List.of(node.endpoint()),
                        Patience.LIMIT,
                        InetAddress::getAllByName,
                        "",
                        new LastAnswers(nanos::get, wallMillis::get))) {
            put(cluster);
            wallMillis.addAndGet(1_000);
            put(cluster);
            assertThat(node.connections).hasValue(1);

            wallMillis.addAndGet(1_001);
            put(cluster);
            nanos.addAndGet(1_000_000_001);
            put(cluster);
            assertThat(node.connections).hasValue(3);
            assertThat(node.puts).hasValue(4);
        }
    }

    @Test
    void nodeOfAnotherClusterGetsNoRequest() {
        try (NamedNode stranger = new NamedNode("blog");
                NamedNode own = new NamedNode("shop")) {
            Endpoint there = expecting(stranger, "shop", true);
            CommandFailure failure =
                    catchThrowableOfType(CommandFailure.class, () -> put(List.of(there), Patience.LIMIT));
            assertThat(failure.exitCode()).isEqualTo(ExitCode.PRECONDITION);
            assertThat(failure.text())
                    .contains(there.toString(), "cluster blog answers there", "The request was not sent");
            assertThat(failure.nextStep()).contains("kvctl dev up");

            put(List.of(there, expecting(own, "shop", true)), Patience.LIMIT);
            assertThat(stranger.puts).hasValue(0);
            assertThat(own.puts).hasValue(1);
        }
    }

    /** kvctl asks for the id before the first request, and does not rely on the node to check it. */
    @Test
    void nodeThatDoesNotCheckMustIdentifyItselfIfItsProcessIsUnknown() {
        try (NamedNode earlier = new NamedNode("blog").withoutCheck()) {
            CommandFailure failure = catchThrowableOfType(
                    CommandFailure.class, () -> put(List.of(expecting(earlier, "shop", false)), Patience.LIMIT));
            assertThat(failure.text()).contains("cluster blog answers there");
            assertThat(earlier.puts).hasValue(0);

            try (ClusterConnection cluster =
                    new ClusterConnection(List.of(expecting(earlier, "blog", false)), Patience.LIMIT)) {
                earlier.questions.set(0);
                put(cluster);
                put(cluster);
            }
            assertThat(earlier.puts).hasValue(2);
            assertThat(earlier.questions).hasValue(1);
        }
    }

    @Test
    void addressFromTheUserMayBelongToAnyNode() {
        try (NamedNode node = new NamedNode("blog")) {
            put(List.of(node.endpoint()), Patience.LIMIT);
            assertThat(node.puts).hasValue(1);
            assertThat(node.questions).hasValue(0);
        }
    }

    @Test
    void nodeOfAnotherFolderIsNotTheNodeOfACopy(@TempDir Path folder) {
        ExpectedNode copy = new ExpectedNode("shop", folder.resolve("copy"), false);
        assertThat(new AnsweringNode("shop", "n1", folder).is(copy)).isFalse();
        assertThat(new AnsweringNode("shop", "n1", null).is(copy)).isTrue();
        assertThat(new AnsweringNode("shop", "n1", folder).is(new ExpectedNode("shop", folder, false)))
                .isTrue();
    }

    /** The kernel accepts connections for a stopped process, which serves them when it continues. */
    @Tag("full")
    @Test
    void connectingMayTakeAsLongAsTheCall() throws Exception {
        ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor();
        try (NamedNode node = new NamedNode("shop");
                PortForwarder paused = new PortForwarder(node.endpoint().port())) {
            var unused = later.schedule(paused::resume, 2500, TimeUnit.MILLISECONDS);
            put(List.of(new Endpoint("127.0.0.1", paused.port())), Patience.LIMIT);
            assertThat(node.puts).hasValue(1);
        } finally {
            later.shutdownNow();
        }
    }

    @Test
    void connectionThatOpensAfterTheNextNodeWasTriedIsUsed() throws Exception {
        try (NamedNode node = new NamedNode("shop");
                PortForwarder paused = new PortForwarder(node.endpoint().port())) {
            Channels.Names names = host -> {
                if (host.equals("unknown")) {
                    paused.resume();
                    throw new UnknownHostException(host);
                }
                return InetAddress.getAllByName(host);
            };
            try (ClusterConnection cluster = new ClusterConnection(
                    List.of(new Endpoint("127.0.0.1", paused.port()), new Endpoint("unknown", 7400)),
                    Patience.LIMIT,
                    names)) {
                put(cluster);
            }
            assertThat(node.puts).hasValue(1);
        }
    }

    @Test
    void nodeThatHangsDoesNotDelayTheNextOne() throws Exception {
        try (NamedNode node = new NamedNode("shop");
                PortForwarder paused = new PortForwarder(node.endpoint().port());
                ClusterConnection cluster = new ClusterConnection(
                        List.of(new Endpoint("127.0.0.1", paused.port()), node.endpoint()), AN_HOUR)) {
            put(cluster);
            assertThat(node.puts).hasValue(1);
        }
    }

    @Test
    void silentNameServerDoesNotDelayTheNextNode() {
        CountDownLatch never = new CountDownLatch(1);
        try (NamedNode node = new NamedNode("shop");
                ClusterConnection cluster = new ClusterConnection(
                        List.of(new Endpoint("slow", 7400), node.endpoint()), AN_HOUR, afterwards(never))) {
            put(cluster);
            put(cluster);
            assertThat(node.puts).hasValue(2);
        } finally {
            never.countDown();
        }
    }

    @Test
    void nameThatIsResolvedLateIsStillTried() {
        CountDownLatch nextWasTried = new CountDownLatch(1);
        Channels.Names names = host -> {
            if (host.equals("unknown")) {
                nextWasTried.countDown();
                throw new UnknownHostException(host);
            }
            return afterwards(nextWasTried).addresses(host);
        };
        try (NamedNode node = new NamedNode("shop");
                ClusterConnection cluster = new ClusterConnection(
                        List.of(new Endpoint("slow", node.endpoint().port()), new Endpoint("unknown", 7400)),
                        Patience.LIMIT,
                        names)) {
            put(cluster);
            assertThat(node.puts).hasValue(1);
        }
    }

    @Test
    void nameThatIsNotResolvedInTimeIsNamed() {
        CountDownLatch never = new CountDownLatch(1);
        try (ClusterConnection cluster =
                new ClusterConnection(List.of(new Endpoint("slow", 7400)), Duration.ofMillis(50), afterwards(never))) {
            CommandFailure failure = catchThrowableOfType(CommandFailure.class, () -> put(cluster));
            assertThat(failure.exitCode()).isEqualTo(ExitCode.CANNOT_CONNECT);
            assertThat(failure.text()).contains("the name slow was not resolved within 50ms");
        } finally {
            never.countDown();
        }
    }

    /** The name slow is this machine, and is resolved once the latch is open. */
    private static Channels.Names afterwards(CountDownLatch latch) {
        return host -> {
            if (!host.equals("slow")) {
                return InetAddress.getAllByName(host);
            }
            try {
                latch.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return new InetAddress[] {InetAddress.getLoopbackAddress()};
        };
    }

    /** The administration port ends its call as gRPC does with one that gets no answer. */
    @Test
    void identifyingTheNodeCountsAsTimeOfTheCall() throws Exception {
        AtomicReference<Deadline> ofAdmin = new AtomicReference<>();
        AtomicReference<Deadline> anHourAfterTheQuestion = new AtomicReference<>();
        Server admin = FakeServers.onAnyPort()
                .addService(new NodeServiceGrpc.NodeServiceImplBase() {
                    @Override
                    public void getConfig(GetConfigRequest request, StreamObserver<GetConfigResponse> answer) {
                        ofAdmin.set(Context.current().getDeadline());
                        anHourAfterTheQuestion.set(Deadline.after(1, TimeUnit.HOURS));
                        answer.onError(Status.DEADLINE_EXCEEDED.asRuntimeException());
                    }
                })
                .build()
                .start();
        try (NamedNode node = new NamedNode("shop").withAdmin("127.0.0.1:" + admin.getPort());
                ClusterConnection cluster = new ClusterConnection(List.of(expecting(node, "shop", false)), AN_HOUR)) {
            Deadline ofCall = cluster.call(Effect.READS, Stubs::deadline);

            assertThat(ofAdmin.get().timeRemaining(TimeUnit.SECONDS)).isLessThanOrEqualTo(AN_HOUR.toSeconds() / 2);
            assertThat(ofCall).isGreaterThan(ofAdmin.get()).isLessThan(anHourAfterTheQuestion.get());
        } finally {
            admin.shutdownNow();
        }
    }

    /** In front of a node: accepts connections, and forwards nothing before {@link #resume}. */
    private static final class PortForwarder implements AutoCloseable {
        private final ServerSocket listening = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
        private final int target;

        PortForwarder(int target) throws IOException {
            this.target = target;
        }

        int port() {
            return listening.getLocalPort();
        }

        void resume() {
            Thread relaying = new Thread(() -> {
                try (Socket client = listening.accept();
                        Socket node = new Socket(InetAddress.getLoopbackAddress(), target)) {
                    Thread back = new Thread(() -> copy(node, client));
                    back.setDaemon(true);
                    back.start();
                    copy(client, node);
                } catch (IOException closed) {
                    // The test is over.
                    return;
                }
            });
            relaying.setDaemon(true);
            relaying.start();
        }

        private static void copy(Socket from, Socket to) {
            try {
                from.getInputStream().transferTo(to.getOutputStream());
            } catch (IOException closed) {
                // One of the two is closed; the other follows.
                return;
            }
        }

        @Override
        public void close() throws IOException {
            listening.close();
        }
    }
}
