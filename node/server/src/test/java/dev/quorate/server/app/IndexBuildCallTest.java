package dev.quorate.server.app;

import static dev.quorate.server.app.IndexCallTest.BY_CITY;
import static dev.quorate.server.app.IndexCallTest.indexesOf;
import static dev.quorate.server.app.IndexCallTest.keysOf;
import static dev.quorate.server.app.IndexCallTest.linearizable;
import static dev.quorate.server.app.IndexCallTest.query;
import static dev.quorate.server.app.IndexCallTest.user;
import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.SingleNodeFixture.put;
import static dev.quorate.server.app.SingleNodeFixture.reason;
import static dev.quorate.server.app.SingleNodeFixture.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.CreateIndexRequest;
import dev.quorate.proto.admin.v1.GetLoadRequest;
import dev.quorate.proto.admin.v1.MonitoringServiceGrpc;
import dev.quorate.proto.admin.v1.Problem;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The messages of a build pass between nodes, and operators see why it waits. */
@Tag("full")
class IndexBuildCallTest {
    @Test
    void aBuildThatWaitsForANodeSaysSoAtEachOtherAndGoesOnWhenItIsBack(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 3, "")) {
            var buckets = BucketServiceGrpc.newBlockingStub(nodes.admin(2));
            awaitNodes()
                    .ignoreExceptions()
                    .untilAsserted(() -> ClusterServiceGrpc.newBlockingStub(nodes.admin(1))
                            .upgradeCluster(UpgradeClusterRequest.getDefaultInstance()));
            buckets.createBucket(CreateBucketRequest.newBuilder()
                    .setBucket(linearizable("users"))
                    .build());
            write(nodes, "before", 1);
            nodes.stop(3);
            write(nodes, "missed", 2);

            buckets.createIndex(CreateIndexRequest.newBuilder()
                    .setBucket("users")
                    .setIndex(BY_CITY)
                    .build());
            write(nodes, "during", 3);

            // The builder is n1, so n2 has to ask it.
            awaitNodes()
                    .untilAsserted(
                            () -> assertThat(indexesOf(buckets, "users").get(0).getBuildObstacle())
                                    .contains("n3"));
            awaitNodes().untilAsserted(() -> assertThat(nextSteps(nodes)).contains("kvctl index ls"));
            StatusRuntimeException refused =
                    refusal(() -> nodes.kv(2).queryIndex(query("users", "Oslo").build()));
            assertThat(reason(refused)).isEqualTo("INDEX_NOT_READY");
            assertThat(refused).hasMessageContainingAll("FAILED_PRECONDITION", "kvctl index ls --bucket users");

            nodes.startNode(3);
            nodes.awaitReady();

            awaitNodes().until(() -> indexesOf(buckets, "users").get(0).getReady());
            assertThat(keysOf(nodes.kv(2), query("users", "Oslo"))).containsExactly("before", "missed", "during");
            awaitNodes().untilAsserted(() -> assertThat(nextSteps(nodes)).doesNotContain("kvctl index ls"));
            assertThat(nodes.fatal).isEmpty();
        }
    }

    /** The other nodes may learn of a change a moment later. */
    private static void write(LocalNodes nodes, String key, int age) {
        awaitNodes()
                .ignoreExceptions()
                .untilAsserted(() -> nodes.kv(2)
                        .put(put(key, user("Oslo", age)).setBucket("users").build()));
    }

    private static List<String> nextSteps(LocalNodes nodes) {
        return MonitoringServiceGrpc.newBlockingStub(nodes.admin(2))
                .getLoad(GetLoadRequest.getDefaultInstance())
                .getProblemsList()
                .stream()
                .map(Problem::getNext)
                .toList();
    }
}
