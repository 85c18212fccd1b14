package dev.quorate.integration.bulk;

import static dev.quorate.integration.bulk.StoreCommands.PATIENT;
import static dev.quorate.integration.bulk.StoreCommands.kvctl;
import static dev.quorate.integration.bulk.StoreCommands.succeeds;
import static dev.quorate.integration.process.Complaints.assertComplains;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.proto.admin.v1.ListStoredSnapshotsRequest;
import dev.quorate.proto.admin.v1.ReserveStoreRequest;
import dev.quorate.proto.admin.v1.RestoreClusterRequest;
import dev.quorate.proto.admin.v1.StartStoreJobRequest;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.server.storage.FileTree;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The commands for stored snapshots on secured clusters, with a folder as their store. */
@ExtendWith(NodeLogs.class)
final class FolderSnapshotIT {
    private static final long FENCE = 4_000_000_000_000_000_000L;

    @TempDir
    private Path folder;

    private ClusterPlan plan(int nodes, String store) throws IOException {
        return ClusterPlan.of(nodes, Trial.SEED)
                .inThisJvm()
                .withSlots(16)
                .withSettings("snapshots: {store: '" + Files.createDirectories(folder.resolve(store)) + "'}\n");
    }

    @Test
    void theRemovalOfAnIncompleteUploadCountsAsNoFailureButThatOfAnUnknownNameDoes() throws Exception {
        try (Cluster cluster = Cluster.start(folder.resolve("cluster"), plan(1, "store"))) {
            succeeds(cluster, "snapshot create friday --upload");
            try (Stream<Path> files = Files.walk(folder.resolve("store"))) {
                Files.delete(files.filter(file -> file.toString().endsWith(".marker"))
                        .findAny()
                        .orElseThrow());
            }

            assertThat(succeeds(cluster, "snapshot rm --stored friday --yes").out())
                    .startsWith("removed the incomplete upload friday");
            assertThat(cluster.sum("snapshot_store_failures_total")).isZero();

            assertThat(kvctl(cluster, "snapshot rm --stored friday --yes").exitCode())
                    .isNotZero();
            Polls.sparingly("one failure is counted").until(() -> cluster.sum("snapshot_store_failures_total") == 1);
        }
    }

    @Test
    void twoJobsTakeTurnsAndOnlyAnAdminListsRemovesOrRestores() throws Exception {
        try (Cluster lost = Cluster.start(folder.resolve("lost"), plan(1, "store"));
                Cluster fresh = Cluster.prepare(folder.resolve("fresh"), plan(1, "store"))) {
            succeeds(lost, "put order paid");
            assertThat(lost.sum("snapshot_stored_age_seconds")).isEqualTo(-1);
            Future<Ended> other =
                    StoreCommands.inBackground(() -> succeeds(lost, "snapshot create other --upload --keep 14d"));
            succeeds(lost, "snapshot create friday --upload --keep 14d");
            other.get();
            succeeds(lost, "snapshot rm --stored other --yes");
            StoreCommands.assertNoLocalParts(lost);
            Polls.sparingly("the age is known").until(() -> lost.sum("snapshot_stored_age_seconds") >= 0);
            StoreCommands.startWaiting(fresh, lost);

            refusesAUser(
                    lost,
                    lost.node(1),
                    node -> node.snapshotStore().reserveStore(ReserveStoreRequest.getDefaultInstance()));
            refusesAUser(
                    lost,
                    lost.node(1),
                    node -> node.snapshotStore()
                            .startStoreJob(StartStoreJobRequest.newBuilder()
                                    .setRemove("friday")
                                    .build()));
            refusesAUser(
                    lost,
                    fresh.node(1),
                    node -> node.founding().listStoredSnapshots(ListStoredSnapshotsRequest.getDefaultInstance()));
            refusesAUser(
                    lost,
                    fresh.node(1),
                    node -> node.founding()
                            .restoreCluster(RestoreClusterRequest.newBuilder()
                                    .setSnapshot("friday")
                                    .build()));
            assertComplains(kvctl(lost, "cluster init --from-snapshot friday"), 6, "ALREADY_FOUNDED");
            assertComplains(kvctl(fresh, "cluster init --from-snapshot other"), 4, "has no complete snapshot other");

            var before = FileTree.sizes(folder.resolve("store"));
            succeeds(fresh, "cluster init --from-snapshot friday" + PATIENT);
            assertThat(succeeds(fresh, "get order").out()).isEqualTo("paid\n");
            assertThat(succeeds(fresh, "cluster init --from-snapshot friday").err())
                    .contains("restored already");
            assertThat(FileTree.sizes(folder.resolve("store"))).isEqualTo(before);
        }
    }

