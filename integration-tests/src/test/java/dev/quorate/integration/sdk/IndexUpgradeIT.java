package dev.quorate.integration.sdk;

import static dev.quorate.integration.load.IndexWriters.BY_CITY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.IndexWriters;
import dev.quorate.integration.process.FormerRelease;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.StalledPeers;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Index;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of the previous release is upgraded under load, and gets an index. The SDKs of that release know nothing of it, and still keep it right. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class IndexUpgradeIT {
    private static final int KEYS = 500;
    private static final int CALLS = 100;
    private static final String ARRIVED = "{\"city\":\"Oslo\",\"rank\":1}";
    private static final String MOVED = "{\"city\":\"Bergen\",\"rank\":2}";

    @Test
    void anUpgradedClusterIndexesItsOldKeysAndTheWritesOfOldSdks(@TempDir Path folder) throws Exception {
        SdkDrivers formerSdks = FormerSdks.unpack(FormerRelease.PREVIOUS, folder.resolve("sdks"))
                .allSdks();
        try (ConformanceCluster nodes = new ConformanceCluster()) {
            nodes.startRelease(folder.resolve("nodes"), FormerRelease.PREVIOUS.classPath());
            Cluster cluster = nodes.cluster();
            ConformanceCluster.administer(cluster, "bucket create " + IndexWriters.BUCKET + " --type linearizable");
            Polls.sparingly("all nodes know the bucket")
                    .until(() -> cluster.nodes().stream()
                                    .map(node -> node.cluster().getEpoch())
                                    .distinct()
                                    .count()
                            == 1);
            try (QuorateClient client = cluster.client()) {
                IndexWriters.fill(client, KEYS);
                upgradeAndIndex(cluster, client);

                Situation writes = Situation.of(
                        "Ordinary writes in a bucket with an index",
                        "use {bucket: " + IndexWriters.BUCKET + ", codec: text, key: \"$stays\"}",
                        "put {value: '" + ARRIVED + "'}",
                        "put {key: \"$moves\", value: '" + ARRIVED + "'}",
                        "put {key: \"$moves\", value: '" + MOVED + "'}",
                        "put {key: \"$leaves\", value: '" + ARRIVED + "'}",
                        "delete {key: \"$leaves\"}");
                try (SdkDrivers.Running running = formerSdks.start()) {
                    assertThat(nodes.run(writes, running.byName())).isEmpty();

                    Index<String> byCity =
                            client.bucket(IndexWriters.BUCKET, Codec.utf8()).index(BY_CITY.name());
                    int sdks = running.byName().size();
                    assertThat(listed(byCity, "Oslo")).isEqualTo(Collections.nCopies(sdks, "stays " + ARRIVED));
                    assertThat(listed(byCity, "Bergen")).isEqualTo(Collections.nCopies(sdks, "moves " + MOVED));
                }
            }
        }
    }

    private static void upgradeAndIndex(Cluster cluster, QuorateClient client) throws Exception {
        try (IndexWriters writers = new IndexWriters(client, KEYS)) {
            for (ClusterNode node : cluster.nodes()) {
                writers.goOnFor(CALLS);
                node.moveIntoThisJvm();
                cluster.restartWith(node, Programs.THIS_RELEASE, () -> writers.goOnFor(CALLS));
                if (node.number() == 1 || node.number() == cluster.nodes().size()) {
                    assertRefusesAnIndex(cluster);
                }
            }
            cluster.upgrade();
            ConformanceCluster.administer(cluster, String.join(" ", BY_CITY.createCommand()));
            BY_CITY.awaitReady(cluster, Patience.LIMIT);
            writers.check(BY_CITY, /* mayBeUnready= */ false);
            writers.goOnFor(3 * CALLS);
            writers.assertComplete(client, BY_CITY);
            Budget.judgeCount("IndexUpgradeIT, failed writes", writers.failedWrites(), IndexWriters.WRITERS);
        }
    }

    /** The first node has this release. */
    private static void assertRefusesAnIndex(Cluster cluster) {
        Map<String, String> environment =
                Map.of("KVCTL_ENDPOINTS", cluster.seeds(List.of(1)), "KVCTL_TIMEOUT", Patience.LIMIT.toSeconds() + "s");
        Programs.Ended refused = StalledPeers.outlast(
                () -> InProcessKvctl.run(cluster.node(1).folder(), environment, BY_CITY.createCommand()));
        assertThat(refused.exitCode()).as("%s", refused).isNotZero();
        assertThat(refused.err()).contains("level 12", "kvctl cluster upgrade");
    }

    /** The keys without the prefix of their SDK, and their values. */
    private static List<String> listed(Index<String> index, String city) {
        return index.query(city).stream()
                .map(entry -> entry.key().replaceFirst(".*/", "") + " " + entry.value())
                .toList();
    }
}
