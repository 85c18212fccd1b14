package dev.quorate.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.Extended;
import dev.quorate.integration.cluster.SeededCluster;
import dev.quorate.integration.cluster.SeededNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node starts from a copy that lacks a change and a delete, which only one other replica has. */
@EnabledOnOs(OS.LINUX)
@Extended
class OldCopyIT {
    @Test
    void strictReadsNeverSeeTheCopy(@TempDir Path folder) throws Exception {
        try (SeededCluster cluster = new SeededCluster(folder, 3)) {
            cluster.found();
            SeededNode current = cluster.nodes.get(0);
            SeededNode behind = cluster.nodes.get(1);
            SeededNode copied = cluster.nodes.get(2);
            eventually(cluster, current, "mput changed=old deleted=old --w 3");
            behind.shutDown();
            copied.shutDown();
            String declared = copy(copied.data(), folder.resolve("declared"));
            String undeclared = copy(copied.data(), folder.resolve("undeclared"));
            cluster.start(copied);
            copied.awaitReady();
            eventually(cluster, copied, "put changed new");
            eventually(cluster, copied, "del deleted");
            copied.shutDown();

            // A peer remembers the later run, so the node finds out before it serves.
            cluster.start(copied, "--dir", undeclared);
            copied.awaitReady();
            copied.awaitLine("an older copy of its data was restored");
            assertThat(cluster.metric(copied, "recovering_slots")).isEqualTo(16);
            copied.kill();
            current.kill();

            // No running node remembers it, so the operator has to say it.
            cluster.start(behind);
            cluster.start(copied, "--dir", declared, "--recover");
            behind.awaitReady();
            copied.awaitReady();
            assertThat(Path.of(declared, "recover")).doesNotExist();
            eventually(cluster, copied, "put other value");
            assertThat(cluster.kvctl(copied, "--timeout 2s get changed").exitCode())
                    .isNotIn(0, 4);
            assertThat(cluster.kvctl(behind, "--timeout 2s get deleted").exitCode())
                    .isNotIn(0, 4);

            cluster.start(current);
            cluster.awaitHealthy();
            assertThat(cluster.succeeds(copied, "get changed --r 1")).startsWith("new");
            assertThat(cluster.kvctl(copied, "get deleted --r 1").exitCode()).isEqualTo(4);

            // An empty disk is no older copy.
            copied.shutDown();
            cluster.start(copied, "--dir", folder.resolve("empty").toString());
            cluster.awaitHealthy();
            copied.awaitLine("takes a boot number above");
            assertThat(copied.log()).doesNotContain("ERROR");
        }
    }

    /** A node that has just started may not be connected to its peers yet. */
    private static void eventually(SeededCluster cluster, SeededNode node, String words) {
        await().atMost(SeededCluster.PATIENCE).untilAsserted(() -> cluster.succeeds(node, words));
    }

    private static String copy(Path from, Path to) throws Exception {
        assertThat(new ProcessBuilder("cp", "-a", from.toString(), to.toString())
                        .start()
                        .waitFor())
                .isZero();
        return to.toString();
    }
}
