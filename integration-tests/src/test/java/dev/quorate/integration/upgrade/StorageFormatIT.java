package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.quorate.core.ring.Feature;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.StalledPeers;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.ScanOptions;
import dev.quorate.sdk.Sibling;
import dev.quorate.sdk.Versioned;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Migrates and opens data of each storage format. Never write an archive anew: a new format gets one of its own. */
@ExtendWith(NodeLogs.class)
final class StorageFormatIT {
    private static final Path ARCHIVES = Path.of(System.getProperty("repository"), "integration-tests/src/test/data");

    private static final ReadOptions ALL = ReadOptions.DEFAULT.withR(3);

    @TempDir
    private Path folder;

    private Cluster cluster;

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** Commit 2a308ad wrote three nodes. Node n3 was away when {@code key-2} and {@code key-3} were rewritten. */
    @Test
    void readsAndChangesDataOfFormat1() throws Exception {
        open("1", 3);

        kvctl("hints", "wait");

        try (QuorateClient client = cluster.client()) {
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

            upgrade();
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
        open("1", 3);
        assertThat(kvctl("key", "inspect", "doomed", "-o", "json")).contains("\"deleted\":true");
        kvctl("cluster", "upgrade", "--yes");

        await().atMost(Duration.ofMinutes(25))
                .pollInterval(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(kvctl("key", "inspect", "doomed", "-o", "json"))
                        .doesNotContain("\"present\":true", "\"answered\":false"));
        assertThat(kvctl("scan", "--keys-only").lines()).hasSize(400);
    }

    /** Commit 7412a203 wrote one node. The value of {@code alice} expires in 2035. */
    @Test
    void keepsTheBucketsAndExpiriesOfFormat3() throws Exception {
        open("3", 1);
        upgrade();

        assertThat(kvctl("scan")).as("without the deleted and the expired key").isEqualTo("kept\tforever\n");
        assertThat(kvctl("get", "alice", "--bucket", "sessions", "-o", "json"))
                .contains("\"value\":\"here\"", "\"expires\":\"2035-03-13T19:34:46Z\"");
        assertThat(kvctl("bucket", "ls"))
                .containsPattern("sessions +1000 .* 3000d +3650d")
                .doesNotContain("gone");
        assertThat(kvctl("bucket", "create", "gone")).as("1001 was dropped").containsPattern("gone +1002 ");
    }

    /** Commit 384207b5 wrote one node, and a user who may read the keys that begin with "ke". */
    @Test
    void keepsTheUsersOfFormat4() throws Exception {
        open("4", 1);
        upgrade();
        Files.writeString(folder.resolve("shop.token"), "qt_a_3JYobBINovDmaShkLXMF9AJqlcdJlrpvUQ-Rk8Haw");

        assertThat(kvctl("user", "ls")).containsPattern("shop +read default/ke +1 ");
        assertThat(kvctl("get", "kept", "--token-file", "shop.token")).isEqualTo("forever\n");
        assertThat(kvctl("get", "other")).isEqualTo("key\n");
    }

    /** Commit 82a7513f wrote one node. */
    @Test
    void keepsTheAutoscalingSettingsOfFormat5() throws Exception {
        open("5", 1);
        upgrade();
        assertThat(kvctl("autoscale", "status"))
                .contains("least 1, most 7, capacity 4321, target 0.55, join-after 45s, leave-after 3h");
        assertThat(kvctl("get", "kept")).isEqualTo("forever\n");
    }

    /** Commit c2bc0242 wrote one node. Its counter was deleted once, and its set has lost an item. */
    @Test
    void keepsTheBucketTypesAndDictionariesOfFormat6() throws Exception {
        open("6", 1);
        upgrade();

        assertThat(kvctl("get", "k", "--bucket", "latest")).isEqualTo("new\n");
        assertThat(kvctl("get", "k", "--bucket", "linearizable", "-o", "json"))
                .contains("\"value\":\"holder\"", "\"version\":\"1025\"");
        assertThat(kvctl("incr", "k", "--bucket", "counter")).isEqualTo("42\n");
        assertThat(kvctl("set", "members", "k", "--bucket", "set")).isEqualTo("book\nlamp\n");
        assertThat(kvctl("get", "k", "--bucket", "packed")).contains("\"customer\":\"c7919\"");
        assertThat(kvctl("bucket", "ls")).containsPattern("packed .* yes +siblings, local");
    }

    /** Commit 7e80c1c7 wrote one node. A newer run replaces {@code key-1} and deletes {@code key-2}. */
    @Test
    void keepsTheRunsAndTheFeedOfFormat7() throws Exception {
        open("7", 1);

        assertThat(kvctl("scan", "--prefix", "key-").lines())
                .hasSize(399)
                .contains("key-1\tnewer", "key-400\tvalue-400");
        assertThat(kvctl("get", "large")).contains("large ".repeat(1000));
        assertThat(kvctl("watch", "--bucket", "carts", "--existing", "--until-complete"))
                .contains("book", "lamp");
    }

    /**
     * Commit ab42061c wrote one node, before the format had groups. The bucket {@code locks} was dropped and restored, and a later one, {@code gone}, was
     * dropped. The counter got its expiry at 40, and the feed of {@code carts} has been read.
     */
    @Test
    void keepsTheExactExpiriesAndDroppedVersionsOfFormat8() throws Exception {
        long versionInGone = 4_785_156_208_460_801L;
        open("8", 1);

        assertThat(kvctl("get", "k", "--bucket", "locks", "-o", "json"))
                .contains(
                        "\"value\":\"holder\"",
                        "\"version\":\"4503676936782849\"",
                        "\"expires\":\"2036-06-01T00:00:00.250Z\"");
        assertThat(kvctl("incr", "k", "--bucket", "calls", "-o", "json"))
                .contains("\"value\":\"42\"", "\"expires\":\"2035-03-17T14:55:39Z\"");
        assertThat(kvctl("watch", "--bucket", "carts", "--existing", "--until-complete"))
                .contains("book", "lamp");

        kvctl("bucket", "create", "gone", "--type", "linearizable");
        String counted = kvctl("incr", "k", "--bucket", "gone", "-o", "json");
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
    void keepsTheGroupsOfFormat8() throws Exception {
        open("8-groups", 1);

        assertThat(kvctl("query", "chat7/", "--reverse", "--bucket", "chats").lines())
                .hasSize(300)
                .startsWith("chat7/301\tonly in the log", "chat7/300\tmessage 300", "chat7/298\tmessage 298")
                .endsWith("chat7/001\tmessage 1");
        assertThat(kvctl("query", "club\037", "--bucket", "logs", "-o", "json"))
                .containsSubsequence(
                        "\"value\":\"first\"", "\"value\":\"second\"", "\"expires\":\"2036-06-01T00:00:00.250Z\"");
    }

    /** Commit b5d43e2d wrote one node. Both items name their calls, and that of the lamp was a repetition, which has left its mark. */
    @Test
    void keepsTheCallsAndMarksOfFormat9() throws Exception {
        open("9", 1);

        assertThat(kvctl("set", "members", "alice", "--bucket", "carts")).isEqualTo("book\nlamp\n");
        assertThat(kvctl("key", "inspect", "alice", "--bucket", "carts")).contains("2147483647.c38b9f31490666f9:[1-");

        kvctl("set", "remove", "alice", "book", "--bucket", "carts");
        assertThat(kvctl("set", "members", "alice", "--bucket", "carts")).isEqualTo("lamp\n");
    }

    /** Commit cc85d6a8 wrote three nodes, and gave up the disk of n3 between the two keys. The archive has the other two disks. */
    @Test
    void keepsTheVacantMemberAndItsSettingOfFormat9() throws Exception {
        open("9-vacant", 2);

        assertThat(kvctl("get", "cart")).isEqualTo("book\n");
        assertThat(kvctl("get", "order")).isEqualTo("lamp\n");
        assertThat(cluster.node(2).metric("members_vacant")).isEqualTo(1);
        assertThat(kvctl("autoscale", "status")).contains("replace-after 2h");
    }

    /** One node in the format of commit 1dbad0c5. Its ring notes that the bucket has always been local. */
    @Test
    void keepsTheAlwaysLocalBucketOfFormat10() throws Exception {
        open("10", 1);

        assertThat(kvctl("get", "lobby", "--bucket", "rooms")).isEqualTo("open\n");
        assertThat(kvctl("bucket", "ls")).contains("latest, local");
    }

    /** Commit 24c1639a wrote one node, which was killed amid transfers of 7 from each of 64 accounts to another. 14 keys are locked. */
    @Test
    void settlesTheLocksOfFormat11() throws Exception {
        open("11", 1);

        for (int pair = 0; pair < 64; pair++) {
            String received = kvctl("get", "to" + pair, "--bucket", "accounts");
            assertThat(Long.parseLong(received.strip()) % 7).isZero();
            assertThat(kvctl("get", "from" + pair, "--bucket", "accounts")).isEqualTo("-" + received);
        }
        assertThat(kvctl("mget", "owner", "--bucket", "accounts", "--atomic")).contains("Ann");
    }

    /** Commit 53be9564 wrote one node. Each counter has a base: that of {@code gone} is empty, and that of {@code window} got its expiry from an increment. */
    @Test
    void keepsTheBasesOfFormat12() throws Exception {
        open("12", 1);

        assertThat(kvctl("scan", "--bucket", "quotas").lines())
                .containsExactlyInAnyOrder("set\t102", "id\t9000000000000000001", "window\t41\t2035-03-24T13:48:42Z");
        assertThat(kvctl("incr", "id", "--bucket", "quotas")).isEqualTo("9000000000000000002\n");
        assertThat(kvctl("incr", "gone", "--bucket", "quotas")).isEqualTo("1\n");
        kvctl("put", "set", "7", "--bucket", "quotas");
        assertThat(kvctl("get", "set", "--bucket", "quotas")).isEqualTo("7\n");
    }

    /**
     * Commit 4b26fd7d wrote one node, which was killed with {@code dan} and the move of {@code bob} only in its log. The index {@code by-note} has long sort
     * keys, {@code by-tag} waits for a key with too many tags, and a fourth index was dropped.
     */
    @Test
    void keepsTheIndexesAndLongSortKeysOfFormat12() throws Exception {
        String shared = "k".repeat(600);
        open("12-indexes", 1);

        assertThat(kvctl("query", "p/", "--keys-only", "--bucket", "paths").lines())
                .containsExactly("p/a", "p/" + shared + "1", "p/" + shared + "2", "p/" + shared + "3", "p/z");
        assertThat(listedBy("by-city", "Oslo")).containsExactly("dan", "cat", "ann");
        assertThat(listedBy("by-city", "Bergen")).containsExactly("bob");
        assertThat(listedBy("by-note")).containsExactly("cat", "ann");
        assertThat(kvctl("index", "ls")).contains("by-tag").doesNotContain("by-name");

        kvctl("put", "ann", "{\"city\":\"Bergen\",\"age\":-1,\"tags\":[\"new\"]}", "--bucket", "users");
        kvctl("del", "crowded", "--bucket", "users");
        kvctl("index", "create", "by-tag", "--bucket", "users", "--partition", "tags");
        assertThat(listedBy("by-city", "Bergen")).containsExactly("ann", "bob");
        assertThat(listedBy("by-tag", "new")).containsExactlyInAnyOrder("ann", "cat");
    }

    private List<String> listedBy(String... indexAndValues) {
        Stream<String> command = Stream.of("index", "query", "--keys-only", "--bucket", "users");
        return kvctl(Stream.concat(command, Stream.of(indexAndValues)).toArray(String[]::new))
                .lines()
                .toList();
    }

    static void unpack(String format, Path into) throws IOException, InterruptedException {
        String archive =
                ARCHIVES.resolve("storage-format-" + format + ".tar.gz").toString();
        Ended ended = Programs.run(List.of("tar", "-xzf", archive), Map.of(), into, Patience.LIMIT);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
    }

    /** Starts the nodes of an archive in this JVM, with their own files but on free ports. */
    private void open(String format, int nodes) throws IOException, InterruptedException {
        cluster =
                Cluster.prepare(folder, ClusterPlan.plaintext(nodes, Trial.SEED).inThisJvm());
        unpack(format, folder);
        for (ClusterNode node : cluster.nodes()) {
            String yaml = Files.readString(node.configuration());
            for (ClusterNode member : cluster.nodes()) {
                yaml = yaml.replaceFirst(
                        "(?<=- id: " + member.id() + "\\n)    client: .*\\n    peer: .*\\n    admin: .*",
                        "    client: %s\n    peer: 127.0.0.1:%d\n    admin: %s"
                                .formatted(member.clientAddress(), member.peerPort(), member.adminAddress()));
            }
            assertThat(yaml).contains(node.clientAddress());
            if (Integer.parseInt(format.split("-", 2)[0]) < Feature.OLDEST_LEVEL) {
                assertThat(yaml).contains("\nstorage:\n");
                yaml = yaml.replace("\nstorage:\n", "\nstorage:\n  migrateTo: " + Feature.LATEST_LEVEL + "\n");
            }
            Files.writeString(node.configuration(), yaml + Trial.PROMPT_HINTS);
        }
        cluster.startWithoutUpgrade();
        await("the ring has the new addresses")
                .until(() -> cluster.node(1).cluster().getMembersList().stream()
                        .limit(nodes)
                        .map(Member::getClientAddress)
                        .collect(Collectors.joining(","))
                        .equals(cluster.seeds()));
    }

    private void upgrade() {
        kvctl("cluster", "upgrade", "--yes");
    }

    private String kvctl(String... arguments) {
        Map<String, String> environment =
                Map.of("KVCTL_ENDPOINTS", cluster.seeds(), "KVCTL_TIMEOUT", Patience.LIMIT.toSeconds() + "s");
        Ended ended = StalledPeers.outlast(() -> InProcessKvctl.run(folder, environment, arguments));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.out();
    }
}
