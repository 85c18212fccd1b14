package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.quorate.integration.Quick;
import dev.quorate.integration.process.DevPorts;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.proto.admin.v1.GetNodeMetricsRequest;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.ScanOptions;
import dev.quorate.sdk.Sibling;
import dev.quorate.sdk.Versioned;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Opens data of each storage format, and converts it to sorted runs. Never write an archive anew: a new format gets one of its own. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@ExtendWith(DevPorts.class)
final class StorageFormatIT {
    private static final Path REPOSITORY = Path.of(System.getProperty("repository"));
    private static final String KVCTL = REPOSITORY.resolve("kvctl").toString();
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ReadOptions ALL = ReadOptions.DEFAULT.withR(3);

    /** A line of {@code dev up}, with the addresses for clients and for administration. */
    private static final Pattern NODE = Pattern.compile("(?m)^n\\d +(127\\S+) +\\S+ +(127\\S+)");

    @TempDir
    private Path folder;

    @AfterEach
    void nothingIsLeftRunning() throws Exception {
        run(KVCTL, "dev", "down");
    }

    /** Commit 2a308ad wrote three nodes. Node n3 was away when {@code key-2} and {@code key-3} were rewritten. */
    @Test
    @Quick
    void readsAndChangesDataOfFormat1() throws Exception {
        run("tar", "-xzf", REPOSITORY + "/integration-tests/src/test/data/storage-format-1.tar.gz");
        String started = run(KVCTL, "dev", "up");
        Matcher first = NODE.matcher(started);
        assertThat(first.find()).as("the address of n1").isTrue();
        run(KVCTL, "hints", "wait");

        try (QuorateClient client = QuorateClient.builder()
                .seeds(first.group(1))
                .requestTimeout(Duration.ofSeconds(20))
                .build()) {
            Bucket<String> store = client.bucket("default", Codec.utf8());
            for (int i = 2; i <= 400; i++) {
                assertThat(store.get("key-" + i, ALL).value())
                        .isEqualTo(i <= 3 ? "written while n3 was away" : "value of key " + i);
            }
            assertThat(store.get("doomed", ALL).isPresent()).isFalse();
            Versioned<String> conflict = store.get("key-1", ALL);
            assertThat(conflict.siblings().stream().map(Sibling::value)).containsExactlyInAnyOrder("left", "right");

            store.put("key-1", conflict.with("merged"));
            assertThat(store.get("key-1", ALL).value()).isEqualTo("merged");

            convert(started);
            assertThat(store.get("key-1", ALL).value()).isEqualTo("merged");
            assertThat(store.get("doomed", ALL).isPresent()).isFalse();
            assertThat(store.scan(ScanOptions.DEFAULT.withPrefix("key-"))).hasSize(400);
        }
    }

    /** At the real times; {@code CollectingNodesTest} has them shortened. */
    @Test
    @EnabledIfSystemProperty(named = "lifecycle.full", matches = "true")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void collectsTheTombstonesOfFormat1() throws Exception {
        run("tar", "-xzf", REPOSITORY + "/integration-tests/src/test/data/storage-format-1.tar.gz");
        run(KVCTL, "dev", "up");
        assertThat(run(KVCTL, "key", "inspect", "doomed", "-o", "json")).contains("\"deleted\":true");
        run(KVCTL, "cluster", "upgrade", "--yes");

        await().atMost(Duration.ofMinutes(25))
                .pollInterval(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(run(KVCTL, "key", "inspect", "doomed", "-o", "json"))
                        .doesNotContain("\"present\":true", "\"answered\":false"));
        assertThat(run(KVCTL, "scan", "--keys-only").lines()).hasSize(400);
    }

    /** Commit e79b3bf6 wrote two linked clusters while they were cut apart. East has its marks in LMDB; west was killed, and has them in its log. */
    @Test
    void sendsTheMarkedKeysOfFormat2() throws Exception {
        run("tar", "-xzf", REPOSITORY + "/integration-tests/src/test/data/storage-format-2.tar.gz");
        MatchResult east =
                NODE.matcher(run(KVCTL, "dev", "up")).results().findFirst().orElseThrow();
        run(KVCTL, "dev", "heal");
        for (String cluster : List.of("east", "west")) {
            assertThat(run(KVCTL, "get", "cart", "--cluster", cluster)).contains("book", "lamp");
            assertThat(run(KVCTL, "get", "before", "--cluster", cluster)).contains("the cut");
            String compared = await().atMost(PATIENCE)
                    .pollInSameThread()
                    .ignoreException(AssertionError.class)
                    .until(
                            () -> run(KVCTL, "link", "status", "--cluster", cluster),
                            status -> status.contains(" ago "));
            assertThat(compared).as("no comparison had to find a key").containsPattern("ago +0 keys");
        }
        run(KVCTL, "cluster", "upgrade", "--yes", "--cluster", "east");
        await().atMost(PATIENCE).until(() -> isConverted(east));
        assertThat(run(KVCTL, "get", "cart", "--cluster", "east")).contains("book", "lamp");
    }