    private static void refusesAUser(Cluster of, ClusterNode node, ClusterConnection.Call<?> call) {
        Endpoint admin = Endpoint.parse(node.adminAddress())
                .with(Credentials.NONE.changed(
                        of.operator().publicAuthority(),
                        new Credentials.User(of.operator().token(), null, null)));
        assertThatThrownBy(() -> ClusterConnection.readOnce(admin, Patience.LIMIT, call))
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        refused -> assertThat(refused.exitCode()).isEqualTo(ExitCode.DENIED));
    }

    @Test
    void theNightlyJobOfAnEmptyClusterAtTheSameAddressLeavesTheLastCopy() throws Exception {
        try (Cluster cluster = Cluster.start(folder.resolve("cluster"), plan(1, "store"))) {
            ClusterNode node = cluster.node(1);
            succeeds(cluster, "put order paid");
            succeeds(cluster, "snapshot create last --upload --keep 1s");
            startEmpty(node);
            succeeds(cluster, "cluster init --slots 16" + PATIENT);
            AtomicInteger nights = new AtomicInteger();
            Polls.sparingly("the job has pruned")
                    .until(() -> succeeds(
                                    cluster, "snapshot create night" + nights.incrementAndGet() + " --upload --keep 1s")
                            .err()
                            .contains("removed the expired"));
            succeeds(cluster, "snapshot verify last");

            // Without these two files, a node with records waits like an empty one.
            node.stop();
            Files.delete(node.folder().resolve("data/identity"));
            Files.delete(node.folder().resolve("data/joined"));
            node.start();
            assertComplains(
                    kvctl(cluster, "cluster init --from-snapshot last" + PATIENT),
                    5,
                    "has the records of a former node");

            startEmpty(node);
            succeeds(cluster, "cluster init --from-snapshot last" + PATIENT);
            assertThat(succeeds(cluster, "get order").out()).isEqualTo("paid\n");
        }
    }

    @Test
    void theNightlyJobSparesASnapshotUnderItsRestoreAndItsRemovalEndsThat() throws Exception {
        try (Cluster living = Cluster.start(folder.resolve("living"), plan(1, "store"));
                Cluster fresh = Cluster.prepare(folder.resolve("fresh"), plan(1, "store"))) {
            succeeds(living, "snapshot create saturday --upload --keep 1s");
            // The damage keeps the restore from ending.
            flipTablesOf("n1");
            StoreCommands.startWaiting(fresh, living);
            String restore = "cluster init --from-snapshot saturday";
            Polls.sparingly("the node has tried to fetch")
                    .until(() -> kvctl(fresh, restore + " --wait 1ms").err().contains("checksum"));

            AtomicInteger nights = new AtomicInteger();
            Polls.sparingly("the job has met the restore")
                    .until(() -> succeeds(
                                    living, "snapshot create night" + nights.incrementAndGet() + " --upload --keep 1s")
                            .err()
                            .contains("because a restore reads it"));

            succeeds(living, "snapshot rm --stored saturday --yes");
            fresh.node(1).abandon();
            fresh.node(1).awaitEnd();
            fresh.node(1).start();
            assertComplains(kvctl(fresh, restore + PATIENT), 4, "was removed from the store");
        }
    }

    private static void startEmpty(ClusterNode node) throws IOException, InterruptedException {
        node.abandon();
        node.awaitEnd();
        node.wipe();
        node.start();
    }

    @Test
    void aPartThatHasRottedUnnoticedHoldsUpTheRestoreUntilTheOperatorGivesItUp() throws Exception {
        try (Cluster lost = Cluster.prepare(folder.resolve("lost"), plan(3, "store"));
                Cluster fresh = Cluster.prepare(folder.resolve("fresh"), plan(3, "store"))) {
            lost.configure(1, plan(3, "unshared"));
            lost.start();
            lost.createBucket("names", "--type", "linearizable", "--index", "by-city partition=city");
            succeeds(lost, "put order paid --w 3");
            StoreCommands.awaitRecovered(lost);
            assertComplains(
                    kvctl(lost, "snapshot create friday --upload"),
                    5,
                    "was not stored",
                    "n2: it has sent its part",
                    "one that they share");
            StoreCommands.assertNoLocalParts(lost);
            lost.configure(1, plan(3, "store"));
            lost.restartInThisJvm(lost.node(1));
            StoreCommands.awaitRecovered(lost);
            succeeds(lost, "snapshot create saturday --upload");
            flipTablesOf("n2");
            flipTablesOf("n3");

            StoreCommands.startWaiting(fresh, lost);
            String restore = "cluster init --from-snapshot saturday --fence-above " + FENCE;
            Polls.sparingly("both have found the damage")
                    .untilAsserted(() -> assertThat(
                                    kvctl(fresh, restore + " --wait 1ms").err())
                            .containsPattern("n2 at .*checksum.*\n.*n3 at .*checksum")
                            .contains("--without n2,n3"));
            assertComplains(kvctl(fresh, restore + " --without n2,n3" + PATIENT), 6, "may be lost", "--unsafe");
            assertComplains(
                    kvctl(fresh, restore + " --without n2,n3 --unsafe" + PATIENT), 6, "indexes of names", "a new plan");
            assertComplains(kvctl(lost, "snapshot verify saturday"), 1, "do not suffice");
            flipTablesOf("n3");
            assertComplains(kvctl(lost, "snapshot verify saturday"), 9, "n2: ", "suffice for a restore");
            ClusterNode third = fresh.nodes().stream()
                    .filter(node -> node.logText().contains("becomes n3"))
                    .findFirst()
                    .orElseThrow();
            third.abandon();
            third.awaitEnd();
            third.start();
            succeeds(fresh, restore + " --without n2" + PATIENT);

            StoreCommands.awaitRecovered(fresh);
            assertThat(succeeds(fresh, "get order --r 3").out()).isEqualTo("paid\n");
            try (QuorateClient client = lost.authorize(
                            Starvation.patientClient().seeds(fresh.seeds()))
                    .build()) {
                assertThat(WrittenRounds.fence(client)).isGreaterThan(FENCE);
            }
        }
    }

    private void flipTablesOf(String node) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("store"))) {
            Path tables = files.filter(file -> file.toString().matches(".*/saturday\\." + node + "\\..*\\.mdb"))
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(tables);
            bytes[bytes.length / 2] ^= 1;
            Files.write(tables, bytes);
        }
    }
}
