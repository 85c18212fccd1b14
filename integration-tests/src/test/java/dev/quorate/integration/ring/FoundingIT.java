package dev.quorate.integration.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.certificates.Authority;
import dev.quorate.integration.cluster.SeededNode;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.security.Stranger;
import dev.quorate.proto.peer.v1.FoundRequest;
import dev.quorate.proto.peer.v1.FoundResponse;
import dev.quorate.proto.peer.v1.JoinRequest;
import dev.quorate.proto.peer.v1.JoinResponse;
import dev.quorate.proto.peer.v1.MembershipServiceGrpc;
import dev.quorate.proto.peer.v1.MembershipServiceGrpc.MembershipServiceBlockingStub;
import dev.quorate.testing.Patience;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The one way into a cluster: the same words on every machine, and {@code cluster init} once. Only Linux has all of 127.0.0.0/8 on loopback. */
@EnabledOnOs(OS.LINUX)
class FoundingIT {
    private static final Duration POLL = Duration.ofMillis(250);
    private static final String PATIENT = Patience.LIMIT.toSeconds() + "s";

    private static final HttpClient HTTP =
            HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();

    @TempDir
    Path folder;

    private final List<SeededNode> all = new ArrayList<>();

    @AfterEach
    void killAll() {
        all.forEach(SeededNode::kill);
    }

    /** In the order in which they get their numbers. */
    private List<SeededNode> machines(int count) throws IOException {
        List<SeededNode> nodes = new ArrayList<>();
        while (nodes.size() < count) {
            nodes.add(new SeededNode(folder));
        }
        nodes.sort(Comparator.comparing(node -> node.host));
        all.addAll(nodes);
        return nodes;
    }

    private Ended kvctl(SeededNode node, String words) {
        return InProcessKvctl.run(
                folder,
                Map.of("XDG_CACHE_HOME", folder.toString(), "KVCTL_TIMEOUT", PATIENT),
                ("-e " + node.host + " " + words).split(" "));
    }

    private String succeeds(SeededNode node, String words) {
        Ended ended = kvctl(node, words);
        assertThat(ended.exitCode()).as("%s\n%s", ended, node.log()).isZero();
        return ended.out();
    }

