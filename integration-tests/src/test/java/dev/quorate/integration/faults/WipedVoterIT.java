package dev.quorate.integration.faults;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** One of three voters loses its disk and comes back empty. */
@ExtendWith(NodeLogs.class)
final class WipedVoterIT {

    @TempDir
    private Path folder;

    /** With a founding file, because a node with seeds is not admitted while another owner is down. */
    @Test
    void anEmptyVoterShowsThatItAbstainsUntilBothOthersAnswer() throws Exception {
        try (Cluster cluster =
                Cluster.start(folder, ClusterPlan.plaintext(3, Trial.SEED).inThisJvm())) {
            cluster.nodes().forEach(WipedVoterIT::awaitVoting);
            ClusterNode empty = cluster.node(1);
            cluster.node(3).stop();
            empty.stop();
            empty.wipe();

            empty.start();
            sparingly("n1 abstains")
                    .ignoreException(StatusRuntimeException.class)
                    .untilAsserted(
                            () -> assertThat(empty.metric("ring_abstaining")).isOne());

            cluster.node(3).start();
            awaitVoting(empty);
        }
    }

    private static void awaitVoting(ClusterNode node) {
        sparingly(node.id() + " votes")
                .ignoreException(StatusRuntimeException.class)
                .until(() -> node.metric("ring_abstaining") == 0);
    }
}
