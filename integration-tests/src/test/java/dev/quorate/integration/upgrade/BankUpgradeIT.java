package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ring.Feature;
import dev.quorate.integration.Alone;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.FormerRelease;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.StalledPeers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A bank on the {@link FormerRelease} makes transfers throughout a rolling upgrade, in which coordinators of both releases are killed with their locks. */
@Alone
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class BankUpgradeIT {
    private static final String BUCKET = "bank";

    @TempDir
    private Path folder;

    @Test
    void eachAcknowledgedTransferCountsOnceAndNoneIsHalfApplied() throws Exception {
        String previous = FormerRelease.PREVIOUS.classPath();
        try (Cluster cluster = Cluster.prepare(folder, ClusterPlan.of(3, Trial.SEED))) {
            cluster.nodes().forEach(node -> node.install(previous));
            cluster.start();
            cluster.createBucket(BUCKET, "--type", "linearizable");
            try (Tellers tellers = new Tellers(cluster, BUCKET)) {
                tellers.goOn();

                // Nodes of both releases settle these locks.
                AbandonedTransfers early = AbandonedTransfers.byKilling(cluster.node(1), cluster, BUCKET);
                tellers.goOn();
                startInThisJvm(cluster, cluster.node(1));
                early.assertSettled();
                tellers.goOn();

                cluster.restartWith(cluster.node(2), Programs.THIS_RELEASE);
                tellers.goOn();

                // These locks outlast the old level.
                AbandonedTransfers ofPrevious = AbandonedTransfers.byKilling(cluster.node(3), cluster, BUCKET);
                startInThisJvm(cluster, cluster.node(3));
                tellers.goOn();
                AbandonedTransfers ofThisRelease = AbandonedTransfers.byKilling(cluster.node(2), cluster, BUCKET);
                startInThisJvm(cluster, cluster.node(2));

                raiseTheLevel(cluster);
                assertThat(ofPrevious.hasALock())
                        .as("a lock of the previous release is left")
                        .isTrue();
                assertThat(ofThisRelease.hasALock())
                        .as("a lock of this release is left")
                        .isTrue();
                ofPrevious.assertSettled();
                ofThisRelease.assertSettled();
                tellers.goOn();
                tellers.assertEachTransferCountsOnce();
            }
        }
    }

    private static void startInThisJvm(Cluster cluster, ClusterNode node) throws IOException {
        node.moveIntoThisJvm();
        node.install(Programs.THIS_RELEASE);
        node.start();
        cluster.awaitReady();
    }

    private static void raiseTheLevel(Cluster cluster) {
        assertThat(cluster.nodes()).allMatch(node -> node.cluster().getLevel() == Feature.OLDEST_LEVEL);
        Programs.Ended upgraded = StalledPeers.outlast(() -> cluster.kvctl("cluster", "upgrade", "--yes"));
        assertThat(upgraded.exitCode()).as("%s", upgraded).isZero();
        Polls.sparingly("all nodes have the latest level")
                .until(() ->
                        cluster.nodes().stream().allMatch(node -> node.cluster().getLevel() == Feature.LATEST_LEVEL));
    }
}
