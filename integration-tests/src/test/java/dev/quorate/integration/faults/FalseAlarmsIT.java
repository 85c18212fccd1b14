package dev.quorate.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.quorate.integration.Extended;
import dev.quorate.integration.cluster.SeededCluster;
import dev.quorate.integration.cluster.SeededNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Founding, a rolling restart and a restart of all nodes give an operator nothing to worry about, and a crash does. */
@EnabledOnOs(OS.LINUX)
@Extended
class FalseAlarmsIT {
    /** The alerts that fire without a delay, or would never end, rest on these. alerts.test.yaml has the course of a rolling restart. */
    private static final List<String> ZERO = List.of(
            "members_down",
            "members_shutdown",
            "storage_refuses_puts",
            "defects_total",
            "dot_conflict_total",
            "records_damaged_total",
            "tls_certificate_warnings",
            "ring_levels_behind",
            "boot_rollbacks_total",
            "peer_links_lost_total");

    @Test
    void onlyACrashRaisesAnAlarm(@TempDir Path folder) throws Exception {
        try (SeededCluster cluster = new SeededCluster(folder, 3)) {
            cluster.found();
            SeededNode first = cluster.nodes.get(0);
            assertQuiet(cluster);

            for (SeededNode node : cluster.nodes) {
                node.shutDown();
                assertThat(warnings(node)).isEmpty();
                cluster.start(node);
                cluster.awaitHealthy();
                assertQuiet(cluster);
            }

            // Without a peer, a node tries all its seeds.
            cluster.nodes.get(1).shutDown();
            cluster.nodes.get(2).shutDown();
            cluster.start(cluster.nodes.get(1));
            cluster.nodes.get(1).awaitReady();
            await().atMost(SeededCluster.PATIENCE)
                    .until(() -> cluster.metric(first, "peers_reachable") > 0
                            && cluster.metric(first, "members_alive") == 1);
            assertThat(warnings(first)).isEmpty();
            assertThat(cluster.nodes.get(1).log()).doesNotContain("CLUSTER_MISMATCH");

            cluster.nodes.get(1).kill();
            first.awaitLine("peer n2 is unreachable");
            assertThat(warnings(first))
                    .anyMatch(line -> line.contains("peer n2 lost"))
                    .noneMatch(line -> line.contains("CLUSTER_MISMATCH"));
        }
    }

    private static void assertQuiet(SeededCluster cluster) throws Exception {
        for (SeededNode node : cluster.nodes) {
            assertThat(warnings(node)).isEmpty();
            for (String name : ZERO) {
                assertThat(cluster.metric(node, name)).as(name).isZero();
            }
            assertThat(cluster.metric(node, "process_uptime_seconds")).isPositive();
            assertThat(cluster.metric(node, "scaling_needed_nodes")).isEqualTo(3);
        }
        SeededNode asked = cluster.nodes.get(0);
        // An incident would stay on the page for 15 minutes. The disk of the test's machine may really be nearly full,
        // and on a busy machine a node may really limp.
        await().atMost(SeededCluster.PATIENCE)
                .untilAsserted(() -> assertThat(JsonParser.parseString(cluster.kvctl(asked, "top --rounds 1 -o json")
                                        .out())
                                .getAsJsonObject()
                                .getAsJsonArray("problems"))
                        .allMatch(problem -> problem.toString().contains("of the disk is free")
                                || problem.toString().contains("The node limps: ")));
        assertThat(cluster.succeeds(asked, "cluster status"))
                .doesNotContain("warning", "DOWN", "UNREACHABLE", "RECOVERING");
    }

    /** A node without a cluster rightly asks for {@code cluster init}, and one on a busy machine rightly says that it limps. */
    private static List<String> warnings(SeededNode node) {
        return node.log()
                .lines()
                .filter(line -> line.matches("\\S+ (WARN|ERROR) .*") && !line.contains("JoinClient"))
                .filter(line -> !line.contains("this node limps: "))
                .toList();
    }
}
