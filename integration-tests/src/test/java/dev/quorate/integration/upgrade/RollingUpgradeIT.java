package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quorate.core.ring.Feature;
import dev.quorate.integration.Alone;
import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.cluster.Replicas;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Load;
import dev.quorate.integration.load.Repetitions;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.load.TypedWrites;
import dev.quorate.integration.process.FormerRelease;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.StalledPeers;
import dev.quorate.integration.security.Securing;
import dev.quorate.proto.admin.v1.StageChangeRequest;
import dev.quorate.proto.admin.v1.StagedChange;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.sdk.ActionResult;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.Transaction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes of the {@link FormerRelease} are replaced one by one under load. As in a rolling restart, only a stall may fail a request, and only a few.
 * A cluster below the oldest level must go through that release, or be migrated.
 */
@Alone
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class RollingUpgradeIT {
    private static final int OPERATIONS = 300;
    private static final Duration POLL = Duration.ofMillis(250);
    private static final int UNTOUCHED_KEYS = 100;

    /** A fault that hits a third of all keys misses so many once in 3,000 times. */
    private static final int KEYS_AT_ONE_NODE = 20;

    private static final String JOIN_TOKEN = "a-token-of-this-test";

    private final Path folder;

    RollingUpgradeIT(@TempDir Path folder) {
        this.folder = folder;
    }

    /** The cluster has TLS, a user, two event loops, all bucket types and a gateway of its release. */
    @Test
    void aClusterOfThePreviousReleaseGoesForwardAndBack() throws Exception {
        String previous = FormerRelease.PREVIOUS.classPath();
        List<String> previousKvctl = FormerKvctl.commandOf(FormerRelease.PREVIOUS);
        Cluster cluster = Cluster.prepare(folder, ClusterPlan.of(3, Trial.SEED).withSettings(Trial.PROMPT_HINTS));
        cluster.nodes().forEach(node -> node.install(previous));
        try (Trial trial = Trial.start("upgrade from the previous release", cluster, 2);
                QuorateClient client = cluster.client();
                GatewayWrites redis = new GatewayWrites(trial, folder)) {
            TypedWrites.createBuckets(cluster);
            trial.useEveryType();
            trial.reviseEveryType();
            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(node.metric("loops")).isEqualTo(2));
            redis.start(previousKvctl);
            trial.alsoServe(redis::awaitAWrite);
            Map<String, String> untouched = writeOnce(client, "before the upgrade");
            for (ClusterNode node : cluster.nodes()) {
                replace(trial, node, Programs.THIS_RELEASE, node.number() == 2);
            }

            ClusterNode back = cluster.node(3);
            goBack(trial, back, previous);
            untouched.putAll(writeOnce(client, "with both releases"));
            assertRefusesTheUpgrade(cluster, back);
            replace(trial, back, Programs.THIS_RELEASE);

            trial.phase("the level is raised");
            raiseTheLevel(trial);
            redis.awaitAWrite();
            assertThat(Starvation.outlast(transfer(client, "at the new level")::commit))
                    .extracting(ActionResult::number)
                    .containsExactly(-1L, 1L);
            redis.moveToAGatewayOfThisRelease();
            trial.goOnFor(OPERATIONS);
            trial.endLoad();
            redis.judge();
            trial.awaitEqual();
            trial.judge();
            awaitEveryReplicaHolds(cluster, untouched);
        }
    }

    /** All clients write without a pause while the command runs, so that some writes meet nodes at both levels. */
    private static void raiseTheLevel(Trial trial) throws InterruptedException, ExecutionException {
        Cluster cluster = trial.cluster();
        FutureTask<Programs.Ended> command =
                new FutureTask<>(() -> StalledPeers.outlast(() -> cluster.kvctl("cluster", "upgrade", "--yes")));
        new Thread(command, "cluster-upgrade").start();
        trial.load().atFullSpeed(() -> {
            do {
                trial.serve();
            } while (!command.isDone());
        });
        Programs.Ended upgraded = command.get();
        assertThat(upgraded.exitCode()).as("%s", upgraded).isZero();
        Polls.sparingly("all nodes have the latest level")
                .until(() ->
                        cluster.nodes().stream().allMatch(node -> node.cluster().getLevel() == Feature.LATEST_LEVEL));
        trial.load().followTheLevelOf(cluster);
    }

    private static Transaction transfer(QuorateClient client, String id) {
        Bucket<byte[]> accounts = client.bucket("linearizable");
        return client.transaction()
                .increment(accounts, "ann", -1)
                .increment(accounts, "bob", 1)
                .requestId(id);
    }

    /** The cluster has founding files, and gets TLS after the upgrade, see {@link Securing}. */
    @Test
    void nodesGoForwardAndBackUntilTheLevelIsRaised() throws Exception {
        String previous = FormerRelease.PREVIOUS.classPath();
        Cluster cluster =
                Cluster.prepare(folder, ClusterPlan.plaintext(3, Trial.SEED).withSettings(Trial.PROMPT_HINTS));
        cluster.nodes().forEach(node -> node.install(previous));
        cluster.node(3).launchedBy("env", "QUORATE_LOOPS=3");
        try (Trial trial = Trial.start("upgrade", cluster, 4);
                QuorateClient client = cluster.client()) {
            Map<String, String> untouched = writeOnce(client, "before the upgrade");
            for (ClusterNode node : cluster.nodes()) {
                replace(trial, node, Programs.THIS_RELEASE, node.hasLauncher());
            }
            wipe(trial, cluster.node(1));

            ClusterNode back = cluster.node(3);
            goBack(trial, back, previous);
            assertRefusesTheUpgrade(cluster, back);
            replace(trial, back, Programs.THIS_RELEASE);

            trial.phase("the level is raised");
            cluster.upgrade();
            trial.load().followTheLevelOf(cluster);
            trial.goOnFor(OPERATIONS);
            awaitEveryReplicaHolds(cluster, untouched);

            trial.phase("the previous release is refused");
            isRefused(trial, back, previous);

            new Securing(trial, folder).run(client);
            trial.endLoad();
            trial.awaitEqual();
            trial.judge();
        }
    }

    /** Each refusal names the previous release as the next step, and that step works. */
    @Test
    void aClusterOfLevel1RefusesThisReleaseUntilThePreviousOneHasRaisedItsLevel() throws Exception {
        String previous = FormerRelease.PREVIOUS.classPath();
        try (Cluster cluster = Cluster.prepare(folder, planWithJoins())) {
            Map<String, String> untouched = startAtLevel1(cluster, previous);

            ClusterNode founder = cluster.node(3);
            assertThat(founder.stop()).isZero();
            assertThat(lastWordsWithThisRelease(founder))
                    .contains("has level 1,", "Nothing was changed", "install 1.4.0", "storage.migrateTo: 12");
            assertThat(founder.awaitEnd()).isEqualTo(2);
            startWith(cluster, founder, previous);

            assertThat(founder.stop()).isZero();
            founder.wipe();
            assertThat(lastWordsWithThisRelease(founder)).contains("install the release of the other nodes");
            startWith(cluster, founder, previous);

            assertThatThrownBy(() -> cluster.join(1, JOIN_TOKEN))
                    .hasMessageContainingAll("n4 ended", "install the release of the other nodes");
            startWith(cluster, cluster.node(4), previous);
            assertHaveLevel(cluster, 1);

            cluster.upgrade();
            for (ClusterNode node : cluster.nodes()) {
                cluster.restartInThisJvm(node);
            }
            assertHaveLevel(cluster, Feature.OLDEST_LEVEL);
            cluster.upgrade();
            assertHaveLevel(cluster, Feature.LATEST_LEVEL);
            awaitEveryReplicaHolds(cluster, untouched);
        }
    }

    @Test
    void migratedNodesRefuseOneThatIsLeftBehindUntilItIsMigratedToo() throws Exception {
        try (Cluster cluster = Cluster.prepare(folder, planWithJoins())) {
            Map<String, String> untouched = startAtLevel1(cluster, FormerRelease.PREVIOUS.classPath());
            List<ClusterNode> migrated = List.of(cluster.node(1), cluster.node(2));
            ClusterNode behind = cluster.node(3);
            migrate(cluster, cluster.node(1));
            cluster.awaitReady(List.of(cluster.node(1)));
            Polls.sparingly("n1 says why it does not use n3")
                    .untilAsserted(() -> assertThat(cluster.node(1).unreachableBecause(behind.id()))
                            .hasValueSatisfying(why -> assertThat(why).contains("storage.migrateTo")));

            migrate(cluster, cluster.node(2));
            cluster.awaitReady(migrated);
            try (QuorateClient client = Starvation.patientClient()
                    .seeds(cluster.seeds(List.of(1, 2)))
                    .build()) {
                untouched.putAll(writeOnce(client, "while n3 is left behind"));
            }
            assertThat(behind.cluster().getLevel()).isOne();
            assertThat(behind.unreachableBecause("n1")).isPresent();

            migrate(cluster, behind);
            cluster.awaitReady();
            cluster.upgrade();
            assertHaveLevel(cluster, Feature.LATEST_LEVEL);
            awaitEveryReplicaHolds(cluster, untouched);
        }
    }

    private static ClusterPlan planWithJoins() {
        return ClusterPlan.plaintext(3, Trial.SEED)
                .withSettings("joinToken: " + JOIN_TOKEN + "\n" + Trial.PROMPT_HINTS);
    }

    /** Returns the keys that it has written. The ring is changed once, so that the nodes have stored one. */
    private static Map<String, String> startAtLevel1(Cluster cluster, String previous) throws IOException {
        cluster.nodes().forEach(node -> node.install(previous));
        cluster.startWithoutUpgrade();
        changeRing(cluster, cluster.node(1), 2);
        assertHaveLevel(cluster, 1);
        // The SDKs of this release make no calls at that level.
        Map<String, String> values = valuesOf("at level 1");
        values.forEach((key, value) -> Replicas.put(cluster.node(1), key, value));
        awaitEveryReplicaHolds(cluster, values);
        return values;
    }

    private static String lastWordsWithThisRelease(ClusterNode node) throws Exception {
        int logged = node.logText().length();
        node.install(Programs.THIS_RELEASE);
        node.start();
        assertThat(node.awaitEnd()).isNotZero();
        return node.logText().substring(logged);
    }

    private static void startWith(Cluster cluster, ClusterNode node, String release) throws IOException {
        node.install(release);
        node.start();
        cluster.awaitReady();
    }

    private static void migrate(Cluster cluster, ClusterNode node) throws Exception {
        assertThat(node.stop()).isZero();
        cluster.configure(node.number(), cluster.plan().permittingMigration());
        node.moveIntoThisJvm();
        node.install(Programs.THIS_RELEASE);
        node.start();
    }

    private static void assertHaveLevel(Cluster cluster, int level) {
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.cluster().getLevel()).isEqualTo(level));
    }

    /** A founder with an empty disk begins with the first ring of its file. It must not raise the level, which would end the way back. */
    private static void wipe(Trial trial, ClusterNode founder) throws Exception {
        Cluster cluster = trial.cluster();
        // A hint for another node would be lost with the disk.
        Polls.sparingly("all hints are delivered").until(() -> cluster.sum("hints") == 0);
        trial.fault(founder.id() + " loses its disk");
        assertThat(founder.stop()).isZero();
        founder.wipe();
        founder.start();
        cluster.awaitReady();
        Polls.sparingly(founder.id() + " has recovered, and votes")
                .until(() -> founder.metric("recovering_slots") == 0 && founder.metric("ring_abstaining") == 0);
        trial.phase(founder.id() + " has recovered");
        assertHaveLevel(cluster, Feature.OLDEST_LEVEL);
    }

    /** The load overwrites its keys all the time, which would hide a lost record. These keys are never written again. */
    private static Map<String, String> writeOnce(QuorateClient client, String when) {
        Map<String, String> values = valuesOf(when);
        Bucket<String> bucket = client.bucket("default", Codec.utf8());
        Starvation.outlastEach(List.copyOf(values.keySet()), key -> bucket.putAsync(key, values.get(key)));
        return values;
    }

    private static Map<String, String> valuesOf(String when) {
        Map<String, String> values = new TreeMap<>();
        for (int number = 0; number < UNTOUCHED_KEYS; number++) {
            // Up to 4 kB, because large records are stored apart.
            values.put(when + " " + number, number + "x".repeat(40 * number));
        }
        return values;
    }

    /** Each key has its own wait, so that a late answer repeats only its inspection. */
    private static void awaitEveryReplicaHolds(Cluster cluster, Map<String, String> values) {
        values.forEach((key, value) -> Polls.sparingly("all replicas hold " + key)
                .pollInSameThread()
                .ignoreExceptionsMatching(Starvation::explains)
                .untilAsserted(() -> assertThat(
                                Replicas.inspect(cluster.node(1), key).getReplicasList())
                        .as(key)
                        .hasSize(Load.REPLICAS)
                        .allSatisfy(replica -> assertThat(replica.getSiblingsList())
                                .extracting(sibling -> sibling.getValue().toStringUtf8())
                                .containsOnly(value))));
    }

    private static void assertRefusesTheUpgrade(Cluster cluster, ClusterNode former) {
        assertThatThrownBy(() -> Changes.ask(
                        cluster.node(1), stub -> stub.upgradeCluster(UpgradeClusterRequest.getDefaultInstance())))
                .hasMessageContaining(former.id());
    }

    private static void replace(Trial trial, ClusterNode node, String release) throws Exception {
        replace(trial, node, release, !release.equals(Programs.THIS_RELEASE));
    }

    /** @param asProcess with the small heap and the launcher of the former node. That costs several times as much as a node in this JVM */
    private static void replace(Trial trial, ClusterNode node, String release, boolean asProcess) throws Exception {
        trial.phase(node.id() + (release.equals(Programs.THIS_RELEASE) ? " gets this release" : " goes back"));
        if (asProcess) {
            node.moveIntoAProcess();
        } else {
            node.moveIntoThisJvm();
        }
        trial.restart(node, release);
        trial.goOnFor(OPERATIONS);
        assertServesAlone(node, trial.budget());
    }

    /** An SDK hides the refusals of one node by going on to another. A client with plain stubs cannot. */
    private static void assertServesAlone(ClusterNode node, Budget budget) {
        for (int number = 0; number < KEYS_AT_ONE_NODE; number++) {
            ByteString key = ByteString.copyFromUtf8("at " + node.id() + " " + number);
            GetResponse found = Repetitions.despite(
                    "a put and a get at " + node.id(),
                    () -> node.askClientPort(channel -> {
                        var kv = KvServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Trial.TIMEOUT);
                        kv.put(PutRequest.newBuilder().setKey(key).setValue(key).build());
                        return kv.get(GetRequest.newBuilder().setKey(key).build());
                    }),
                    failure -> {
                        budget.charge("the client with stubs", failure);
                        return Starvation.explains(failure);
                    });
            budget.check();
            assertThat(found.getSiblingsList())
                    .extracting(sibling -> sibling.getValue())
                    .containsOnly(key);
        }
    }

    /** The former release has to read a ring that this one stored, and each has to accept one of the other. */
    private static void goBack(Trial trial, ClusterNode back, String former) throws Exception {
        Cluster cluster = trial.cluster();
        changeRing(cluster, cluster.node(1), 2);
        replace(trial, back, former);
        changeRing(cluster, back, 3);
        changeRing(cluster, cluster.node(1), 1);
    }

    private static void changeRing(Cluster cluster, ClusterNode asked, double weight) {
        StagedChange change = Changes.weight(cluster.node(2), weight);
        Changes.ask(
                asked,
                stub -> stub.stageChange(
                        StageChangeRequest.newBuilder().setChange(change).build()));
        await("all nodes have the change")
                .pollInterval(POLL)
                .untilAsserted(() -> assertThat(cluster.nodes())
                        .allSatisfy(
                                node -> assertThat(node.cluster().getMembers(1).getStaged())
                                        .isEqualTo(change)));
    }

    /** It does not start on its own data, and the others refuse it on an empty disk. Neither attempt harms the data. */
    private static void isRefused(Trial trial, ClusterNode node, String former) throws Exception {
        Cluster cluster = trial.cluster();
        node.stop();
        node.moveIntoAProcess();
        node.install(former);
        int logged = node.logText().length();
        node.start();
        assertThat(node.awaitEnd()).isNotZero();
        assertThat(node.logText().substring(logged)).contains("storage format " + Feature.LATEST_LEVEL);

        ClusterPlan plan = cluster.plan();
        cluster.configure(
                node.number(), plan.withStorage(Path.of("empty"), plan.storage().settings()));
        node.start();
        await("the refusal")
                .pollInterval(POLL)
                .untilAsserted(() -> assertThat(node.logText().substring(logged))
                        .contains("level " + Feature.LATEST_LEVEL, "install"));
        assertThat(cluster.node(1).unreachableBecause(node.id())).isPresent();
        trial.serve();
        node.kill();

        cluster.configure(node.number(), plan);
        node.moveIntoThisJvm();
        node.install(Programs.THIS_RELEASE);
        node.start();
        cluster.awaitReady();
    }
}
