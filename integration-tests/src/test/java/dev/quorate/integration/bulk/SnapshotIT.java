package dev.quorate.integration.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.proto.admin.v1.BeginSnapshotRequest;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Lease;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.server.app.Kvnode;
import dev.quorate.server.zstd.ZstdDictionary;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A snapshot of a secured cluster under load, restored at other addresses beside that cluster, with one part missing. */
@ExtendWith(NodeLogs.class)
final class SnapshotIT {
    private static final int ROUNDS_BEFORE = 30;

    /** Far above the size at which values go into files of their own. */
    private static final int LARGE_CHARS = 60_000;

    /** Whose keys are written with a put. */
    private static final List<String> PLAIN = List.of("default", "prices", "names", "messages", "packed");

    private final AtomicInteger rounds = new AtomicInteger();

    /** Increments that a starved node has left without an answer. */
    private final AtomicInteger doubtfulViews = new AtomicInteger();

    @TempDir
    private Path folder;

    @Test
    void restoresEveryKeyBesideTheLivingCluster() throws Exception {
        ClusterPlan plan = ClusterPlan.of(3, Trial.SEED).inThisJvm();
        try (Cluster living = Cluster.start(
                        folder.resolve("living"),
                        plan.withSettings("replication: {maxRecord: 64KiB, maxSiblings: 4}\n"));
                QuorateClient original = living.client();
                Cluster restored = Cluster.prepare(folder.resolve("restored"), plan)) {
            createBuckets(living);
            living.administer("watch", "-b", "prices", "--until-complete", "--cursor-file", file("cursor"));
            refusesAUserWithoutAdminRights(living);
            int promised = snapshotUnderLoad(living, original);
            original.bucket("default", Codec.utf8()).put("later", "living");
            long lastFence = fence(original);

            restore(living, restored);
            startWithSeedsOf(living, restored);
            try (QuorateClient copy = living.authorize(
                            Starvation.patientClient().seeds(restored.seeds()))
                    .build()) {
                hasAllRounds(copy, promised);
                assertThat(fence(copy)).isGreaterThan(lastFence);
                restartsTheFeed(restored, copy);
                keepApart(living, original, restored, copy);

                living.administer("snapshot", "rm", "friday");
                assertThat(part(living, 1)).doesNotExist();
                // From here on, every read needs what n3 has recovered.
                restored.node(1).stop();
                hasAllRounds(copy, promised);
            }
        }
    }

    private String file(String name) {
        return folder.resolve(name).toString();
    }

    private static Path part(Cluster cluster, int node) {
        return cluster.node(node).folder().resolve("data/snapshots/friday");
    }

    private static String value(int round) {
        return "{\"cart\":" + round + ",\"items\":[\"book-" + 31 * round + "\",\"pen\"],\"currency\":\"EUR\"}";
    }

