package dev.quorate.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.SeededCluster;
import dev.quorate.integration.cluster.SeededNode;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.server.system.DamageAdvice;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A page with records reads as zeros. All values are so small that a block has one page. */
@EnabledOnOs(OS.LINUX)
@ExtendWith(NodeLogs.class)
class DamagedPageIT {
    private static final int KEYS = 300;
    private static final int CLIENTS = 3;
    private static final String LOST = "in-the-lost-page";
    private static final String FILL = IntStream.range(0, KEYS)
            .mapToObj(key -> "k" + key + "=" + "v".repeat(60))
            .collect(Collectors.joining(" ", "mput unlucky=" + LOST + " ", ""));

    @TempDir
    private Path folder;

    @Test
    void aNodeRepairsTheBlockFromTheOtherReplicasWhileClientsGoOn() throws Exception {
        try (SeededCluster cluster = new SeededCluster(folder, 3)) {
            cluster.found();
            SeededNode sound = cluster.nodes.get(0);
            SeededNode node = cluster.nodes.get(1);
            await().atMost(SeededCluster.PATIENCE).untilAsserted(() -> cluster.succeeds(sound, FILL + " --w 3"));
            node.shutDown();
            RecordFiles.zeroPagesOfRunsWith(node.data(), LOST);
            cluster.start(node);
            cluster.awaitHealthy();

            ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
            try {
                Callable<Void> client = () -> {
                    await().pollInSameThread().atMost(SeededCluster.PATIENCE).until(() -> {
                        // This asks each replica, whichever answers the get.
                        cluster.kvctl(sound, "key inspect unlucky");
                        Ended get = cluster.kvctl(node, "get unlucky --r 1");
                        assertThat(get.exitCode()).as("never absent").isNotEqualTo(4);
                        return cluster.kvctl(node, "put busy meanwhile").exitCode() == 0
                                && get.said().contains(LOST)
                                && cluster.metric(node, "spans_erased_total") > 0;
                    });
                    return null;
                };
                for (Future<Void> ended : clients.invokeAll(Collections.nCopies(CLIENTS, client))) {
                    ended.get();
                }
            } finally {
                clients.shutdownNow();
            }
            await().atMost(SeededCluster.PATIENCE).untilAsserted(() -> cluster.succeeds(sound, "repair status"));
            node.awaitLine("replaced the damaged file");
            assertThat(node.log()).contains(".run is damaged");

            sound.kill();
            cluster.nodes.get(2).kill();
            await("the repaired node alone has every key")
                    .atMost(SeededCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.succeeds(node, "scan --r 1")
                                    .lines()
                                    .filter(line -> line.matches("(k[0-9]+|unlucky)\\b.*")))
                            .hasSize(KEYS + 1));
        }
    }

    @Test
    void theOnlyNodeGoesOnAndReportsTheKeysUntilTheirLossIsAccepted() throws Exception {
        try (SeededCluster cluster = new SeededCluster(folder, 1)) {
            cluster.found();
            SeededNode node = cluster.nodes.get(0);
            assertThat(cluster.metric(node, "scaling_needed_nodes")).isOne();
            cluster.succeeds(node, FILL);
            cluster.succeeds(node, "bucket set default --changes 1h");
            String watch = "watch --until-complete --cursor-file " + folder.resolve("cursor");
            cluster.succeeds(node, watch);
            assertThat(cluster.succeeds(node, "repair accept-loss n1")).contains("no lost keys");
            cluster.succeeds(node, "backup create " + folder.resolve("sound"));
            node.shutDown();
            RecordFiles.zeroPagesOfRunsWith(node.data(), LOST);
            cluster.start(node);
            cluster.awaitHealthy();

            assertIsDamaged(cluster, node);
            await().atMost(SeededCluster.PATIENCE).until(() -> cluster.metric(node, "spans_erased_total") > 0);
            node.kill();
            node.awaitEnd();
            cluster.start(node);
            cluster.awaitHealthy();
            assertIsDamaged(cluster, node);
            assertBlockedCommandsNameTheCure(cluster, node);
            assertThat(cluster.kvctl(node, "cluster status").said())
                    .contains("lost keys, see below", "kvctl repair accept-loss n1");
            Ended status = cluster.kvctl(node, "repair status");
            assertThat(status.exitCode()).isEqualTo(5);
            assertThat(status.said()).contains("of bucket default", "kvctl repair accept-loss n1");
            assertThat(cluster.kvctl(node, "repair accept-loss n1").said()).contains("nothing was changed", "--yes");
            assertThat(cluster.kvctl(node, "repair accept-loss n9 --yes").exitCode())
                    .isEqualTo(2);

            cluster.succeeds(node, watch);
            assertThat(cluster.succeeds(node, "repair accept-loss n1 --yes")).contains("has given up");
            assertThat(cluster.kvctl(node, watch).said()).contains("lost keys", "begin again with --existing");
            cluster.succeeds(node, "repair status");
            assertThat(cluster.kvctl(node, "get unlucky").exitCode()).isEqualTo(4);
            assertThat(cluster.succeeds(node, "scan").lines()).hasSizeGreaterThan(KEYS * 3 / 4);
            cluster.succeeds(node, "backup restore " + folder.resolve("sound") + " --bucket default --as earlier");
            cluster.succeeds(node, "bucket copy earlier default --undelete");
            assertThat(cluster.succeeds(node, "get unlucky")).contains(LOST);
            assertThat(cluster.succeeds(node, "scan").lines().filter(line -> line.matches("k[0-9]+\\b.*")))
                    .hasSize(KEYS);
            assertThat(cluster.succeeds(node, "cluster status")).doesNotContain("lost");
            endsAtAnUnreadablePageAndIsSalvaged(cluster, node);
        }
    }

    private void assertBlockedCommandsNameTheCure(SeededCluster cluster, SeededNode node) throws IOException {
        Path rows = Files.writeString(folder.resolve("rows.jsonl"), "{\"key\":\"unlucky\",\"value\":\"new\"}\n");
        cluster.succeeds(node, "bucket create copy");
        for (String command : List.of(
                "put unlucky new",
                "del unlucky",
                "mget k1 unlucky",
                "mput unlucky=new",
                "key resolve unlucky --value new",
                "import " + rows,
                "scan",
                "export " + folder.resolve("export.jsonl"),
                "backup create " + folder.resolve("blocked"),
                "bucket copy default copy",
                "del --prefix unlucky --yes",
                "watch --existing --until-complete")) {
            Ended blocked = cluster.kvctl(node, command);
            assertThat(blocked.exitCode()).as("%s", blocked).isIn(1, 9);
            assertThat(blocked.said()).as(command).contains("kvctl repair accept-loss");
        }
        assertThat(cluster.succeeds(node, "key inspect unlucky")).contains("kvctl repair accept-loss n1");
    }

    /** A file that is shortened under its map stands for a bad sector: the system signals both alike. */
    private static void endsAtAnUnreadablePageAndIsSalvaged(SeededCluster cluster, SeededNode node) throws Exception {
        cluster.succeeds(node, "node compact");
        RecordFiles.shortenRuns(node.data());
        cluster.kvctl(node, "get unlucky");
        node.awaitLine("cannot deliver a page");
        assertThat(node.awaitEnd()).isOne();

        cluster.start(node, "--salvage");
        cluster.awaitHealthy();
        assertIsDamaged(cluster, node);
        await().atMost(SeededCluster.PATIENCE).untilAsserted(() -> {
            cluster.succeeds(node, "repair accept-loss n1 --yes");
            assertThat(cluster.kvctl(node, "get unlucky").exitCode()).isEqualTo(4);
        });
    }

    private static void assertIsDamaged(SeededCluster cluster, SeededNode node) {
        Ended get = cluster.kvctl(node, "get unlucky");
        assertThat(get.exitCode()).as("neither found nor absent").isNotIn(0, 4);
        assertThat(get.said()).contains("damaged record", "kvctl repair status");
    }

    /** Below the level of runs the records are in LMDB's main file, which a node cannot repair. */
    @Test
    void aNodeWithoutRunsEndsWithAdvice() throws Exception {
        try (Cluster cluster = Cluster.start(folder, ClusterPlan.plaintextAtLevelOne(1, 62))) {
            ClusterNode node = cluster.node(1);
            assertThat(kvctl(cluster, FILL).exitCode()).isZero();
            assertThat(node.stop()).isZero();
            RecordFiles.zeroPagesWith(node.folder().resolve("data"), LOST);

            // A search gets an error code.
            assertEndsWithAdvice(
                    node,
                    () -> assertThat(kvctl(cluster, "--timeout 3s get unlucky").exitCode())
                            .as("neither found nor absent")
                            .isNotIn(0, 4));
            // The cursor of the conversion fails an assertion in native code.
            assertEndsWithAdvice(
                    node,
                    () -> Changes.ask(node, stub -> stub.upgradeCluster(UpgradeClusterRequest.getDefaultInstance())));
        }
    }

    private static void assertEndsWithAdvice(ClusterNode node, Runnable request) throws Exception {
        int logged = node.logText().length();
        node.start();
        await().atMost(SeededCluster.PATIENCE)
                .ignoreException(StatusRuntimeException.class)
                .until(() -> {
                    if (node.alive() && node.logText().substring(logged).contains(" ready client=")) {
                        request.run();
                    }
                    return !node.alive();
                });
        assertThat(node.awaitEnd()).as(node::logTail).isOne();
        assertThat(node.logText().substring(logged))
                .contains("data.mdb is damaged", DamageAdvice.START_EMPTY)
                .doesNotContain("\tat ");
    }

    private Ended kvctl(Cluster cluster, String words) {
        return InProcessKvctl.run(
                folder, Map.of("KVCTL_ENDPOINTS", cluster.seeds(), "KVCTL_TIMEOUT", "20s"), words.split(" "));
    }
}
