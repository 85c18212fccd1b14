package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.SingleNodeFixture.reason;
import static dev.quorate.server.app.SingleNodeFixture.refusal;
import static dev.quorate.server.app.SingleNodeFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.testing.Patience;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The call Query of a node, with a plain stub. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QueryCallTest {
    private static final String SERVED = "quorate_client_shortcut_calls_total";
    private static final String PASSED_ON = "quorate_client_shortcut_misses_total";

    private LocalNodes nodes;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        nodes = LocalNodes.start(folder, 1, "");
        ClusterServiceGrpc.newBlockingStub(nodes.admin(1))
                .withDeadlineAfter(Patience.LIMIT)
                .upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
        BucketServiceGrpc.newBlockingStub(nodes.admin(1))
                .withDeadlineAfter(Patience.LIMIT)
                .createBucket(CreateBucketRequest.newBuilder()
                        .setBucket(Bucket.newBuilder().setName("messages").setSeparator(utf8("/")))
                        .build());
        for (String key : List.of("chat7/1", "chat7/2", "chat7/3", "chat7/4", "chat8/1")) {
            // Another event loop may learn of the bucket a moment later.
            awaitNodes().ignoreExceptions().untilAsserted(() -> put(key, "text of " + key));
        }
    }

    @AfterAll
    void stop() throws Exception {
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    private KvServiceGrpc.KvServiceBlockingStub kv() {
        return nodes.kv(1).withDeadlineAfter(Patience.LIMIT);
    }

    private void put(String key, String value) {
        kv().put(PutRequest.newBuilder()
                .setBucket("messages")
                .setKey(utf8(key))
                .setValue(utf8(value))
                .build());
    }

    private static QueryRequest.Builder query(String prefix) {
        return QueryRequest.newBuilder().setBucket("messages").setPrefix(utf8(prefix));
    }

    private static List<String> keys(QueryResponse page) {
        return page.getEntriesList().stream()
                .map(entry -> entry.getKey().toStringUtf8())
                .toList();
    }

    @Test
    void aClientPagesBackwardsWithTheKeyThatEachAnswerNames() {
        QueryRequest.Builder newest = query("chat7/").setReverse(true).setLimit(3);

        QueryResponse first = kv().query(newest.build());
        QueryResponse second =
                kv().query(newest.setAfter(first.getResumeAfter()).build());

        assertThat(keys(first)).containsExactly("chat7/4", "chat7/3", "chat7/2");
        assertThat(first.getEntries(0).getSiblings(0).getValue().toStringUtf8()).isEqualTo("text of chat7/4");
        assertThat(keys(second)).containsExactly("chat7/1");
        assertThat(second.getResumeAfter()).isEqualTo(ByteString.EMPTY);
    }

    @Test
    void theShortcutAndGrpcGiveTheSameAnswer() {
        QueryRequest request = query("chat7/")
                .setStart(utf8("chat7/2"))
                .setEnd(utf8("chat7/4"))
                .setKeysOnly(true)
                // Beyond the signed range.
                .setLimit(-1)
                .setOptions(ReadOptions.newBuilder().setMode(Mode.MODE_SLOPPY))
                .build();
        double served = nodes.metric(1, SERVED);

        QueryResponse page = nodes.kvInSingleFrames(1).query(request);
        assertThat(nodes.metric(1, SERVED)).isEqualTo(served + 1);
        double passedOn = nodes.metric(1, PASSED_ON);

        assertThat(kv().withCompression("gzip").query(request)).isEqualTo(page);
        assertThat(nodes.metric(1, PASSED_ON)).isEqualTo(passedOn + 1);
        assertThat(keys(page)).containsExactly("chat7/2", "chat7/3");
        assertThat(page.getEntries(0).getSiblingsList()).isEmpty();
    }

    @Test
    void aCountListsNoKeysIgnoresTheLimitAndLeavesOutDeletedKeys() {
        for (int number = 100; number < 300; number++) {
            put("jobs/" + number, "job");
        }
        for (var entry : kv().query(query("jobs/").setLimit(10).build()).getEntriesList()) {
            kv().delete(DeleteRequest.newBuilder()
                    .setBucket("messages")
                    .setKey(entry.getKey())
                    .setContext(entry.getContext())
                    .build());
        }

        assertThat(count(query("jobs/").setLimit(1))).isEqualTo(190);
        assertThat(count(query("jobs/").setEnd(utf8("jobs/250")).setReverse(true)))
                .isEqualTo(140);
        assertThat(count(query("none/"))).isZero();
    }

    private long count(QueryRequest.Builder request) {
        long count = 0;
        do {
            QueryResponse page =
                    kv().query(request.setCountOnly(true).setKeysOnly(true).build());
            assertThat(page.getEntriesList()).isEmpty();
            count += page.getCount();
            request.setAfter(page.getResumeAfter());
        } while (!request.getAfter().isEmpty());
        return count;
    }

    @Test
    void theContextOfAnEntryDeletesItsKey() {
        put("chat9/1", "text");
        var entry = kv().query(query("chat9/").build()).getEntries(0);

        kv().delete(DeleteRequest.newBuilder()
                .setBucket("messages")
                .setKey(entry.getKey())
                .setContext(entry.getContext())
                .build());

        assertThat(keys(kv().query(query("chat9/").build()))).isEmpty();
    }

    @Test
    void eachErrorNamesItsCause() {
        assertRefused(
                query("chat7/").setBucket(""),
                Status.Code.FAILED_PRECONDITION,
                "WRONG_BUCKET_TYPE",
                "Bucket default does not allow a query, because it has no separator",
                "--separator");
        assertRefused(
                query("chat7"), Status.Code.INVALID_ARGUMENT, "REQUEST_INVALID", "prefix", "partition key", "'/'");
        assertRefused(
                query("chat7/").setEnd(utf8("9")),
                Status.Code.INVALID_ARGUMENT,
                "REQUEST_INVALID",
                "end",
                "begins with the prefix 'chat7/'");
        assertRefused(
                query("chat7/" + "x".repeat(2043)),
                Status.Code.INVALID_ARGUMENT,
                "KEY_TOO_LARGE",
                "key has 2049 bytes",
                "2048");
        assertRefused(
                query("chat7/").setOptions(ReadOptions.newBuilder().setConsistencyValue(99)),
                Status.Code.INVALID_ARGUMENT,
                "REQUEST_INVALID",
                "unknown level 99");
    }

    private void assertRefused(QueryRequest.Builder request, Status.Code code, String reason, String... words) {
        StatusRuntimeException refused = refusal(() -> kv().query(request.build()));
        assertThat(refused.getStatus().getCode()).isEqualTo(code);
        assertThat(reason(refused)).isEqualTo(reason);
        assertThat(refused).hasMessageContainingAll(words);
    }
}
