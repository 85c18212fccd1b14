package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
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
import dev.quorate.integration.sdk.DriverProcess;
import dev.quorate.integration.sdk.FormerSdks;
import dev.quorate.integration.security.Securing;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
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
import dev.quorate.sdk.Consistency;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.ScanOptions;
import dev.quorate.sdk.Transaction;
import dev.quorate.sdk.WriteOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of each {@link FormerRelease} are replaced one by one under load. As in a rolling restart, only a stall may fail a request, and only a few. */
@Alone
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class RollingUpgradeIT {
    private static final int OPERATIONS = 300;
    private static final Duration POLL = Duration.ofMillis(250);
    private static final int UNTOUCHED_KEYS = 100;

    /** A fault that hits a third of all keys misses so many once in 3,000 times. */
    private static final int KEYS_AT_ONE_NODE = 20;

    private static final ReadOptions LOCAL = ReadOptions.DEFAULT.withConsistency(Consistency.LOCAL_QUORUM);

    private static final WriteOptions EXPIRING = WriteOptions.DEFAULT.withExpireAfter(Duration.ofHours(1));

    private final Path folder;

    private final List<String> countingKeys =
            IntStream.range(0, 30).mapToObj(key -> "key" + key).collect(Collectors.toCollection(ArrayList::new));

    RollingUpgradeIT(@TempDir Path folder) {
        this.folder = folder;
    }

    /** The cluster has TLS, a user and two event loops on each node. */
    @Test
    void aClusterThatTheReleaseWithoutTypesFoundedGoesForwardAndBack() throws Exception {
        String previous = FormerRelease.WITHOUT_TYPES.classPath();
        Cluster cluster = Cluster.prepare(folder, ClusterPlan.of(3, Trial.SEED).withSettings(Trial.PROMPT_HINTS));
        cluster.nodes().forEach(node -> node.install(previous));
        try (Trial trial = Trial.start("upgrade from the release without types", cluster, 4);
                QuorateClient client = cluster.client()) {
            Bucket<byte[]> bucket = client.bucket("default");
            Starvation.outlast(() -> bucket.put("expiring", new byte[1], EXPIRING));
            assertThat(cluster.nodes()).allSatisfy(node -> {
                assertThat(node.cluster().getLevel()).isLessThan(Feature.RUNS.level());
                assertThat(node.metric("loops")).isEqualTo(2);
            });
            Map<String, String> untouched = writeOnce(client, "before the upgrade");
            for (ClusterNode node : cluster.nodes()) {
                replace(trial, node, Programs.THIS_RELEASE, node.number() == 2);
            }

            ClusterNode back = cluster.node(3);
            goBack(trial, back, previous);
            untouched.putAll(writeOnce(client, "with both releases"));
            assertThat(cluster.kvctl("bucket", "create", "counter", "--type", "counter")
                            .err())
                    .contains("kvctl cluster upgrade");
            replace(trial, back, Programs.THIS_RELEASE);

            trial.phase("the level is raised, and the nodes convert");
            raiseTheLevel(trial);
            untouched.putAll(writeOnce(client, "at the new level"));
            await("the conversion to sorted runs")
                    .pollInterval(POLL)
                    .until(() -> cluster.nodes().stream().allMatch(node -> node.metric("storage_only_runs") == 1));
            trial.goOnFor(OPERATIONS);
            assertServesTypes(cluster, client);
            assertAnEarlierSdkUsesGroups(cluster, client);
            assertThat(bucket.scan(ScanOptions.DEFAULT.withPrefix("expiring"))).hasSize(1);
            trial.endLoad();
            trial.awaitEqual();
            trial.judge();
            awaitEveryReplicaHolds(cluster, untouched);
        }
    }

    /**
     * The cluster has TLS, a user, two event loops and all bucket types. Only the new nodes announce shares, so the two releases order a key's owners
     * differently, and the coordinators of a linearizable key are rivals.
     */
    @Test
    void aClusterOfTheReleaseWithoutSharesGoesForwardAndBack() throws Exception {
        String previous = FormerRelease.WITHOUT_SHARES.classPath();
        Cluster cluster = Cluster.prepare(folder, ClusterPlan.of(3, Trial.SEED).withSettings(Trial.PROMPT_HINTS));
        cluster.nodes().forEach(node -> node.install(previous));
        try (Trial trial = Trial.start("upgrade from the release without shares", cluster, 4);
                QuorateClient client = cluster.client()) {
            TypedWrites.createBuckets(cluster);
            trial.useEveryType();
            assertThat(cluster.node(1).metric("loops")).isEqualTo(2);
            Bucket<byte[]> numbers = client.bucket("linearizable");
            for (int number = 1; number <= 3; number++) {
                replace(trial, cluster.node(number), Programs.THIS_RELEASE);
                assertEachKeyCountsTo(number, numbers);
            }
            assertRefusesASeparator(cluster.node(1));
            replace(trial, cluster.node(1), previous);
            assertEachKeyCountsTo(4, numbers);
            // That release could not read the record if its expiry had milliseconds.
            for (int key = 0; key < 30; key++) {
                String name = "expiring" + key;
                Starvation.outlast(() -> numbers.put(name, new byte[1], EXPIRING));
                assertThat(numbers.get(name).expiresAt().orElseThrow().getNano())
                        .isZero();
            }

            replace(trial, cluster.node(1), Programs.THIS_RELEASE);
            trial.phase("the level is raised");
            cluster.upgrade();
            assertThat(cluster.node(1).cluster().getLevel()).isEqualTo(Feature.LATEST_LEVEL);
            assertEachKeyCountsTo(5, numbers);
            trial.endLoad();
            trial.awaitEqual();
            trial.judge();
        }
    }

    /** The writes of latest values and sets have windows at the new nodes, and none at the others. */
    @Test
    void aClusterOfTheReleaseWithoutWindowsGoesForwardAndBack() throws Exception {
        goForwardAndBackWithAGateway("upgrade from the release without windows", FormerRelease.WITHOUT_WINDOWS);
    }

    @Test
    void aClusterOfTheReleaseWithoutRescuesGoesForwardAndBack() throws Exception {
        goForwardAndBackWithAGateway("upgrade from the release without rescues", FormerRelease.WITHOUT_RESCUES);
    }

    @Test
    void aClusterOfTheReleaseWithoutTransactionsGoesForwardAndBack() throws Exception {
        goForwardAndBackWithAGateway(
                "upgrade from the release without transactions", FormerRelease.WITHOUT_TRANSACTIONS);
    }

    @Test
    void aClusterOfThePreviousReleaseGoesForwardAndBack() throws Exception {
        goForwardAndBackWithAGateway("upgrade from the previous release", FormerRelease.PREVIOUS);
    }

    /** The cluster has TLS, a user, two event loops, all bucket types and a gateway of its release. */
    private void goForwardAndBackWithAGateway(String name, FormerRelease release) throws Exception {
        String previous = release.classPath();
        List<String> previousKvctl = FormerKvctl.commandOf(release);
        Cluster cluster = Cluster.prepare(folder, ClusterPlan.of(3, Trial.SEED).withSettings(Trial.PROMPT_HINTS));
        cluster.nodes().forEach(node -> node.install(previous));
        try (Trial trial = Trial.start(name, cluster, 2);
                QuorateClient client = cluster.client();
                GatewayWrites redis = new GatewayWrites(trial, folder)) {
            TypedWrites.createBuckets(cluster);
            trial.useEveryType();
            if (release == FormerRelease.PREVIOUS) {
                trial.reviseEveryType();
            }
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
            if (release.compareTo(FormerRelease.WITHOUT_TRANSACTIONS) <= 0) {
                assertRefusesTransactions(cluster, client);
            }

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

    private static void assertRefusesTransactions(Cluster cluster, QuorateClient client) {
        assertThatThrownBy(() -> transfer(client, "too early").commit()).hasMessageContaining("kvctl cluster upgrade");
        assertThat(cluster.kvctl("txn", "--bucket", "linearizable", "--incr", "ann=1")
                        .err())
                .contains("kvctl cluster upgrade");
    }

    private static Transaction transfer(QuorateClient client, String id) {
        Bucket<byte[]> accounts = client.bucket("linearizable");
        return client.transaction()
                .increment(accounts, "ann", -1)
                .increment(accounts, "bob", 1)
                .requestId(id);
    }

    /** A key drops out if a starved node leaves the outcome of its increment unknown. */
    private void assertEachKeyCountsTo(long expected, Bucket<byte[]> numbers) {
        int before = countingKeys.size();
        countingKeys.removeIf(key -> {
            Optional<Long> answer = Starvation.answerOf(numbers.incrementAsync(key, 1));
            answer.ifPresent(number -> assertThat(number).as(key).isEqualTo(expected));
            return answer.isEmpty();
        });
        Budget.judgeCount("increments without an answer", before - countingKeys.size(), Budget.FAILURES);
        assertThat(countingKeys).isNotEmpty();
    }

    /** From the oldest release. Afterwards the cluster gets TLS, see {@link Securing}. */
    @Test
    void nodesGoForwardAndBackUntilTheLevelIsRaised() throws Exception {
        String former = FormerRelease.OLDEST.classPath();
        Cluster cluster = Cluster.prepare(
                folder, ClusterPlan.plaintextAtLevelOne(3, Trial.SEED).withSettings(Trial.PROMPT_HINTS));
        cluster.nodes().forEach(node -> node.install(former));
        // The former release ignores it. So nodes with several loops meet that release, and n3 goes back to it.
        cluster.node(1).launchedBy("env", "QUORATE_LOOPS=4");
        cluster.node(3).launchedBy("env", "QUORATE_LOOPS=3");
        try (Trial trial = Trial.start("upgrade", cluster, 4);
                QuorateClient client = cluster.client()) {
            Bucket<byte[]> bucket = client.bucket("default");
            for (ClusterNode node : cluster.nodes()) {
                replace(trial, node, Programs.THIS_RELEASE, node.hasLauncher());
            }
            assertThatThrownBy(() -> bucket.get("k", LOCAL)).hasMessageContaining("kvctl cluster upgrade");
            assertThatThrownBy(() -> bucket.put("k", new byte[1], EXPIRING))
                    .hasMessageContaining("kvctl cluster upgrade");

            ClusterNode back = cluster.node(3);
            goBack(trial, back, former);
            assertRefusesTheUpgrade(cluster, back);
            replace(trial, back, Programs.THIS_RELEASE);

            trial.phase("the level is raised");
            cluster.upgrade();
            assertThat(bucket.get("k", LOCAL).report().nodes()).hasSize(2);
            Starvation.outlast(() -> bucket.put("expiring", new byte[1], EXPIRING));
            assertThat(bucket.scan(ScanOptions.DEFAULT.withPrefix("expiring"))).hasSize(1);
            trial.goOnFor(OPERATIONS);

            trial.phase("the former release is refused");
            isRefused(trial, back, former);

            new Securing(trial, folder).run(client);
            trial.endLoad();
            trial.awaitEqual();
            trial.judge();
        }
    }

    /** The load overwrites its keys all the time, which would hide a lost record. These keys are never written again. */
    private static Map<String, String> writeOnce(QuorateClient client, String when) {
        Map<String, String> values = new TreeMap<>();
        for (int number = 0; number < UNTOUCHED_KEYS; number++) {
            // Up to 4 kB, because large records are stored apart.
            values.put(when + " " + number, number + "x".repeat(40 * number));
        }
        Bucket<String> bucket = client.bucket("default", Codec.utf8());
        Starvation.outlastEach(List.copyOf(values.keySet()), key -> bucket.putAsync(key, values.get(key)));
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

    /** The client has been running since before the upgrade. */
    private static void assertServesTypes(Cluster cluster, QuorateClient client) {
        TypedWrites.createBuckets(cluster);
        Starvation.outlast(() -> client.bucket("latest").put("k", new byte[] {7}));
        Starvation.outlast(() -> {
            client.bucket("set").add("k", "item");
            return true;
        });
        assertThat(client.bucket("latest").get("k").value()).containsExactly(7);
        assertThat(client.bucket("set").members("k")).containsExactly("item");
        assertThat(incrementANewKey(client.bucket("linearizable"), 2)).isEqualTo(2);
        assertThat(incrementANewKey(client.bucket("counter"), 3)).isEqualTo(3);
    }

    /** An increment without an answer may have been applied, so the next one takes another key. */
    private static long incrementANewKey(Bucket<byte[]> bucket, long amount) {
        AtomicInteger keys = new AtomicInteger();
        return Repetitions.until(
                        "an increment",
                        () -> Starvation.answerOf(bucket.incrementAsync("k" + keys.incrementAndGet(), amount)),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** kvctl checks the level by itself, so this asks the node. */
    private static void assertRefusesASeparator(ClusterNode node) {
        CreateBucketRequest.Builder request = CreateBucketRequest.newBuilder();
        request.getBucketBuilder().setName("chats").setSeparator(ByteString.copyFromUtf8("/"));
        assertThatThrownBy(() -> node.askAdmin(
                        channel -> BucketServiceGrpc.newBlockingStub(channel).createBucket(request.build())))
                .hasMessageContainingAll("A bucket with a separator", "kvctl cluster upgrade");
    }

    /** It hashes whole keys, so its calls may take one more hop, and it would skip keys when it resumes a scan. */
    private void assertAnEarlierSdkUsesGroups(Cluster cluster, QuorateClient client) throws Exception {
        cluster.createBucket("chats", "--separator", "/");
        try (DriverProcess previous = FormerSdks.unpack(FormerRelease.WITHOUT_SHARES, folder.resolve("sdks"))
                .javaSdk()) {
            JsonObject connect = step("connect", "");
            JsonArray seeds = new JsonArray();
            seeds.add(cluster.seeds(List.of(1)));
            connect.add("seeds", seeds);
            connect.addProperty("ca", cluster.operator().publicAuthority().toString());
            connect.addProperty("token", cluster.operator().token());
            previous.perform(connect);
            for (int number = 0; number < 10; number++) {
                String key = "chat" + number + "/1";
                JsonObject put = outlast(previous, step("put", key));
                assertThat(put.keySet()).as("%s", put).contains("written");
                assertThat(outlast(previous, step("get", key)).get("value")).hasToString("\"hello\"");
                assertThat(client.bucket("chats", Codec.utf8()).get(key).value())
                        .isEqualTo("hello");
            }
            assertThat(outlast(previous, step("scan", "")).toString()).contains("WRONG_BUCKET_TYPE", "upgrade the SDK");
        }
    }

    /** That SDK makes only five attempts, which a starved node can all refuse. It also refuses earlier SDKs while it limps. */
    private static JsonObject outlast(DriverProcess driver, JsonObject step) {
        return Repetitions.until(
                step.toString(),
                () -> Polls.sparingly("no node limps")
                        .pollInSameThread()
                        .until(
                                () -> driver.perform(step),
                                result -> !reasonOf(result).equals("NODE_DRAINING")),
                result -> !Starvation.explainsReason(reasonOf(result)));
    }

    private static String reasonOf(JsonObject result) {
        return result.has("error") ? result.get("error").getAsString() : "";
    }

    private static JsonObject step(String op, String key) {
        JsonObject step = JsonParser.parseString("{client: a, bucket: chats, codec: text, value: hello}")
                .getAsJsonObject();
        step.addProperty("op", op);
        step.addProperty("key", key);
        // The first step also loads the classes of a new JVM.
        step.addProperty("timeout", QuorateClient.LONGEST_TIMEOUT.toMillis());
        return step;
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
