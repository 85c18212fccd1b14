package dev.quorate.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.Alone;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Tolerance;
import dev.quorate.integration.load.Trial;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** One of three nodes loses its disk and comes back empty. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
final class WipedDiskIT {
    private static final int CLIENTS = 16;
    private static final Duration FAILURES_ALLOWED_FOR = Duration.ofSeconds(2);
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    /**
     * Some writes were acknowledged by this node and one other, so only the other still has them. A read from the empty node and the third would
     * miss them. So the empty node must not answer reads until it has all data again (rule A7). The load reads all the time, and the checker does
     * not know that a disk was lost.
     */
    @Test
    void anEmptyNodeAnswersNoReadsUntilItHasAllDataAgain() throws Exception {
        Cluster cluster = Cluster.prepare(folder, ClusterPlan.of(3, Trial.SEED));
        try (Trial trial = Trial.start("WipedDiskIT", cluster, CLIENTS)) {
            trial.goOn(Duration.ofSeconds(2));
            ClusterNode node = cluster.node(1);
            trial.phase("n1 killed and wiped", Tolerance.few(FAILURES_ALLOWED_FOR));
            node.kill();
            node.wipe();
            trial.goOn(Duration.ofSeconds(3));
            trial.phase("n1 starts, empty");
            node.start();
            cluster.awaitReady();
            trial.goOn(Duration.ofSeconds(6));
            trial.endLoad();
            trial.awaitEqual(SOON);
            trial.judge();
        }
    }

    /** With a founding file, because a node with seeds is not admitted while another owner is down. */
    @Test
    void anEmptyVoterShowsThatItAbstainsUntilBothOthersAnswer() throws Exception {
        try (Cluster cluster = Cluster.start(folder, ClusterPlan.plaintextAtLevelOne(3, Trial.SEED))) {
            cluster.nodes().forEach(WipedDiskIT::awaitVoting);
            ClusterNode empty = cluster.node(1);
            cluster.node(3).kill();
            empty.kill();
            empty.wipe();

            empty.start();
            await().atMost(SOON)
                    .ignoreException(StatusRuntimeException.class)
                    .untilAsserted(
                            () -> assertThat(empty.metric("ring_abstaining")).isOne());

            cluster.node(3).start();
            awaitVoting(empty);
        }
    }

    private static void awaitVoting(ClusterNode node) {
        await(node.id() + " votes").atMost(SOON).until(() -> node.metric("ring_abstaining") == 0);
    }
}
