package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.SingleNodeFixture.reason;
import static dev.quorate.server.app.SingleNodeFixture.refusal;
import static dev.quorate.server.app.SingleNodeFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Status;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PipelineResponse.Outcome;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.testing.Patience;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.BlockingClientCall;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A short query has the same outcome in a pipeline as in a unary call, and leaves room for the other operations. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PipelinedQueriesTest {
    private static final String BUCKET = "messages";

    private LocalNodes nodes;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        nodes = LocalNodes.withoutStarting(folder, 1, "");
        nodes.startAll(number -> nodes.yaml(number).replace("cluster: {", "cluster: {startLevel: latest, "));
        nodes.awaitReady();
        var creation = CreateBucketRequest.newBuilder()
                .setBucket(Bucket.newBuilder().setName(BUCKET).setSeparator(utf8("/")))
                .build();
        LocalNodes.outlast(
                () -> BucketServiceGrpc.newBlockingStub(nodes.admin(1)).createBucket(creation));
        for (int key = 0; key < 110; key++) {
            put("small/" + key, "v");
            put("large/" + key, "v".repeat(10_000));
        }
    }

    @AfterAll
    void stop() throws Exception {
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    void aPageAndAnErrorAreThoseOfTheUnaryCall() throws Exception {
        QueryRequest page = query("small/", 5).setReverse(true).build();
        QueryRequest wrong = query("no separator", 5).build();

        Outcome outcome = outcomeOf(page);

        assertThat(outcome.getQuery().getEntriesCount()).isEqualTo(5);
        assertThat(outcome.getQuery()).isEqualTo(nodes.kv(1).query(page));
        assertThat(outcomeOf(wrong).getError())
                .isEqualTo(StatusProto.fromThrowable(refusal(() -> nodes.kv(1).query(wrong))));
    }

    @Test
    void aLongPageAndACountAreRefused() throws Exception {
        for (QueryRequest.Builder request : List.of(
                query("small/", 0),
                query("small/", 129),
                query("small/", -1),
                query("small/", 1).setCountOnly(true))) {
            Status error = outcomeOf(request.build()).getError();

            assertThat(reason(error)).isEqualTo("REQUEST_INVALID");
            assertThat(error.getMessage()).contains("in a pipeline");
        }
    }

    @Test
    @Tag("full")
    void aGetPassesLargePagesAndAllFitTheMessagesOfAPlainStub() {
        // A page also ends when its time is up, which a busy machine reaches before it is full.
        awaitNodes().until(() -> sizesOfLargePagesBesideAGet().stream().allMatch(entries -> entries >= 90));
    }

    private List<Integer> sizesOfLargePagesBesideAGet() throws Exception {
        PipelineRequest.Builder batch = PipelineRequest.newBuilder();
        for (int id = 0; id < 40; id++) {
            batch.addOperationsBuilder().setId(id).setQuery(query("large/", 128));
        }
        batch.addOperationsBuilder().setId(40).getGetBuilder().setBucket(BUCKET).setKey(utf8("small/0"));

        List<Outcome> outcomes = outcomesOf(batch);

        assertThat(outcomes.subList(0, 20)).anyMatch(Outcome::hasGet);
        assertThat(outcomes)
                .filteredOn(outcome -> !outcome.hasGet())
                .hasSize(40)
                .allSatisfy(page -> assertThat(page.getQuery().getEntriesCount())
                        .as(page.getError().getMessage())
                        .isBetween(1, 109));
        return outcomes.stream()
                .filter(Outcome::hasQuery)
                .map(page -> page.getQuery().getEntriesCount())
                .toList();
    }

    private void put(String key, String value) throws Exception {
        PutRequest put = PutRequest.newBuilder()
                .setBucket(BUCKET)
                .setKey(utf8(key))
                .setValue(utf8(value))
                .build();
        LocalNodes.outlast(() -> nodes.kv(1).put(put));
    }

    private static QueryRequest.Builder query(String prefix, int limit) {
        return QueryRequest.newBuilder()
                .setBucket(BUCKET)
                .setPrefix(utf8(prefix))
                .setLimit(limit);
    }

    private Outcome outcomeOf(QueryRequest query) throws Exception {
        PipelineRequest.Builder batch = PipelineRequest.newBuilder();
        batch.addOperationsBuilder().setQuery(query);
        return outcomesOf(batch).get(0);
    }

    /** In the order of their arrival on a new stream. */
    private List<Outcome> outcomesOf(PipelineRequest.Builder batch) throws Exception {
        BlockingClientCall<PipelineRequest, PipelineResponse> pipeline = KvServiceGrpc.newBlockingV2Stub(
                        nodes.channel(nodes.node(1).clientAddress()))
                .pipeline();
        assertThat(next(pipeline).getGreeting().getQueries()).isTrue();
        batch.getOperationsBuilderList()
                .forEach(each -> each.getTimeoutBuilder().setSeconds(60));
        pipeline.write(batch.build());
        List<Outcome> outcomes = new ArrayList<>();
        while (outcomes.size() < batch.getOperationsCount()) {
            outcomes.addAll(next(pipeline).getOutcomesList());
        }
        pipeline.cancel("the test has all outcomes", null);
        return outcomes;
    }

    private static PipelineResponse next(BlockingClientCall<PipelineRequest, PipelineResponse> pipeline)
            throws Exception {
        return pipeline.read(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
}
