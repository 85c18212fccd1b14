package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.LocalNodes.outlast;
import static dev.quorate.server.app.SingleNodeFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sort keys that fill their keys pass the messages between nodes, and the files of a restart. */
@Tag("full")
class LongSortKeysCallTest {
    private static final String BUCKET = "paths";
    private static final String GROUP = "g/";

    @Test
    void queriesFollowWholeSortKeysAlsoAfterARestart(@TempDir Path folder) throws Exception {
        List<String> keys = new ArrayList<>(List.of(GROUP + "a", GROUP + "k".repeat(480)));
        for (int number = 10; number < 40; number++) {
            keys.add(GROUP + "k".repeat(2044) + number);
        }
        keys.add(GROUP + "z");
        try (LocalNodes nodes = LocalNodes.start(folder, 3, "")) {
            createBucket(nodes);
            // The other nodes may learn of the bucket a moment later.
            keys.forEach(key -> awaitNodes().ignoreExceptions().untilAsserted(() -> put(nodes, key)));
            assertListed(nodes, keys);

            nodes.stop(2);
            nodes.startNode(2);
            nodes.awaitReady();

            assertListed(nodes, keys);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    private static void createBucket(LocalNodes nodes) {
        awaitNodes()
                .ignoreExceptions()
                .untilAsserted(() -> ClusterServiceGrpc.newBlockingStub(nodes.admin(1))
                        .withDeadlineAfter(Patience.LIMIT)
                        .upgradeCluster(UpgradeClusterRequest.getDefaultInstance()));
        BucketServiceGrpc.newBlockingStub(nodes.admin(1))
                .withDeadlineAfter(Patience.LIMIT)
                .createBucket(CreateBucketRequest.newBuilder()
                        .setBucket(Bucket.newBuilder().setName(BUCKET).setSeparator(utf8("/")))
                        .build());
    }

    private static KvServiceGrpc.KvServiceBlockingStub kv(LocalNodes nodes) {
        return nodes.kv(1).withDeadlineAfter(Patience.LIMIT);
    }

    private static void put(LocalNodes nodes, String key) {
        kv(nodes)
                .put(PutRequest.newBuilder()
                        .setBucket(BUCKET)
                        .setKey(utf8(key))
                        .setValue(utf8("v"))
                        .setOptions(WriteOptions.newBuilder().setW(3))
                        .build());
    }

    private static void assertListed(LocalNodes nodes, List<String> keys) {
        List<String> descending = new ArrayList<>(keys);
        Collections.reverse(descending);
        assertThat(keysOf(pages(nodes, query()))).isEqualTo(keys);
        assertThat(keysOf(pages(nodes, query().setReverse(true)))).isEqualTo(descending);
        QueryRequest.Builder count =
                query().setStart(utf8(keys.get(5))).setEnd(utf8(keys.get(25))).setCountOnly(true);
        assertThat(pages(nodes, count).stream()
                        .mapToLong(QueryResponse::getCount)
                        .sum())
                .isEqualTo(20);
    }

    /** All owners answer, so each gets the bounds and reads its own entries. */
    private static QueryRequest.Builder query() {
        return QueryRequest.newBuilder()
                .setBucket(BUCKET)
                .setPrefix(utf8(GROUP))
                .setLimit(4)
                .setOptions(ReadOptions.newBuilder().setR(3));
    }

    private static List<QueryResponse> pages(LocalNodes nodes, QueryRequest.Builder request) {
        List<QueryResponse> pages = new ArrayList<>();
        do {
            QueryResponse page = outlast(() -> kv(nodes).query(request.build()));
            pages.add(page);
            request.setAfter(page.getResumeAfter());
        } while (!request.getAfter().isEmpty());
        return pages;
    }

    private static List<String> keysOf(List<QueryResponse> pages) {
        return pages.stream()
                .flatMap(page -> page.getEntriesList().stream())
                .map(entry -> entry.getKey().toStringUtf8())
                .toList();
    }
}
