package dev.quorate.integration.bulk;

import static dev.quorate.integration.bulk.StoreCommands.PATIENT;
import static dev.quorate.integration.bulk.StoreCommands.kvctl;
import static dev.quorate.integration.bulk.StoreCommands.succeeds;
import static dev.quorate.integration.process.Complaints.assertComplains;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.Seaweed;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.server.store.NodeStore;
import dev.quorate.server.store.StoreSession;
import dev.quorate.server.store.StoreSettings;
import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A secured cluster goes to SeaweedFS under writes, is destroyed, and comes back at other addresses. A low rate holds the node that is to be killed. */
@ExtendWith(NodeLogs.class)
final class S3SnapshotIT {
    private static Seaweed seaweed;

    private final WrittenRounds rounds = new WrittenRounds();

    @TempDir
    private Path folder;

    @BeforeAll
    static void startStore(@TempDir Path files) throws IOException {
        seaweed = Seaweed.start(files);
    }

    @AfterAll
    static void stopStore() {
        if (seaweed != null) {
            seaweed.close();
        }
    }

    private static ClusterPlan plan(String ofStore, String others) {
        return ClusterPlan.of(3, Trial.SEED)
                .inThisJvmExcept(3)
                .withSlots(16)
                .withSettings(WrittenRounds.SETTINGS + "snapshots: {" + seaweed.settings() + ofStore + "}\n" + others);
    }

    @Test
    void aDestroyedClusterComesBackWithOneCommand() throws Exception {
        try (Cluster lost = Cluster.prepare(folder.resolve("lost"), plan("", ""));
                Cluster restored = Cluster.prepare(folder.resolve("restored"), plan("", ""))) {
            lost.configure(3, plan(", bytesPerSecond: 1KiB", ""));
            lost.start();
            WrittenRounds.createBuckets(lost, folder.resolve("zdict"));
            int promised;
            long lastFence;
            try (QuorateClient original = lost.client()) {
                rounds.during(original, () -> {});
                killANodeDuringAnUpload(lost);
                promised = rounds.during(original, () -> succeeds(lost, "snapshot create friday --upload --keep 14d"));
                lastFence = WrittenRounds.fence(original);
            }
            assertThat(succeeds(lost, "snapshot verify friday").out()).containsPattern("n3 +sound");
            for (ClusterNode node : lost.nodes()) {
                node.stop();
                node.wipe();
                assertThat(node.logText()).doesNotContain(Seaweed.SECRET);
            }

            killANodeDuringTheRestore(restored, lost);

            try (QuorateClient copy = lost.authorize(Starvation.patientClient().seeds(restored.seeds()))
                    .build()) {
                rounds.hasAllRounds(copy, promised);
                assertThat(WrittenRounds.fence(copy)).isGreaterThan(lastFence);
            }
        }
    }

    private static void killANodeDuringAnUpload(Cluster cluster) throws Exception {
        StoreCommands.awaitRecovered(cluster);
        ClusterNode victim = cluster.node(3);
        Future<Ended> upload =
                StoreCommands.inBackground(() -> kvctl(cluster, "snapshot create thursday --upload --keep 14d"));
        Polls.sparingly("n3 uploads").until(() -> upload.isDone() || victim.metric("snapshot_store_jobs") == 1);
        assertComplains(kvctl(cluster, "snapshot create --upload --wait 1ms"), 8, "another command");
        victim.kill();
        assertComplains(upload.get(), 9, "snapshot thursday is stored", "n3: ");

        restart(cluster);
        StoreCommands.awaitRecovered(cluster);
        StoreCommands.assertNoLocalParts(cluster);
        Polls.sparingly("n3 knows the snapshot").until(() -> victim.metric("snapshot_stored_age_seconds") >= 0);
    }

    private static void restart(Cluster cluster) throws IOException {
        cluster.configure(3, plan("", ""));
        cluster.node(3).moveIntoThisJvm();
        cluster.node(3).start();
    }

    private static void killANodeDuringTheRestore(Cluster cluster, Cluster lost) throws Exception {
        String probes = "127.0.0.1:" + FreePorts.next();
        ClusterNode victim = cluster.node(3);
        cluster.configure(3, plan(", restoreBytesPerSecond: 1KiB", "metrics: {listen: '" + probes + "'}\n"));
        StoreCommands.startWaiting(cluster, lost);
        assertThat(succeeds(cluster, "snapshot ls --stored").out()).contains("thursday", "friday");

        Future<Ended> restore =
                StoreCommands.inBackground(() -> succeeds(cluster, "cluster init --from-snapshot friday" + PATIENT));
        await().until(() -> restore.isDone() || Files.exists(victim.folder().resolve("data/fetched/runs")));
        try (InputStream answer =
                URI.create("http://" + probes + "/healthz").toURL().openStream()) {
            assertThat(answer).hasContent("ok\n");
        }
        assertThat(seaweed.client()
                        .listObjectsV2Paginator(list -> list.bucket(Seaweed.BUCKET))
                        .contents())
                .as("the hold of the node that still fetches")
                .anyMatch(file -> file.key().endsWith(".restoring"));
        victim.kill();
        assertComplains(
                kvctl(cluster, "cluster init --from-snapshot thursday" + PATIENT), 6, "is restoring snapshot friday");
        assertComplains(kvctl(cluster, "cluster init --nodes 3"), 6, "ALREADY_FOUNDED");
        restart(cluster);

        assertThat(restore.get().err())
                .contains("is restored from snapshot friday", "--fence-above")
                .doesNotContain("starts empty");
        StoreCommands.awaitRecovered(cluster);
        assertThat(victim.folder().resolve("data/restored")).exists();
        assertThat(victim.folder().resolve("data/fetched")).doesNotExist();
    }

    private static NodeStore store(String secret) {
        return new NodeStore(
                Optional.of(new StoreSettings(
                        "s3://" + Seaweed.BUCKET + "/pieces",
                        Optional.of(seaweed.endpoint()),
                        Optional.empty(),
                        Optional.of(new StoreSettings.AccessKey(Seaweed.KEY_ID, secret)),
                        Optional.empty(),
                        1 << 30,
                        1 << 30,
                        Duration.ofMinutes(1))),
                StoreSettings::bytesPerSecond);
    }

    @Test
    void aLargeFileGoesInPiecesAndOnlyOwnAbandonedOnesAreRemoved() throws IOException {
        byte[] content = new byte[(16 << 20) + 1];
        new Random(Trial.SEED).nextBytes(content);
        for (String key : List.of("pieces/ours/series/run", "pieces/theirs/series/run")) {
            seaweed.client()
                    .createMultipartUpload(
                            create -> create.bucket(Seaweed.BUCKET).key(key));
        }
        try (NodeStore right = store(Seaweed.SECRET);
                NodeStore wrong = store("another")) {
            StoreSession session = right.session();
            session.send("ours/series/n1/large", Files.write(folder.resolve("large"), content));
            assertThat(Arrays.mismatch(session.read("ours/series/n1/large", content.length), content))
                    .isEqualTo(-1);
            assertThatThrownBy(() -> wrong.session().deleteTree("ours")).hasMessageContainingAll("403", "credentials");

            session.removePieces("ours");
            session.deleteTree("ours/series");
            assertThat(session.list("ours").folders()).isEmpty();
            assertThat(seaweed.client()
                            .listMultipartUploads(
                                    list -> list.bucket(Seaweed.BUCKET).prefix("pieces/"))
                            .uploads())
                    .extracting(upload -> upload.key())
                    .containsExactly("pieces/theirs/series/run");
        }
    }
}
