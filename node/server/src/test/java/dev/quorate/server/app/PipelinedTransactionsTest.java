package dev.quorate.server.app;

import static dev.quorate.server.app.SingleNodeFixture.reason;
import static dev.quorate.server.app.SingleNodeFixture.refusal;
import static dev.quorate.server.app.SingleNodeFixture.utf8;
import static dev.quorate.server.app.SingleNodeFixture.values;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.KeptExpiry;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineRequest.Operation;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PipelineResponse.Outcome;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.testing.Patience;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.BlockingClientCall;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A transaction has the same outcome in a pipeline as in a unary call. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PipelinedTransactionsTest {
    private static final String BUCKET = "accounts";

    private LocalNodes nodes;
    private BlockingClientCall<PipelineRequest, PipelineResponse> pipeline;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        nodes = LocalNodes.withoutStarting(folder, 1, "");
        nodes.startAll(number -> nodes.yaml(number).replace("cluster: {", "cluster: {startLevel: latest, "));
        nodes.awaitReady();
        var creation = CreateBucketRequest.newBuilder()
                .setBucket(Bucket.newBuilder().setName(BUCKET).setType(BucketType.BUCKET_TYPE_LINEARIZABLE))
                .build();
        LocalNodes.outlast(
                () -> BucketServiceGrpc.newBlockingStub(nodes.admin(1)).createBucket(creation));
        LocalNodes.outlast(() -> nodes.kv(1).transactWrite(put("first", "v")));
        pipeline = KvServiceGrpc.newBlockingV2Stub(nodes.channel(nodes.node(1).clientAddress()))
                .pipeline();
        assertThat(next().getGreeting().getTransactions()).isTrue();
    }

    @AfterAll
    void stop() throws Exception {
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    void aCommitIsReadAtomicallyAndAUnaryCallWithItsRequestIdRepeatsItsAnswer() throws Exception {
        TransactWriteRequest commit = put("ann", "7");
        Operation.Builder read = Operation.newBuilder();
        read.getTransactGetBuilder().addItemsBuilder().setBucket(BUCKET).setKey(utf8("ann"));
        read.getTransactGetBuilder().addItemsBuilder().setBucket(BUCKET).setKey(utf8("bob"));

        Outcome committed = outcomeOf(Operation.newBuilder().setTransactWrite(commit));

        assertThat(committed.getTransactWrite().getResults(0).getVersion()).isPositive();
        assertThat(nodes.kv(1).transactWrite(commit)).isEqualTo(committed.getTransactWrite());
        assertThat(outcomeOf(read).getTransactGet().getResponsesList())
                .map(each -> String.join(",", values(each)))
                .containsExactly("7", "");
    }

    @Test
    void aFailedConditionHasTheErrorOfTheUnaryCall() throws Exception {
        TransactWriteRequest.Builder commit = put("absent", "v").toBuilder().clearRequestId();
        commit.getActionsBuilder(0).setIfPresent(true);

        Status error =
                outcomeOf(Operation.newBuilder().setTransactWrite(commit)).getError();

        assertThat(reason(error)).isEqualTo("PRECONDITION_FAILED");
        assertThat(error)
                .isEqualTo(StatusProto.fromThrowable(refusal(() -> nodes.kv(1).transactWrite(commit.build()))));
    }

    @Test
    void theTrailersOfAUnaryCallHoldTheListOfAllFailedActions() throws Exception {
        TransactWriteRequest.Builder commit = TransactWriteRequest.newBuilder();
        for (int index = 0; index < 1024; index++) {
            commit.addActionsBuilder()
                    .setBucket(BUCKET)
                    .setKey(utf8("missing" + index))
                    .setIfPresent(true);
        }

        Status error = StatusProto.fromThrowable(refusal(() -> nodes.kv(1).transactWrite(commit.build())));

        assertThat(error.getDetails(0).unpack(ErrorInfo.class).getMetadataOrThrow("failed"))
                .isEqualTo(IntStream.range(0, 1024)
                        .mapToObj(String::valueOf)
                        .collect(Collectors.joining(",", "if_present:", "")));
    }

    @Test
    void anOptionThatDoesNotFitItsChangeIsRefused() {
        TransactWriteRequest.Action put = put("misfit", "v").getActions(0);

        assertThat(Stream.of(
                        put.toBuilder().setAtLeast(0),
                        put.toBuilder().setDelete(true).setAtMost(0),
                        put.toBuilder().setIncrement(1).setKeepTtl(true),
                        put.toBuilder().setKeepTtl(true).setKeptExpiry(KeptExpiry.getDefaultInstance())))
                .map(action -> refusal(() -> nodes.kv(1)
                        .transactWrite(TransactWriteRequest.newBuilder()
                                .addActions(action)
                                .build())))
                .map(refused -> reason(StatusProto.fromThrowable(refused)))
                .containsOnly("REQUEST_INVALID");
    }

    @Test
    void tooManyActionsAreCountedAndNotKept() throws Exception {
        TransactWriteRequest commit = TransactWriteRequest.newBuilder()
                .addAllActions(Collections.nCopies(5_000, TransactWriteRequest.Action.getDefaultInstance()))
                .build();

        Status error =
                outcomeOf(Operation.newBuilder().setTransactWrite(commit)).getError();

        assertThat(error.getMessage()).contains("at most 1024 keys, not 5000");
        assertThat(error)
                .isEqualTo(StatusProto.fromThrowable(refusal(() -> nodes.kv(1).transactWrite(commit))));
    }

    @Test
    void aBoundIsReportedWithItsNumbers() {
        TransactWriteRequest.Builder commit = TransactWriteRequest.newBuilder();
        commit.addActionsBuilder()
                .setBucket(BUCKET)
                .setKey(utf8("stock"))
                .setIncrement(-2)
                .setAtLeast(0);

        assertThat(refusal(() -> nodes.kv(1).transactWrite(commit.build())))
                .hasMessageContaining("Action 0: at_least is 0, and adding -2 to 0 would give less");
    }

    /** The key is also the request id. */
    private static TransactWriteRequest put(String key, String value) {
        TransactWriteRequest.Builder request = TransactWriteRequest.newBuilder().setRequestId(utf8(key));
        request.addActionsBuilder().setBucket(BUCKET).setKey(utf8(key)).setPut(utf8(value));
        return request.build();
    }

    private Outcome outcomeOf(Operation.Builder operation) throws Exception {
        operation.getTimeoutBuilder().setSeconds(20);
        pipeline.write(PipelineRequest.newBuilder().addOperations(operation).build());
        PipelineResponse response = next();
        while (response.getOutcomesCount() == 0) {
            response = next();
        }
        return response.getOutcomes(0);
    }

    private PipelineResponse next() throws Exception {
        return pipeline.read(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
}
