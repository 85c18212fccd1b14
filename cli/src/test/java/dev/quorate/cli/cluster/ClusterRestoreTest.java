package dev.quorate.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.RestoreClusterResponse;
import dev.quorate.proto.admin.v1.RestoreClusterResponse.RestoredNode;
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
}
