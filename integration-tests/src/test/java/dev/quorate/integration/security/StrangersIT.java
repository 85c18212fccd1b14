package dev.quorate.integration.security;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static dev.quorate.integration.process.Complaints.assertComplains;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.sdk.QuorateClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The configuration of a node names peers of another cluster by mistake. */
@ExtendWith(NodeLogs.class)
final class StrangersIT {
    @TempDir
    private Path folder;

    @Test
    void aNodeOfAnotherClusterIsRefused() throws Exception {
        ClusterPlan plan = ClusterPlan.plaintext(3, 41).inThisJvm();
        try (Cluster cluster = Cluster.prepare(folder, plan)) {
            String otherId = new UUID(41, 41).toString();
            cluster.configure(3, plan.withClusterId(otherId));
            for (ClusterNode node : cluster.nodes()) {
                node.start();
            }
            ClusterNode stranger = cluster.node(3);
            cluster.awaitReady(List.of(cluster.node(1), cluster.node(2)));
            cluster.awaitReady(List.of(stranger));

            sparingly("n1 says why it does not use n3")
                    .until(() -> cluster.node(1)
                            .unreachableBecause("n3")
                            .filter(why -> why.contains("CLUSTER_MISMATCH") && why.contains(otherId))
                            .isPresent());
            sparingly("n3 says it too")
                    .untilAsserted(() -> assertThat(stranger.unreachableBecause("n1"))
                            .hasValueSatisfying(why -> assertThat(why).contains("CLUSTER_MISMATCH")));
            assertComplains(
                    InProcessKvctl.run(
                            folder,
                            Map.of("KVCTL_TIMEOUT", "30s"),
                            "-e",
                            cluster.node(1).clientAddress(),
                            "cluster",
                            "status"),
                    5,
                    "n3",
                    "CLUSTER_MISMATCH");

            try (QuorateClient client = QuorateClient.builder()
                    .seeds(cluster.node(1).clientAddress())
                    .requestTimeout(QuorateClient.LONGEST_TIMEOUT)
                    .build()) {
                var written = Starvation.outlast(() -> client.bucket("default").put("k", new byte[] {1}));
                assertThat(written.report().nodes()).containsExactlyInAnyOrder("n1", "n2");
            }
            assertThat(cluster.node(1).logText()).contains("CLUSTER_MISMATCH").doesNotContain("ERROR", "\tat ");
        }
    }
}
