package dev.quorate.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.RestoreClusterResponse;
import dev.quorate.proto.admin.v1.RestoreClusterResponse.RestoredNode;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterRestoreTest {
    @Test
    void theProgressDoesNotFallWhileANodeStarts() {
        RestoredNode done = RestoredNode.newBuilder()
                .setId("n1")
                .setDoneBytes(100 << 10)
                .setTotalBytes(100 << 10)
                .setFetched(true)
                .build();
        RestoreClusterResponse state = RestoreClusterResponse.newBuilder()
                .addNodes(RestoredNode.newBuilder().setId("n1").setProblem("connection refused"))
                .addNodes(done.toBuilder().setId("n2"))
                .build();

        assertThat(ClusterRestore.line(state, Map.of("n1", done)))
                .isEqualTo("fetched 200 KiB of 200 KiB; 2 of 2 nodes are done");
    }

    @Test
    void aNodeThatHasStartedCountsWithItsWholePart() {
        RestoredNode.Builder node = RestoredNode.newBuilder().setId("n1");
        RestoreClusterResponse fetching = RestoreClusterResponse.newBuilder()
                .addNodes(node.clone().setDoneBytes(90 << 10).setTotalBytes(100 << 10))
                .build();
        RestoreClusterResponse started = RestoreClusterResponse.newBuilder()
                .addNodes(node.setFetched(true))
                .build();
        Map<String, RestoredNode> earlier = new HashMap<>();
        ClusterRestore.remember(fetching, earlier);
        ClusterRestore.remember(started, earlier);

        assertThat(ClusterRestore.line(started, earlier))
                .isEqualTo("fetched 100 KiB of 100 KiB; 1 of 1 nodes are done");
    }
}
