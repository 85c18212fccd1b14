package dev.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.StartsProcesses;
import dev.quorate.cli.faults.Direction;
import dev.quorate.cli.faults.Disturbance;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real proxy of a local cluster, between nodes that only print the name of their file of routes. */
@Tag("full")
@StartsProcesses
class ProxiedClusterTest {
    private static final int SILENCE_MILLIS = 150;

    private ClusterFolder folder;
    private LocalCluster cluster;

    @BeforeEach
    void start(@TempDir Path home) throws Exception {
        Path launcher = Files.writeString(
                home.resolve("kvnode"), "#!/bin/sh\necho \"reads $KVNODE_PROXIED_PEERS_FILE\"\nexec sleep 600\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        folder = new ClusterFolder(home.resolve("dev"));
        cluster = LocalCluster.create(folder, new LocalCluster.Shape(2, "64m", true), launcher, line -> {});
        cluster.launchAll(cluster.file().nodes());
    }

    @AfterEach
    void stop() throws Exception {
        cluster.killAll();
    }

    private ClusterFile.Proxy proxy() {
        return cluster.file().proxy().orElseThrow();
    }

    private void cut(int from, int to) throws Exception {
        cluster.disturb(cluster.faults().and(new TreeMap<>(Map.of(new Direction(from, to), Disturbance.CUT))));
    }

    /** Connects as the node would, by its file. */
    private Socket dial(ClusterFile.Node from, ClusterFile.Node to) throws IOException {
        String route = Files.readAllLines(folder.proxiedPeers(from)).stream()
                .filter(line -> line.startsWith(to.id() + " "))
                .findFirst()
                .orElseThrow();
        return new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(route.substring(route.indexOf(':') + 1)));
    }

    @Test
    void anAddedNodeCanBeCutOffAndItsLinksLeaveWithIt() throws Exception {
        ClusterFile.Proxy first = proxy();
        ClusterFile.Node n2 = cluster.file().nodes().get(1);
        ClusterFile.Node n3 = cluster.prepare(3, "64m", "rack1", "1");
        cluster.launchAll(List.of(n3));
        await().until(() -> Files.readString(folder.log(n3)).contains("reads " + folder.proxiedPeers(n3)));
        assertThat(proxy().links()).hasSize(6).containsAll(first.links());

        try (ServerSocket listener = new ServerSocket(n2.peerPort(), 1, InetAddress.getLoopbackAddress());
                Socket sender = dial(n3, n2);
                Socket receiver = listener.accept()) {
            cut(3, 2);
            sender.getOutputStream().write(7);
            receiver.setSoTimeout(SILENCE_MILLIS);
            assertThatThrownBy(() -> receiver.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
            cluster.disturb(cluster.faults().healed());
            receiver.setSoTimeout((int) Patience.LIMIT.toMillis());
            assertThat(receiver.getInputStream().read()).isEqualTo(7);
        }

        cut(1, 2);
        cut(1, 3);
        cluster.discard(n3);
        assertThat(proxy()).isEqualTo(first);
        assertThat(cluster.faults().disturbances()).containsOnlyKeys(new Direction(1, 2));
        assertThat(Files.readAllLines(folder.proxiedPeers(n2)))
                .singleElement()
                .asString()
                .startsWith("n1 ");
    }

    @Test
    void aLinkWhosePortIsTakenAfterItWasChosenGetsAnother() throws Exception {
        ClusterFile.Node n2 = cluster.file().nodes().get(1);
        ClusterFile.Node n3 = cluster.prepare(3, "64m", "rack1", "1");
        int chosen = cluster.file().peerPort(n3, n2);

        try (ServerSocket stranger = new ServerSocket(chosen, 1, InetAddress.getLoopbackAddress())) {
            cluster.launchAll(List.of(n3));
            assertThat(cluster.file().peerPort(n3, n2)).isNotEqualTo(stranger.getLocalPort());
        }

        try (ServerSocket listener = new ServerSocket(n2.peerPort(), 1, InetAddress.getLoopbackAddress());
                Socket sender = dial(n3, n2);
                Socket receiver = listener.accept()) {
            sender.getOutputStream().write(7);
            assertThat(receiver.getInputStream().read()).isEqualTo(7);
        }
    }

    @Test
    void aProxyWhoseStartFailsIsRecordedForTheNextCommand() throws Exception {
        ClusterFile.Proxy first = proxy();
        cluster.killAll();
        folder.replace(folder.faults(), "{");

        assertThatThrownBy(() -> cluster.launchAll(List.of())).hasMessageContaining("cannot read " + folder.faults());

        assertThat(folder.read().orElseThrow().proxy().orElseThrow().process())
                .isNotNull()
                .isNotEqualTo(first.process());
        cluster.stopAll();
        cluster.launchAll(List.of());
        assertThat(proxy().alive()).isTrue();
    }

    @Test
    void theProxyOutlastsAnUnknownLinkAndADamagedPlan() throws Exception {
        cut(4, 5);
        FaultPlan plan = cluster.faults();
        folder.replace(folder.faults(), "{");
        await().until(() -> Files.readString(folder.proxyLog()).contains("cannot apply"));

        cluster.disturb(plan.healed());
        assertThat(proxy().alive()).isTrue();
    }
}
