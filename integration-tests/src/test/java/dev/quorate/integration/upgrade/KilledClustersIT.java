package dev.quorate.integration.upgrade;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ring.Feature;
import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Replicas;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.ThisRelease;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.ListBucketsRequest;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Opens clusters that release 1.4.0 wrote until all their nodes were killed at a bad moment. Never write these archives anew. */
@ExtendWith(NodeLogs.class)
final class KilledClustersIT {
    /** In the archives, the ports of node N are this plus 10 N for clients, and the next two for peers and admins. */
    private static final int ARCHIVED_PORTS = 11_400;

    /** The same for the archive of a development cluster. */
    private static final int DEV_PORTS = 7_390;

    private static final String PERMISSION = "  migrateTo: " + Feature.LATEST_LEVEL + "\n";

    @TempDir
    private Path folder;

    /**
     * Level 1, while slots moved to n4. The three founders' files give {@code carts} different modes. Node n3 was killed first, so it has an older ring, and
     * the others have hints for it.
     */
    @Test
    void aClusterOfLevel1FinishesItsJoinAndDeliversItsHints() throws Exception {
        try (Cluster cluster = unpack("join", 4, PERMISSION)) {
            cluster.startWithoutUpgrade();
            new Changes("KilledClustersIT", cluster).awaitDone(Patience.LIMIT);
            cluster.upgrade();
            sparingly("all hints are delivered").until(() -> cluster.sum("hints") == 0);

            Map<String, String> missed = numbered("missed-", 20, any -> "written while n3 was away");
            Replicas.awaitEqual(cluster.node(3), List.copyOf(missed.keySet()), Patience.LIMIT);
            assertThat(contentsOf(cluster, "default"))
                    .as("without the deleted key")
                    .isEqualTo(missed);
            assertThat(contentsOf(cluster, "carts")).isEqualTo(numbered("key-", 400, key -> "value-" + key));
            assertThat(Changes.ring(cluster.node(3)).rows()).anyMatch(owners -> owners.contains("n4"));
            assertThat(cluster.nodes().stream().map(KilledClustersIT::bucketsOf).distinct())
                    .hasSize(1);
        }
    }

    /** One node, which had converted some ranges of its B-tree and punched them out of the file. Two keys were changed just before. */
    @Test
    void anUnfinishedConversionWithHolesIsFinishedWithoutPermission() throws Exception {
        try (Cluster cluster = unpack("conversion", 1, "")) {
            cluster.startWithoutUpgrade();

            Map<String, String> expected = numbered("key-", 2000, key -> "value-" + key + ".".repeat(3000));
            expected.put("key-1", "newer");
            expected.remove("key-2");
            Map<String, String> found = contentsOf(cluster, "default");
            assertThat(found.keySet()).isEqualTo(expected.keySet());
            assertThat(found.keySet()).allMatch(key -> found.get(key).equals(expected.get(key)));
            assertKeepsItsLevelUntilTheUpgrade(cluster);
        }
    }

    /** Three nodes that {@code kvctl cluster init} had bootstrapped. Their records are only in their commit logs. */
    @Test
    void aNewClusterThatNeverFlushedStartsWithoutPermission() throws Exception {
        try (Cluster cluster = unpack("bootstrap", 3, "")) {
            cluster.startWithoutUpgrade();

            assertThat(contentsOf(cluster, "default"))
                    .as("without key-100, which was deleted")
                    .isEqualTo(numbered("key-", 99, key -> "value-" + key));
            assertKeepsItsLevelUntilTheUpgrade(cluster);
        }
    }

    /** Three nodes, amid transfers of 7 from each of 32 accounts to another. At least three of each were acknowledged. */
    @Test
    void theIntentsOfUnfinishedTransactionsAreSettled() throws Exception {
        try (Cluster cluster = unpack("transactions", 3, "")) {
            cluster.startWithoutUpgrade();
            assertKeepsItsLevelUntilTheUpgrade(cluster);

            try (QuorateClient client = cluster.client()) {
                Bucket<String> bank = client.bucket("bank", Codec.utf8());
                assertThat(Starvation.outlast(() -> bank.get("to3")).value())
                        .as("locked at 35 by a commit that has resolved its other key")
                        .isEqualTo("42");
                assertThat(Starvation.outlast(() -> bank.get("to29")).value())
                        .as("locked at 21 by a run that has not committed")
                        .isEqualTo("21");
                for (int pair = 0; pair < 32; pair++) {
                    String from = "from" + pair;
                    String to = "to" + pair;
                    long received = Long.parseLong(
                            Starvation.outlast(() -> bank.get(to)).value());
                    assertThat(received).as(to).isGreaterThanOrEqualTo(3 * 7);
                    assertThat(received % 7).as(to).isZero();
                    assertThat(Starvation.outlast(client.transaction()
                                    .increment(bank, from, -7)
                                    .increment(bank, to, 7)
                                    .requestId("after the kill " + pair)::commit))
                            .extracting(result -> result.number())
                            .containsExactly(-received - 7, received + 7);
                }
            }
        }
    }

