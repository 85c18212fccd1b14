package dev.quorate.integration.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/** The commands of the tests of stored snapshots. */
final class StoreCommands {
    static final String PATIENT = " --wait " + Patience.LIMIT.toSeconds() + "s";

    private StoreCommands() {}

    static Ended kvctl(Cluster cluster, String words) {
        return cluster.kvctl(words.split(" "));
    }

    static Ended succeeds(Cluster cluster, String words) {
        return cluster.operator().succeeds(cluster.seeds(), words.split(" "));
    }

    static Future<Ended> inBackground(Supplier<Ended> command) {
        return CompletableFuture.supplyAsync(command, task -> new Thread(task, "kvctl").start());
    }

    /** Starts the nodes with the authority of the lost cluster, and returns when they wait. */
    static void startWaiting(Cluster fresh, Cluster lost) throws IOException {
        Files.write(
                fresh.operator().authority(), Files.readAllBytes(lost.operator().authority()));
        for (ClusterNode node : fresh.nodes()) {
            node.start();
        }
        Polls.sparingly("the nodes wait")
                .until(() ->
                        fresh.nodes().stream().allMatch(node -> node.logText().contains("JoinClient")));
    }

    /** A node that still recovers would count as missing in a snapshot. */
    static void awaitRecovered(Cluster cluster) {
        cluster.awaitReady();
        Polls.sparingly("all nodes have their data")
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.status().getState().equals("READY")));
    }

    static void assertNoLocalParts(Cluster cluster) {
        await().untilAsserted(() -> cluster.nodes()
                .forEach(node ->
                        assertThat(node.folder().resolve("data/snapshots")).isEmptyDirectory()));
    }
}