    private String secretFile(String name, String text) throws IOException {
        Path file = Files.createFile(
                folder.resolve(name),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return Files.writeString(file, text).toString();
    }

    @Test
    void threeLinesMakeAClosedClusterThatReplacesLostDisksByItself() throws Exception {
        List<SeededNode> nodes = machines(3);
        SeededNode first = nodes.get(0);
        SeededNode second = nodes.get(1);
        SeededNode third = nodes.get(2);
        String ca = secretFile("ca.pem", Authority.create(Instant.now()).pem());
        String[] words = {"--ca", ca, "--seeds", second.host};
        first.start(Map.of("QUORATE_METRICS_LISTEN", first.host + ":7403", "QUORATE_LOGGING_LEVEL", "debug"), words);
        second.start(Map.of(), words);
        third.start(withMonitoring(third), words);
        nodes.forEach(node -> node.awaitLine("JoinClient"));
        assertThat(kvctl(first, "get k").err()).contains("belongs to no cluster yet", "kvctl cluster init");

        Path hidden = Files.move(Path.of(ca), folder.resolve("hidden.pem"));
        assertThat(kvctl(first, "cluster init").err())
                .as("on loopback without the key, as behind a sidecar")
                .contains("Bootstrapping a cluster needs the certificate");
        Files.move(hidden, Path.of(ca));

        FutureTask<Ended> other =
                new FutureTask<>(() -> kvctl(second, "cluster init --slots 16 --nodes 3 --wait " + PATIENT));
        new Thread(other).start();
        List<Ended> both = List.of(kvctl(first, "cluster init --slots 16 --nodes 3 --wait " + PATIENT), other.get());

        assertThat(both)
                .filteredOn(init -> init.exitCode() == 0)
                .singleElement()
                .satisfies(init -> assertThat(init.said())
                        .contains(
                                "n2    " + second.host + ":7401",
                                "3 nodes, 3 replicas, 16 slots",
                                "next: kvctl --ca ca.pem put"));
        assertThat(nodes).extracting(SeededNode::awaitReady).containsExactly("n1", "n2", "n3");
        assertThat(nodes).extracting(SeededNode::clusterId).containsOnly(first.clusterId());
        SeededNode founder = both.get(0).exitCode() == 0 ? first : second;
        assertThat(founder.log()).as("founding raises no alarm").doesNotContain("client port: this node requires TLS");
        assertThat(kvctl(first, "get k").err()).contains("requires TLS");
        assertThat(kvctl(first, "--ca ca.pem cluster init").err()).contains("ALREADY_FOUNDED");
        succeeds(first, "--ca ca.pem put k v --w 3");
        onlyMonitoringAnswersStrangers(first, second);
        noSecretIsShown(first, nodes);

        awaitVoting(first);
        awaitVoting(third);
        // It votes, and it is the only seed.
        second.kill();
        Path formerDisk = Files.move(second.data(), folder.resolve("former"));
        second.start(withMonitoring(second), words);
        assertThat(second.awaitReady()).isEqualTo("n2");
        await().pollInterval(POLL)
                .untilAsserted(() ->
                        assertThat(succeeds(second, "--ca ca.pem get k --r 3")).startsWith("v"));
        awaitVoting(second);
        third.kill();
        succeeds(first, "--ca ca.pem bucket create carts");

        second.kill();
        second.start(Map.of(), words[0], words[1], words[2], words[3], "--dir", formerDisk.toString());
        assertThat(second.awaitEnd()).isOne();
        assertThat(second.log()).contains("another data directory has taken the place of n2");
    }

    private void onlyMonitoringAnswersStrangers(SeededNode monitored, SeededNode plain) throws Exception {
        assertThat(plain.openPorts()).containsExactlyInAnyOrder(7400, 7401, 7402);
        assertThat(monitored.openPorts()).containsExactlyInAnyOrder(7400, 7401, 7402, 7403);
        new Stranger(plain.host, Authority.read(folder.resolve("ca.pem"))).assertIsRefusedEverything(plain.openPorts());
        await().pollInterval(POLL).until(() -> monitoring(monitored, "/readyz").equals("ok\n"));
    }

    private void noSecretIsShown(SeededNode monitored, List<SeededNode> nodes) throws Exception {
        Map<String, String> admin =
                Map.of("KVCTL_ENDPOINTS", monitored.host, "KVCTL_CA", "ca.pem", "KVCTL_TIMEOUT", PATIENT);
        String token = InProcessKvctl.run(folder, admin, "user add shop --write default/eu-".split(" "))
                .out()
                .strip();
        secretFile("shop.token", token);
        secretFile("wrong.token", token + "x");
        StringBuilder shown = new StringBuilder();
        Map.of(
                        "shop.token put eu-confidential confidential", 0,
                        "shop.token put us-confidential confidential", 7,
                        "shop.token put eu-confidential confidential --w 4", 2,
                        "shop.token get us-confidential", 7,
                        "wrong.token get eu-confidential", 7)
                .forEach((line, exitCode) -> {
                    Ended ended = InProcessKvctl.run(folder, admin, ("--token-file " + line).split(" "));
                    assertThat(ended.exitCode()).as("%s", ended).isEqualTo(exitCode);
                    shown.append(ended.err());
                });
        shown.append(monitoring(monitored, "/metrics"));
        for (SeededNode node : nodes) {
            shown.append(node.log()).append(node.commandLine());
        }
        String keyOfAuthority = Files.readString(folder.resolve("ca.pem"))
                .split("PRIVATE KEY-----\n", -1)[1]
                .substring(0, 64);
        assertThat(shown)
                .contains("RIGHT_MISSING", "TOKEN_UNKNOWN", "quorate_access_denied_total", "--seeds")
                .doesNotContain(token, "confidential", keyOfAuthority);
    }

    private static Map<String, String> withMonitoring(SeededNode node) {
        return Map.of("QUORATE_METRICS_LISTEN", node.host + ":7403");
    }

    /** A new disk may serve reads before it has recalled its votes, for which it needs both other voters. */
    private static void awaitVoting(SeededNode node) {
        await(node.host + " votes")
                .pollInterval(POLL)
                .until(() -> monitoring(node, "/metrics").contains("quorate_ring_abstaining 0"));
    }

    private static String monitoring(SeededNode node, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.host + ":7403" + path))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    @Test
    void aNodeThatLeftJoinsAsANewOneAndAnotherClusterIsFoundedLikeTheFirst() throws Exception {
        List<SeededNode> nodes = machines(3);
        SeededNode seed = nodes.get(0);
        SeededNode leaver = nodes.get(1);
        SeededNode west = nodes.get(2);
        Map<String, String> token = Map.of("QUORATE_JOIN_TOKEN", "sixteen-characters");
        seed.start(token, "--seeds", seed.host);
        leaver.start(token, "--seeds", seed.host);
        west.start(token, "--seeds", west.host);
        succeeds(seed, "cluster init --nodes 2 --replicas 1 --slots 4 --wait " + PATIENT);
        assertThat(leaver.awaitReady()).as("a founder that is no seed").isEqualTo("n2");
        seed.awaitReady();
        succeeds(seed, "bucket create carts");
        succeeds(seed, "put k v --bucket carts");

        succeeds(seed, "cluster leave n2");
        succeeds(seed, "cluster commit --wait");
        await().pollInterval(POLL).untilAsserted(() -> assertThat(seed.log()).contains("LEFT"));
        leaver.kill();
        leaver.start(token, "--seeds", seed.host);
        // If the seed answers late, it serves under its former id first.
        leaver.awaitLine("kvnode n3 ready");
        assertThat(leaver.data().resolve("left-n2/lmdb")).exists();
        succeeds(seed, "cluster commit --wait");
        await().pollInterval(POLL).until(() -> Files.notExists(leaver.data().resolve("left-n2")));

        // As an editor of Windows saves it.
        String family = succeeds(seed, "cluster family").replace("\n", "\r\n");
        Files.writeString(folder.resolve("east.family"), family, StandardCharsets.UTF_16);
        succeeds(west, "cluster init --like east.family --name west --wait " + PATIENT);
        west.awaitReady();
        succeeds(west, "link add east --at " + seed.host);
        succeeds(seed, "link add west --at " + west.host);
        await().pollInterval(POLL)
                .untilAsserted(
                        () -> assertThat(succeeds(west, "get k --bucket carts")).startsWith("v"));
    }

