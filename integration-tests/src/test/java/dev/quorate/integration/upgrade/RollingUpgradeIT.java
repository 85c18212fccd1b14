package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.quorate.core.ring.Feature;
import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Replicas;
import dev.quorate.integration.load.Load;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.FormerRelease;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.sdk.DriverProcess;
import dev.quorate.integration.sdk.FormerSdks;
import dev.quorate.integration.security.Securing;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.StageChangeRequest;
import dev.quorate.proto.admin.v1.StagedChange;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Consistency;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.ScanOptions;
import dev.quorate.sdk.WriteOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of each {@link FormerRelease} are replaced one by one under load. As in a rolling restart, only a busy machine may fail a request. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class RollingUpgradeIT {
    private static final int OPERATIONS = 300;
    private static final Duration POLL = Duration.ofMillis(250);
    private static final int UNTOUCHED_KEYS = 100;
    private static final ReadOptions LOCAL = ReadOptions.DEFAULT.withConsistency(Consistency.LOCAL_QUORUM);

    private static final WriteOptions EXPIRING = WriteOptions.DEFAULT.withExpireAfter(Duration.ofHours(1));

    @TempDir
    private Path folder;

    private final List<String> countingKeys =
            IntStream.range(0, 30).mapToObj(key -> "key" + key).collect(Collectors.toCollection(ArrayList::new));

    /** The cluster has TLS, a user and two event loops on each node. */
    @Test
    void aClusterThatTheReleaseWithoutTypesFoundedGoesForwardAndBack() throws Exception {
        String previous = FormerRelease.WITHOUT_TYPES.classPath();
        Cluster cluster = Cluster.prepare(folder, ClusterPlan.of(3, Trial.SEED).withSettings(Trial.PROMPT_HINTS));
        cluster.nodes().forEach(node -> node.install(previous));
        try (Trial trial = Trial.start("upgrade from the release without types", cluster, 4);
                QuorateClient client = cluster.client()) {
            Bucket<byte[]> bucket = client.bucket("default");
            bucket.put("expiring", new byte[1], EXPIRING);
            assertThat(cluster.nodes()).allSatisfy(node -> {
                assertThat(node.cluster().getLevel()).isLessThan(Feature.RUNS.level());
                assertThat(node.metric("loops")).isEqualTo(2);
            });
            Map<String, String> untouched = writeOnce(client, "before the upgrade");
            for (ClusterNode node : cluster.nodes()) {
                replace(trial, node, Programs.THIS_RELEASE);
            }

            ClusterNode back = cluster.node(3);
            goBack(trial, back, previous);
            untouched.putAll(writeOnce(client, "with both releases"));
            assertThat(cluster.kvctl("bucket", "create", "counter", "--type", "counter")
                            .err())
                    .contains("kvctl cluster upgrade");
            replace(trial, back, Programs.THIS_RELEASE);

            trial.phase("the level is raised, and the nodes convert");
            cluster.administer("cluster", "upgrade", "--yes");
            untouched.putAll(writeOnce(client, "at the new level"));
            await("the conversion to sorted runs")
                    .pollInterval(POLL)
                    .until(() -> cluster.nodes().stream().allMatch(node -> node.metric("storage_only_runs") == 1));
            assertThat(back.cluster().getLevel()).isEqualTo(Feature.LATEST_LEVEL);
            trial.goOnFor(OPERATIONS);
            assertServesTypes(cluster, client);
            assertAnEarlierSdkUsesGroups(cluster, client);
            assertThat(bucket.scan(ScanOptions.DEFAULT.withPrefix("expiring"))).hasSize(1);
            trial.endLoad();
            trial.awaitEqual();
            trial.judge();
            await("all replicas hold the keys that were written once")
                    .pollInterval(POLL)
                    .untilAsserted(() -> assertEveryReplicaHolds(cluster, untouched));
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
                QuorateClient client = cluster.client();
                TypedWrites typed = TypedWrites.start(cluster, client)) {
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
            typed.judge();
            trial.awaitEqual();
            trial.judge();
        }
    }

    /** The writes of latest values and sets have windows at the new nodes, and none at the others. */
    @Test
    void aClusterOfThePreviousReleaseGoesForward() throws Exception {
        String previous = FormerRelease.PREVIOUS.classPath();
        Cluster cluster = Cluster.prepare(folder, ClusterPlan.of(3, Trial.SEED).withSettings(Trial.PROMPT_HINTS));
        cluster.nodes().forEach(node -> node.install(previous));
        try (Trial trial = Trial.start("upgrade from the previous release", cluster, 2);
                QuorateClient client = cluster.client();
                TypedWrites typed = TypedWrites.start(cluster, client)) {
            for (ClusterNode node : cluster.nodes()) {
                replace(trial, node, Programs.THIS_RELEASE);
            }
            trial.phase("the level is raised");
            cluster.upgrade();
            assertThat(cluster.node(1).cluster().getLevel()).isEqualTo(Feature.LATEST_LEVEL);
            trial.goOnFor(OPERATIONS);
            trial.endLoad();
            typed.judge();
            trial.awaitEqual();
            trial.judge();
        }
    }

    /** A key drops out if a starved node leaves the outcome of its increment unknown. */
    private void assertEachKeyCountsTo(long expected, Bucket<byte[]> numbers) {
        countingKeys.removeIf(key -> {
            Optional<Long> answer = Starvation.answerOf(numbers.incrementAsync(key, 1));
            answer.ifPresent(number -> assertThat(number).as(key).isEqualTo(expected));
            return answer.isEmpty();
        });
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
                replace(trial, node, Programs.THIS_RELEASE);
            }
            assertThatThrownBy(() -> bucket.get("k", LOCAL)).hasMessageContaining("kvctl cluster upgrade");
            assertThatThrownBy(() -> bucket.put("k", new byte[1], EXPIRING))
                    .hasMessageContaining("kvctl cluster upgrade");

            ClusterNode back = cluster.node(3);
            goBack(trial, back, former);
            assertThatThrownBy(cluster::upgrade).hasMessageContaining(back.id());
            replace(trial, back, Programs.THIS_RELEASE);

            trial.phase("the level is raised");
            cluster.upgrade();
            assertThat(bucket.get("k", LOCAL).report().nodes()).hasSize(2);
            bucket.put("expiring", new byte[1], EXPIRING);
            assertThat(bucket.scan(ScanOptions.DEFAULT.withPrefix("expiring"))).hasSize(1);
            trial.goOnFor(OPERATIONS);

            trial.phase("the former release is refused");
            isRefused(cluster, back, former);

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
        values.forEach(bucket::put);
        return values;
    }

    private static void assertEveryReplicaHolds(Cluster cluster, Map<String, String> values) {
        values.forEach((key, value) -> assertThat(
                        Replicas.inspect(cluster.node(1), key).getReplicasList())
                .as(key)
                .hasSize(Load.REPLICAS)
                .allSatisfy(replica -> assertThat(replica.getSiblingsList())
                        .extracting(sibling -> sibling.getValue().toStringUtf8())
                        .containsOnly(value)));
    }

    /** The client has been running since before the upgrade. */
    private static void assertServesTypes(Cluster cluster, QuorateClient client) {
        for (String type : List.of("latest", "linearizable", "counter", "set")) {
            cluster.createBucket(type, "--type", type);
        }
        client.bucket("latest").put("k", new byte[] {7});
        client.bucket("set").add("k", "item");
        assertThat(client.bucket("latest").get("k").value()).containsExactly(7);
        assertThat(client.bucket("set").members("k")).containsExactly("item");
        assertThat(client.bucket("linearizable").increment("k", 2)).isEqualTo(2);
        assertThat(client.bucket("counter").increment("k", 3)).isEqualTo(3);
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
                JsonObject put = previous.perform(step("put", key));
                assertThat(put.keySet()).as("%s", put).contains("written");
                assertThat(previous.perform(step("get", key)).get("value")).hasToString("\"hello\"");
                assertThat(client.bucket("chats", Codec.utf8()).get(key).value())
                        .isEqualTo("hello");
            }
            assertThat(previous.perform(step("scan", "")).toString()).contains("WRONG_BUCKET_TYPE", "upgrade the SDK");
        }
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
        trial.phase(node.id() + (release.equals(Programs.THIS_RELEASE) ? " gets this release" : " goes back"));
        // One upgraded node always has a process, with the small heap of the former one.
        if (release.equals(Programs.THIS_RELEASE) && node.number() != 2 && !node.hasLauncher()) {
            node.moveIntoThisJvm();
        } else {
            node.moveIntoAProcess();
        }
        trial.cluster().restartWith(node, release);
        trial.goOnFor(OPERATIONS);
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
    private static void isRefused(Cluster cluster, ClusterNode node, String former) throws Exception {
        node.stop();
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
        node.kill();

        cluster.configure(node.number(), plan);
        node.install(Programs.THIS_RELEASE);
        node.start();
        cluster.awaitReady();
    }
}