    private static String large(int round) {
        byte[] bytes = new byte[LARGE_CHARS / 2];
        new Random(round).nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static String key(int round) {
        return "chat/" + (1_000_000 + round);
    }

    private void createBuckets(Cluster cluster) throws IOException {
        List<byte[]> samples = IntStream.range(0, 1000)
                .mapToObj(round -> value(round).getBytes(StandardCharsets.UTF_8))
                .toList();
        Files.write(folder.resolve("zdict"), ZstdDictionary.train(samples, 2048).unsafeArray());
        cluster.createBucket("prices", "--type", "latest", "--changes", "1d");
        cluster.createBucket("names", "--type", "linearizable");
        cluster.createBucket("messages", "--type", "latest", "--separator", "/");
        cluster.createBucket("packed", "--dictionary", file("zdict"));
        cluster.createBucket("views", "--type", "counter");
        cluster.createBucket("carts", "--type", "set");
    }

    private void refusesAUserWithoutAdminRights(Cluster cluster) {
        Map<String, String> user = Map.of(
                "KVCTL_ENDPOINTS", cluster.seeds(),
                "KVCTL_CA", cluster.operator().publicAuthority().toString(),
                "KVCTL_TOKEN", cluster.operator().token(),
                "KVCTL_TIMEOUT", "30s");
        for (String command : List.of("snapshot create friday", "snapshot ls", "snapshot rm friday")) {
            Ended refused = InProcessKvctl.run(folder, user, command.split(" "));
            assertThat(refused.exitCode()).as("%s", refused).isEqualTo(7);
        }
        // kvctl stops at its first question about the cluster, so the service itself is asked too.
        assertThatThrownBy(() -> beginAsUser(cluster)).hasMessageContaining("RIGHT_MISSING");
        assertThat(part(cluster, 1)).doesNotExist();
    }

    private static void beginAsUser(Cluster cluster) {
        Endpoint admin = Endpoint.parse(cluster.node(1).adminAddress())
                .with(Credentials.NONE.changed(
                        cluster.operator().publicAuthority(),
                        new Credentials.User(cluster.operator().token(), null, null)));
        BeginSnapshotRequest begin = BeginSnapshotRequest.newBuilder()
                .setName("friday")
                .setId("0123456789abcdef")
                .build();
        ClusterConnection.readOnce(
                admin, Patience.LIMIT, node -> node.snapshots().beginSnapshot(begin));
    }

    /** Returns the rounds that were acknowledged before the command began. */
    private int snapshotUnderLoad(Cluster cluster, QuorateClient client) throws Exception {
        AtomicBoolean running = new AtomicBoolean(true);
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
            while (running.get()) {
                write(client, rounds.get());
                rounds.incrementAndGet();
            }
        });
        try {
            await().until(() -> load.isDone() || rounds.get() >= ROUNDS_BEFORE);
            int promised = rounds.get();
            Ended created = cluster.operator().succeeds(cluster.seeds(), "snapshot", "create", "friday");
            assertThat(created.out())
                    .contains(part(cluster, 1).toString(), part(cluster, 2).toString());
            return promised;
        } finally {
            running.set(false);
            load.get();
        }
    }

    private void write(QuorateClient client, int round) {
        for (String name : PLAIN) {
            Bucket<String> bucket = client.bucket(name, Codec.utf8());
            Starvation.outlast(() -> bucket.put(key(round), value(round)));
            if (round % 3 == 0) {
                Starvation.outlast(() -> bucket.delete(key(round)));
            }
        }
        if (round % 10 == 0) {
            Starvation.outlast(() -> client.bucket("prices", Codec.utf8()).put("large" + round, large(round)));
        }
        if (Starvation.answerOf(client.bucket("views").incrementAsync("home", 1))
                .isEmpty()) {
            doubtfulViews.incrementAndGet();
        }
        Starvation.outlast(() -> {
            client.bucket("carts").add(key(round), "book", "pen");
            return true;
        });
        Starvation.outlast(() -> {
            client.bucket("carts").remove(key(round), "pen");
            return true;
        });
    }

    private void hasAllRounds(QuorateClient client, int promised) {
        for (int round = 0; round < promised; round++) {
            for (String name : PLAIN) {
                assertThat(read(client, name, key(round)))
                        .as("%s in %s", key(round), name)
                        .isEqualTo(round % 3 == 0 ? "" : value(round));
            }
            if (round % 10 == 0) {
                assertThat(read(client, "prices", "large" + round)).isEqualTo(large(round));
            }
            assertThat(client.bucket("carts").members(key(round))).containsExactly("book");
        }
        assertThat(Integer.parseInt(read(client, "views", "home")))
                .isBetween(promised - doubtfulViews.get(), rounds.get());
        assertThat(client.bucket("messages").query("chat/").stream().map(ScanEntry::key))
                .startsWith(IntStream.range(0, promised)
                        .filter(round -> round % 3 != 0)
                        .mapToObj(SnapshotIT::key)
                        .toArray(String[]::new));
    }

    /** Empty for an absent key. */
    private static String read(QuorateClient client, String bucket, String key) {
        return Starvation.outlast(
                () -> client.bucket(bucket, Codec.utf8()).get(key).orElse(""));
    }

    private static long fence(QuorateClient client) {
        try (Lease lease = client.bucket("names").lease("job", Duration.ofMinutes(10))) {
            return lease.fence();
        }
    }

    private void restore(Cluster living, Cluster restored) throws IOException {
        // With the same authority, only the cluster's id keeps the nodes apart.
        Files.write(
                restored.operator().authority(),
                Files.readAllBytes(living.operator().authority()));
        List<String> plan = new ArrayList<>(List.of("snapshot", "plan", "--out", file("plan.json")));
        plan.addAll(List.of(part(living, 1).toString(), part(living, 2).toString()));
        for (ClusterNode node : restored.nodes()) {
            plan.add("--node=%s=%s,%s,%s".formatted(node.id(), node.clientAddress(), peer(node), node.adminAddress()));
        }
        restored.administer(plan.toArray(String[]::new));
        for (ClusterNode node : restored.nodes()) {
            String source = node.number() == 3
                    ? "--node=n3"
                    : part(living, node.number()).toString();
            assertThat(new CommandLine(new Kvnode())
                            .execute(
                                    "restore",
                                    source,
                                    "--plan=" + file("plan.json"),
                                    "--config=" + node.configuration()))
                    .isZero();
        }
    }

    private static String peer(ClusterNode node) {
        return "127.0.0.1:" + node.peerPort();
    }

    /** The member without a part starts first, since a node turns to its seeds while it reaches no peer. */
    private static void startWithSeedsOf(Cluster living, Cluster restored) throws IOException {
        for (ClusterNode node : restored.nodes()) {
            String yaml = Files.readString(node.configuration());
            Files.writeString(
                    node.configuration(),
                    yaml.replaceFirst("seeds: \\[.*?]", "seeds: ['" + peer(living.node(1)) + "']"));
        }
        restored.node(3).start();
        Polls.sparingly("the living seed has refused n3")
                .until(() -> living.node(1)
                        .logText()
                        .lines()
                        .anyMatch(
                                line -> line.contains("refused a peer's stream") && line.contains("CLUSTER_MISMATCH")));
        restored.node(1).start();
        restored.node(2).start();
        restored.awaitReady();
        Polls.sparingly("n3 has recovered")
                .until(() -> restored.nodes().stream()
                        .allMatch(node -> node.status().getState().equals("READY")));
    }

    private void restartsTheFeed(Cluster restored, QuorateClient copy) {
        Ended former = restored.kvctl("watch", "-b", "prices", "--until-complete", "--cursor-file", file("cursor"));
        assertThat(former.err()).contains("cursor: it is damaged, or belongs to another cluster");

        String[] watch = {"watch", "-b", "prices", "--until-complete", "--cursor-file", file("new-cursor")};
        restored.administer(watch);
        copy.bucket("prices", Codec.utf8()).put("fresh", "1");
        assertThat(restored.kvctl(watch).out()).contains("fresh");
    }

    private static void keepApart(Cluster living, QuorateClient original, Cluster restored, QuorateClient copy) {
        copy.bucket("default", Codec.utf8()).put("rehearsal", "restored");
        restored.createBucket("only-restored");
        living.createBucket("only-living");
        assertThat(read(copy, "default", "later")).isEmpty();
        assertThat(read(original, "default", "rehearsal")).isEmpty();
        assertThat(living.kvctl("bucket", "ls").out()).contains("only-living").doesNotContain("only-restored");
        assertThat(restored.kvctl("bucket", "ls").out())
                .contains("only-restored")
                .doesNotContain("only-living");
        for (Cluster cluster : List.of(living, restored)) {
            for (ClusterNode node : cluster.nodes()) {
                GetClusterResponse ring = node.cluster();
                assertThat(ring.getGeneration()).isEqualTo(cluster == living ? 0 : 1);
                assertThat(ring.getMembersList().stream().map(member -> member.getPeerAddress()))
                        .containsExactlyElementsOf(
                                cluster.nodes().stream().map(SnapshotIT::peer).toList());
            }
        }
    }
}