    /** Commit 7412a203 wrote one node. The value of {@code alice} expires in 2035. */
    @Test
    void keepsTheBucketsAndExpiriesOfFormat3() throws Exception {
        run("tar", "-xzf", REPOSITORY + "/integration-tests/src/test/data/storage-format-3.tar.gz");
        convert(run(KVCTL, "dev", "up"));

        assertThat(run(KVCTL, "scan"))
                .as("without the deleted and the expired key")
                .isEqualTo("kept\tforever\n");
        assertThat(run(KVCTL, "get", "alice", "--bucket", "sessions", "-o", "json"))
                .contains("\"value\":\"here\"", "\"expires\":\"2035-03-13T19:34:46Z\"");
        assertThat(run(KVCTL, "bucket", "ls"))
                .containsPattern("sessions +1000 .* 3000d +3650d")
                .doesNotContain("gone");
        assertThat(run(KVCTL, "bucket", "create", "gone"))
                .as("1001 was dropped")
                .containsPattern("gone +1002 ");
    }

    /** Commit 384207b5 wrote one node, and a user who may read the keys that begin with "ke". */
    @Test
    void keepsTheUsersOfFormat4() throws Exception {
        run("tar", "-xzf", REPOSITORY + "/integration-tests/src/test/data/storage-format-4.tar.gz");
        convert(run(KVCTL, "dev", "up"));
        Files.writeString(folder.resolve("shop.token"), "qt_a_3JYobBINovDmaShkLXMF9AJqlcdJlrpvUQ-Rk8Haw");

        assertThat(run(KVCTL, "user", "ls")).containsPattern("shop +read default/ke +1 ");
        assertThat(run(KVCTL, "get", "kept", "--token-file", "shop.token")).isEqualTo("forever\n");
        assertThat(run(KVCTL, "get", "other")).isEqualTo("key\n");
    }

    /** Commit 82a7513f wrote one node. */
    @Test
    void keepsTheAutoscalingSettingsOfFormat5() throws Exception {
        run("tar", "-xzf", REPOSITORY + "/integration-tests/src/test/data/storage-format-5.tar.gz");
        convert(run(KVCTL, "dev", "up"));
        assertThat(run(KVCTL, "autoscale", "status"))
                .contains("least 1, most 7, capacity 4321, target 0.55, join-after 45s, leave-after 3h");
        assertThat(run(KVCTL, "get", "kept")).isEqualTo("forever\n");
    }

    /** Commit c2bc0242 wrote one node. Its counter was deleted once, and its set has lost an item. */
    @Test
    void keepsTheBucketTypesAndDictionariesOfFormat6() throws Exception {
        run("tar", "-xzf", REPOSITORY + "/integration-tests/src/test/data/storage-format-6.tar.gz");
        convert(run(KVCTL, "dev", "up"));

        assertThat(run(KVCTL, "get", "k", "--bucket", "latest")).isEqualTo("new\n");
        assertThat(run(KVCTL, "get", "k", "--bucket", "linearizable", "-o", "json"))
                .contains("\"value\":\"holder\"", "\"version\":\"1025\"");
        assertThat(run(KVCTL, "incr", "k", "--bucket", "counter")).isEqualTo("42\n");
        assertThat(run(KVCTL, "set", "members", "k", "--bucket", "set")).isEqualTo("book\nlamp\n");
        assertThat(run(KVCTL, "get", "k", "--bucket", "packed")).contains("\"customer\":\"c7919\"");
        assertThat(run(KVCTL, "bucket", "ls")).containsPattern("packed .* yes +siblings, local");
    }

    /** Commit 7e80c1c7 wrote one node. A newer run replaces {@code key-1} and deletes {@code key-2}. */
    @Test
    void keepsTheRunsAndTheFeedOfFormat7() throws Exception {
        run("tar", "-xzf", REPOSITORY + "/integration-tests/src/test/data/storage-format-7.tar.gz");
        run(KVCTL, "dev", "up");

        assertThat(run(KVCTL, "scan", "--prefix", "key-").lines())
                .hasSize(399)
                .contains("key-1\tnewer", "key-400\tvalue-400");
        assertThat(run(KVCTL, "get", "large")).contains("large ".repeat(1000));
        assertThat(run(KVCTL, "watch", "--bucket", "carts", "--existing", "--until-complete"))
                .contains("book", "lamp");
    }

