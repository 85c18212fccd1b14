package dev.quorate.cli.autoscale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.quorate.certificates.Authority;
import dev.quorate.cli.machines.KubernetesApi;
import dev.quorate.cli.machines.KubernetesMachines;
import dev.quorate.cli.machines.Machine;
import dev.quorate.cli.machines.Machines;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.testing.Patience;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The controller with a StatefulSet of three pods. */
class KubernetesTest {
    private static final Authority AUTHORITY = Authority.create(Instant.now());

    @TempDir
    Path account;

    private final ModelCluster cluster = new ModelCluster();
    private final List<String> log = new ArrayList<>();
    private MockKubernetes server;
    private ModelAutoscaler controller;

    @BeforeEach
    void threePods() throws Exception {
        server = new MockKubernetes(cluster, AUTHORITY);
        Files.writeString(account.resolve("ca.crt"), AUTHORITY.publicPem());
        Files.writeString(account.resolve("token"), "first");
        Files.writeString(account.resolve("namespace"), "data\n");
        server.resize(3);
        for (ModelCluster.Node node : cluster.nodes) {
            node.status = MemberStatus.MEMBER_STATUS_NORMAL;
            node.slots = ModelCluster.SHARE;
        }
        controller = controller(true);
    }

    @AfterEach
    void noMemberLostItsPod() {
        server.close();
        assertThat(server.violations).isEmpty();
    }

    private Machines machines(String name, Duration timeLimit) {
        return new KubernetesMachines(
                new KubernetesApi(null, account, null, server.environment(), timeLimit), List.of(name));
    }

    private ModelAutoscaler controller(boolean acts) {
        Timing timing = new Timing(Duration.ofSeconds(10), Duration.ofMinutes(10));
        return ModelAutoscaler.start(
                cluster,
                machines("quorate", Patience.LIMIT),
                timing,
                acts,
                event -> log.add(event.kind() + " " + event.text()));
    }

    private void want(int nodes, int steps) throws InterruptedException {
        cluster.wanted.put("rack1", nodes);
        for (int step = 0; step < steps; step++) {
            controller.step();
            IntStream.range(0, 60).forEach(second -> cluster.tick());
        }
    }

    @Test
    void podsComeGoAfterTheyLeftAndJoinAgainOnTheirOldVolumes() throws Exception {
        want(5, 3);
        assertThat(server.replicas()).isEqualTo(5);
        want(3, 2);
        assertThat(cluster.count(MemberStatus.MEMBER_STATUS_LEFT)).isEqualTo(2);
        assertThat(server.replicas()).isEqualTo(5);
        want(3, 1);
        assertThat(server.replicas()).isEqualTo(3);
        want(4, 2);
        assertThat(log)
                .filteredOn(line -> line.startsWith("DOES"))
                .map(line -> line.replaceFirst(":.*", ""))
                .containsExactly(
                        "DOES ask for 5 machines",
                        "DOES commit join n4, join n5",
                        "DOES commit leave n4, leave n5",
                        "DOES release quorate-4",
                        "DOES release quorate-3",
                        "DOES ask for 4 machines",
                        "DOES commit join n6");
    }

    @Test
    @Tag("full")
    void aDeadPodGetsASuccessorWhichGoesWhenThatPodIsBack() throws Exception {
        ModelCluster.Node dead = cluster.nodes.get(1);
        dead.died = cluster.now;
        want(3, 2);
        want(4, 1);
        // The leading voter commits the join and the replacement before the controller looks again.
        cluster.nodes.get(3).status = MemberStatus.MEMBER_STATUS_NORMAL;
        dead.status = MemberStatus.MEMBER_STATUS_REMOVED;
        want(3, 12);
        assertThat(server.replicas()).isEqualTo(4);
        assertThat(log).anyMatch(line -> line.startsWith("WAITS quorate-1 has no node"));

        server.volumes.put(1, cluster.add(dead.host, MemberStatus.MEMBER_STATUS_JOINING));
        want(3, 12);
        assertThat(log)
                .filteredOn(line -> line.startsWith("DOES"))
                .map(line -> line.replaceFirst(":.*", ""))
                .containsExactly(
                        "DOES ask for 4 machines",
                        "DOES commit join n5",
                        "DOES commit leave n4",
                        "DOES release quorate-3");
    }

    @Test
    void podsThatSomebodyRemovedReturnWithTheirData() throws Exception {
        server.resize(0);
        want(3, 1);
        assertThat(server.replicas()).isEqualTo(3);
        assertThat(cluster.nodes).hasSize(3).allMatch(node -> node.died == null);
    }