    /** Three nodes of {@code kvctl dev up}, amid transfers between 100 accounts. */
    @Test
    void aBankThatWasKilledAmidTransfersHasItsTotal() throws Exception {
        try (Cluster cluster = unpack("bank", 3, "", DEV_PORTS)) {
            cluster.startWithoutUpgrade();
            // The client must not learn the archived ports, at which a developer's own cluster may listen.
            sparingly("all rings have the new addresses")
                    .until(() -> cluster.nodes().stream()
                            .flatMap(node -> node.cluster().getMembersList().stream())
                            .allMatch(member -> cluster.seeds().contains(member.getClientAddress())));
            assertKeepsItsLevelUntilTheUpgrade(cluster);

            Map<String, String> balances = contentsOf(cluster, "bank");
            assertThat(balances).hasSize(100);
            assertThat(balances.values().stream().mapToLong(Long::parseLong).sum())
                    .as("the sum of %s", balances)
                    .isEqualTo(10_000);
        }
    }

    private static void assertKeepsItsLevelUntilTheUpgrade(Cluster cluster) {
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.cluster().getLevel()).isEqualTo(Feature.OLDEST_LEVEL));
        cluster.upgrade();
        assertThat(cluster.node(1).cluster().getLevel()).isEqualTo(Feature.LATEST_LEVEL);
    }

    private static List<?> bucketsOf(ClusterNode node) {
        return node.askAdmin(channel -> BucketServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(Patience.LIMIT)
                        .listBuckets(ListBucketsRequest.getDefaultInstance()))
                .getBucketsList();
    }

    private static Map<String, String> numbered(String prefix, int count, IntFunction<String> value) {
        Map<String, String> values = new TreeMap<>();
        for (int number = 1; number <= count; number++) {
            values.put(prefix + number, value.apply(number));
        }
        return values;
    }

    private static Map<String, String> contentsOf(Cluster cluster, String bucket) {
        Map<String, String> values = new TreeMap<>();
        try (QuorateClient client = cluster.client()) {
            client.bucket(bucket, Codec.utf8())
                    .scan()
                    .forEach(entry -> values.put(entry.key(), entry.versioned().value()));
        }
        return values;
    }

    private Cluster unpack(String name, int nodes, String storage) throws IOException, InterruptedException {
        return unpack(name, nodes, storage, ARCHIVED_PORTS);
    }

    /**
     * The nodes keep their own files, but get free ports.
     *
     * @param storage more lines of that section
     */
    private Cluster unpack(String name, int nodes, String storage, int archivedPorts)
            throws IOException, InterruptedException {
        Cluster cluster =
                Cluster.prepare(folder, ClusterPlan.plaintext(nodes, Trial.SEED).inThisJvm());
        Path archive = ThisRelease.CHECKOUT.resolve("integration-tests/src/test/data/killed-" + name + ".tar.gz");
        Ended ended = Programs.run(List.of("tar", "-xzf", archive.toString()), Map.of(), folder, Patience.LIMIT);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        for (ClusterNode node : cluster.nodes()) {
            String yaml = Files.readString(node.configuration()).replace("storage:\n", "storage:\n" + storage);
            for (ClusterNode member : cluster.nodes()) {
                int first = archivedPorts + 10 * member.number();
                yaml = yaml.replace(":" + first, ":" + member.clientPort())
                        .replace(":" + (first + 1), ":" + member.peerPort())
                        .replace(":" + (first + 2), ":" + member.adminPort());
            }
            Files.writeString(node.configuration(), yaml + Trial.PROMPT_HINTS);
        }
        return cluster;
    }
}