    /**
     * Commit ab42061c wrote one node, before the format had groups. The bucket {@code locks} was dropped and restored, and a later one, {@code gone}, was
     * dropped. The counter got its expiry at 40, and the feed of {@code carts} has been read.
     */
    @Test
    void keepsTheExactExpiriesAndDroppedVersionsOfFormat8() throws Exception {
        long versionInGone = 4_785_156_208_460_801L;
        run("tar", "-xzf", REPOSITORY + "/integration-tests/src/test/data/storage-format-8.tar.gz");
        run(KVCTL, "dev", "up");

        assertThat(run(KVCTL, "get", "k", "--bucket", "locks", "-o", "json"))
                .contains(
                        "\"value\":\"holder\"",
                        "\"version\":\"4503676936782849\"",
                        "\"expires\":\"2036-06-01T00:00:00.250Z\"");
        assertThat(run(KVCTL, "incr", "k", "--bucket", "calls", "-o", "json"))
                .contains("\"value\":\"42\"", "\"expires\":\"2035-03-17T14:55:39Z\"");
        assertThat(run(KVCTL, "watch", "--bucket", "carts", "--existing", "--until-complete"))
                .contains("book", "lamp");

        run(KVCTL, "bucket", "create", "gone", "--type", "linearizable");
        String counted = run(KVCTL, "incr", "k", "--bucket", "gone", "-o", "json");
        assertThat(JsonParser.parseString(counted)
                        .getAsJsonObject()
                        .get("version")
                        .getAsLong())
                .as("a whole step above the dropped bucket")
                .isGreaterThan(versionInGone + (1L << 48));
    }

    /**
     * Commit 125de51e wrote one node, which was killed with {@code chat7/301} only in its log. The key {@code chat7/299} was deleted, and a third bucket
     * with a separator was dropped.
     */
    @Test
    @Quick
    void keepsTheGroupsOfFormat8() throws Exception {
        run("tar", "-xzf", REPOSITORY + "/integration-tests/src/test/data/storage-format-8-groups.tar.gz");
        run(KVCTL, "dev", "up");

        assertThat(run(KVCTL, "query", "chat7/", "--reverse", "--bucket", "chats")
                        .lines())
                .hasSize(300)
                .startsWith("chat7/301\tonly in the log", "chat7/300\tmessage 300", "chat7/298\tmessage 298")
                .endsWith("chat7/001\tmessage 1");
        assertThat(run(KVCTL, "query", "club\037", "--bucket", "logs", "-o", "json"))
                .containsSubsequence(
                        "\"value\":\"first\"", "\"value\":\"second\"", "\"expires\":\"2036-06-01T00:00:00.250Z\"");
    }

    /** Raises the level, and writes and reads until all nodes have converted their records. */
    private void convert(String started) throws Exception {
        List<MatchResult> nodes = NODE.matcher(started).results().toList();
        FutureTask<String> upgrade = new FutureTask<>(() -> run(KVCTL, "cluster", "upgrade", "--yes"));
        try (QuorateClient client = QuorateClient.builder()
                .seeds(nodes.get(0).group(1))
                .requestTimeout(Duration.ofSeconds(20))
                .build()) {
            Bucket<String> store = client.bucket("default", Codec.utf8());
            List<String> written = new ArrayList<>();
            new Thread(upgrade).start();
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(100))
                    .pollInSameThread()
                    .until(() -> {
                        String key = "meanwhile-" + written.size();
                        store.put(key, key);
                        written.add(key);
                        return upgrade.isDone()
                                && upgrade.get() != null
                                && nodes.stream().allMatch(StorageFormatIT::isConverted);
                    });
            for (String key : written) {
                assertThat(store.get(key).value()).isEqualTo(key);
                store.delete(key);
            }
        }
    }

    private static boolean isConverted(MatchResult node) {
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(node.group(2)).usePlaintext().build();
        try {
            return NodeServiceGrpc.newBlockingStub(channel)
                    .getNodeMetrics(GetNodeMetricsRequest.getDefaultInstance())
                    .getText()
                    .lines()
                    .anyMatch(line -> line.startsWith("quorate_storage_only_runs 1"));
        } finally {
            channel.shutdownNow();
        }
    }

    private String run(String... command) throws IOException, InterruptedException {
        Map<String, String> environment =
                Map.of("KVCTL_DEV_DIR", folder.toString(), "KVCTL_BUILD", "never", "KVNODE_BUILD", "never");
        Ended ended = Programs.run(List.of(command), environment, folder, Duration.ofMinutes(2));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.out();
    }
}