    @Test
    void withoutActNothingChanges() throws Exception {
        controller = controller(false);
        want(5, 2);
        assertThat(server.replicas()).isEqualTo(3);
        assertThat(log).containsOnlyOnce("WOULD ask for 5 machines: 5 nodes are wanted, and there are 3");
    }

    @Test
    void aConflictIsNoErrorAndALateReleaseRemovesNothing() throws Exception {
        server.contested = true;
        want(4, 1);
        assertThat(log)
                .contains(
                        "WAITS cannot ask for 4 machines yet: StatefulSet data/quorate has changed since it was read");
        server.contested = false;
        Machines late = machines("quorate", Patience.LIMIT);
        Machine last = late.list().machines().get(2);
        want(4, 1);
        assertThatThrownBy(() -> late.release(last)).isInstanceOf(Machines.NotYet.class);
        assertThat(server.replicas()).isEqualTo(4);
    }

    @Test
    @Tag("full")
    void refusalsNameTheirCauseAndRenewedFilesAreUsed() throws Exception {
        server.mayPatch = false;
        want(4, 1);
        server.token = "second";
        want(4, 1);
        Files.writeString(account.resolve("token"), "second \r\n", StandardCharsets.UTF_16);
        Files.writeString(
                account.resolve("ca.crt"), Authority.create(Instant.now()).publicPem());
        want(4, 1);
        assertThat(String.join("\n", log))
                .contains(
                        "answered 403 to PATCH",
                        "get and patch on statefulsets/scale",
                        "answered 401 to GET",
                        "ca.crt is the CA");
        assertThat(controller.metrics().page())
                .contains("\nquorate_autoscale_errors_total 3\n", "\nquorate_machines 3\n");

        Files.writeString(account.resolve("ca.crt"), AUTHORITY.publicPem().replace("\n", "\r\n"));
        server.mayPatch = true;
        want(4, 1);
        assertThat(server.replicas()).isEqualTo(4);
        assertThatThrownBy(() -> machines("other", Patience.LIMIT).list()).hasMessageContaining("404");
    }

    @Test
    @Tag("full")
    void anAnswerThatStallsAfterItsHeadersEndsAtTheTimeLimit() {
        server.slow = true;

        assertThatThrownBy(() -> machines("quorate", Duration.ofSeconds(1)).list())
                .hasMessageEndingWith("did not answer within 1s");
    }

    @Test
    void aLostAnswerOrADeadServerChangesNothingTwice() throws Exception {
        server.losesAnswers = true;
        cluster.wanted.put("rack1", 4);
        assertThat(controller.step()).isFalse();
        assertThat(server.replicas()).isEqualTo(4);
        want(4, 1);
        assertThat(server.replicas()).isEqualTo(4);

        server.close();
        int commits = cluster.commits.size();
        want(3, 1);
        assertThat(log.get(log.size() - 1)).startsWith("FAILS cannot look: no answer from the API server");
        assertThat(cluster.commits).hasSize(commits);
    }

    @Test
    void wrongSettingsAreRefusedBeforeAnyRequest() {
        assertThatThrownBy(() -> new KubernetesApi(null, account, null, Map.of(), Duration.ZERO))
                .hasMessageContaining("does not run in a pod");
        assertThatThrownBy(() -> new KubernetesApi("ftp://127.0.0.1", account, null, Map.of(), Duration.ZERO))
                .hasMessageContaining("is not https://");
        assertThatThrownBy(() -> machines("Quorate/0", Duration.ZERO)).hasMessageContaining("is not 1 to 63");
    }

    @Test
    void metricsAreServedAlsoBesideHalfARequest() throws Exception {
        want(3, 1);
        HttpServer metrics = controller.metrics().serve(new InetSocketAddress("127.0.0.1", 0));
        int port = metrics.getAddress().getPort();
        try (Socket silent = new Socket("127.0.0.1", port)) {
            silent.getOutputStream().write("GET /metr".getBytes(StandardCharsets.US_ASCII));
            try (InputStream page =
                    URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
                assertThat(page)
                        .asString(StandardCharsets.UTF_8)
                        .contains("\nquorate_machines 3\n", "\nquorate_machines_failed_total 0\n");
            }

            silent.getOutputStream().write("ics HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(silent.getInputStream())
                    .as("the other scraper did not wait for this one to be closed")
                    .asString(StandardCharsets.UTF_8)
                    .startsWith("HTTP/1.1 200");
        } finally {
            metrics.stop(0);
        }
    }
}