    @Test
    void aFounderThatIsKilledAtEachStepEndsInOneCluster() throws Exception {
        List<SeededNode> nodes = machines(3);
        SeededNode founder = nodes.get(0);
        AtomicReference<FoundRequest.Step> fatal = new AtomicReference<>();
        Server relay = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new Relay(nodes.get(2), step -> {
                    if (fatal.compareAndSet(step, null)) {
                        founder.kill();
                    }
                }))
                .build()
                .start();
        try {
            Map<String, String> token = Map.of("QUORATE_JOIN_TOKEN", "sixteen-characters");
            String[] seeds = {"--seeds", founder.host + "," + nodes.get(1).host + ",127.0.0.1:" + relay.getPort()};
            founder.start(token, seeds);
            nodes.get(1).start(token, seeds);
            nodes.subList(0, 2).forEach(node -> node.awaitLine("kvctl cluster init"));
            assertThat(kvctl(founder, "cluster init --wait 1ms").err())
                    .contains("All seeds have to agree", "127.0.0.1:" + relay.getPort());
            nodes.get(2).start(token, seeds);

            for (var step : List.of(
                    FoundRequest.Step.STEP_PROMISE, FoundRequest.Step.STEP_ACCEPT, FoundRequest.Step.STEP_ENACT)) {
                nodes.forEach(node -> node.awaitLine("kvctl cluster init"));
                fatal.set(step);
                assertThat(kvctl(founder, "cluster init --slots 16 --wait 1ms").exitCode())
                        .isNotZero();
                assertThat(fatal).as("killed at %s", step).hasNullValue();
                founder.start(token, seeds);
            }

            assertThat(nodes).extracting(SeededNode::awaitReady).containsExactly("n1", "n2", "n3");
            assertThat(nodes).extracting(SeededNode::clusterId).containsOnly(founder.clusterId());
            succeeds(founder, "put k v");
        } finally {
            relay.shutdownNow();
        }
    }

    /** Stands before a seed, and reports each step of a founder that the seed has carried out, before the founder learns of it. */
    private static final class Relay extends MembershipServiceGrpc.MembershipServiceImplBase {
        private final SeededNode seed;
        private final Consumer<FoundRequest.Step> carriedOut;

        Relay(SeededNode seed, Consumer<FoundRequest.Step> carriedOut) {
            this.seed = seed;
            this.carriedOut = carriedOut;
        }

        @Override
        public void join(JoinRequest request, StreamObserver<JoinResponse> observer) {
            pass(stub -> stub.join(request), observer);
        }

        @Override
        public void found(FoundRequest request, StreamObserver<FoundResponse> observer) {
            pass(
                    stub -> {
                        FoundResponse response = stub.found(request);
                        carriedOut.accept(request.getStep());
                        return response;
                    },
                    observer);
        }

        private <T> void pass(Function<MembershipServiceBlockingStub, T> call, StreamObserver<T> observer) {
            ManagedChannel channel = NettyChannelBuilder.forAddress(seed.host, 7401)
                    .usePlaintext()
                    .build();
            try {
                observer.onNext(call.apply(MembershipServiceGrpc.newBlockingStub(channel)));
                observer.onCompleted();
            } catch (StatusRuntimeException failed) {
                observer.onError(failed);
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
