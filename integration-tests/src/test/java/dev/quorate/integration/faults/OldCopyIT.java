package dev.quorate.integration.faults;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A node starts from a copy that lacks a change and a delete, which only one other replica has. */
@ExtendWith(NodeLogs.class)
final class OldCopyIT {
    private static final int SLOTS = 16;

    private Cluster cluster;

    @Test
    void strictReadsNeverSeeTheCopy(@TempDir Path folder) throws Exception {
        try (Cluster started = Cluster.start(
                folder, ClusterPlan.of(3, Trial.SEED).withSlots(SLOTS).inThisJvm())) {
            cluster = started;
            ClusterNode current = cluster.node(1);
            ClusterNode behind = cluster.node(2);
            ClusterNode copied = cluster.node(3);
            writeAtAll("mput changed=old deleted=old");
            assertThat(behind.stop()).isZero();
            assertThat(copied.stop()).isZero();
            Path declared = copy(copied.folder().resolve("data"), folder.resolve("declared"));
            Path undeclared = copy(copied.folder().resolve("data"), folder.resolve("undeclared"));
            startInThisJvm(copied);
            succeeds(copied, "put changed new");
            succeeds(copied, "del deleted");
            assertThat(copied.stop()).isZero();

            // A peer remembers the later run, so the node finds out before it serves.
            start(copied, "--dir '" + undeclared + "'");
            sparingly("the copy is noticed")
                    .untilAsserted(
                            () -> assertThat(copied.logText()).contains("an older copy of its data was restored"));
            assertThat(copied.metric("recovering_slots")).isEqualTo(SLOTS);
            copied.kill();
            assertThat(current.stop()).isZero();

            // No running node remembers it, so the operator has to say it.
            behind.start();
            start(copied, "--dir '" + declared + "' --recover");
            assertThat(declared.resolve("recover")).doesNotExist();
            succeeds(copied, "put other value");
            assertThat(kvctl(copied, "--timeout 2s get changed").exitCode()).isNotIn(0, 4);
            assertThat(kvctl(behind, "--timeout 2s get deleted").exitCode()).isNotIn(0, 4);

            current.start();
            awaitRecovered();
            assertThat(succeeds(copied, "get changed --r 1").out()).startsWith("new");
            assertThat(kvctl(copied, "get deleted --r 1").exitCode()).isEqualTo(4);

            // An empty disk is no older copy.
            assertThat(copied.stop()).isZero();
            int logged = copied.logText().length();
            copied.wipe();
            startInThisJvm(copied);
            awaitRecovered();
            sparingly("the boot number")
                    .untilAsserted(
                            () -> assertThat(copied.logText().substring(logged)).contains("takes a boot number above"));
            assertThat(copied.logText().substring(logged)).doesNotContain("ERROR");
        }
    }

    @Test
    void aSnapshotOfTheLatestRunIsNoticed(@TempDir Path folder) throws Exception {
        try (Cluster started = Cluster.start(
                folder, ClusterPlan.of(3, Trial.SEED).withSlots(SLOTS).inThisJvmExcept(3))) {
            cluster = started;
            ClusterNode copied = cluster.node(3);
            awaitRecovered();
            writeAtAll("put session alice");
            copied.pause();
            Path snapshot = copy(copied.folder().resolve("data"), folder.resolve("snapshot"));
            copied.resume();
            cluster.awaitReady();
            writeAtAll("del session");
            // Only the copied node can answer the gossip then.
            assertThat(cluster.node(2).stop()).isZero();
            awaitGossip(cluster.node(1));
            copied.kill();
            cluster.node(2).start();

            copied.wipe();
            Files.move(snapshot, copied.folder().resolve("data"));
            startInThisJvm(copied);

            // On a busy machine its peer may answer late. RolledBackDiskTest has the reads before the recovery.
            sparingly("the snapshot is noticed")
                    .untilAsserted(() -> assertThat(copied.logText())
                            .contains("remembers that the log of this node was synced up to"));
            awaitRecovered();
            assertThat(kvctl(copied, "get session --r 1").exitCode()).isEqualTo(4);
        }
    }

    /** A node that was just paused may still count as unreachable. */
    private void writeAtAll(String words) {
        sparingly(words).until(() -> kvctl(cluster.node(1), words + " --w 3").exitCode() == 0);
    }

    /** Waits for more answers than can have been under way. */
    private static void awaitGossip(ClusterNode node) {
        DoubleSupplier answered = () -> node.metric("gossip_exchanges_total") - node.metric("gossip_unanswered_total");
        double before = answered.getAsDouble();
        sparingly("gossip of " + node.id()).until(() -> answered.getAsDouble() >= before + 4);
    }

    /** @param options of {@code kvnode run}, as a shell reads them */
    private void start(ClusterNode node, String options) throws IOException {
        node.moveIntoAProcess();
        node.launchedBy("sh", "-c", "exec \"$@\" " + options, "sh");
        start(node);
    }

    private void startInThisJvm(ClusterNode node) throws IOException {
        node.moveIntoThisJvm();
        start(node);
    }

    private void start(ClusterNode node) throws IOException {
        int logged = node.logText().length();
        node.start();
        sparingly(node.id() + " is ready")
                .untilAsserted(
                        () -> assertThat(node.logText().substring(logged)).contains(" ready client="));
        cluster.awaitReady();
    }

    private void awaitRecovered() {
        cluster.awaitReady();
        sparingly("no node recovers")
                .until(() -> cluster.nodes().stream().allMatch(node -> node.metric("recovering_slots") == 0));
    }

    private Ended kvctl(ClusterNode node, String words) {
        return cluster.operator().kvctl(node.clientAddress(), words.split(" "));
    }

    private Ended succeeds(ClusterNode node, String words) {
        return cluster.operator().succeeds(node.clientAddress(), words.split(" "));
    }

    private static Path copy(Path from, Path to) throws Exception {
        assertThat(new ProcessBuilder("cp", "-a", from.toString(), to.toString())
                        .start()
                        .waitFor())
                .isZero();
        return to;
    }
}
