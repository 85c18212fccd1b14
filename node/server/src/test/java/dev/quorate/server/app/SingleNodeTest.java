package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.WriteOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Gets, puts and deletes, as every generated client sees them. */
class SingleNodeTest extends SingleNodeFixture {

    @Test
    void aReadReturnsTheLastPut() {
        PutResponse put = kv.put(put("greeting", "hello").build());
        GetResponse got = kv.get(get("greeting"));

        assertThat(values(got)).containsExactly("hello");
        assertThat(got.getContext()).isNotEmpty();
        assertThat(put.getReport().getCoordinator()).isEqualTo("n1");
        assertThat(put.getReport().getAcknowledgements()).isEqualTo(1);
        assertThat(put.getReport().getNodesList()).containsExactly("n1");
        assertThat(got.getReport().getRequired()).isEqualTo(1);
    }

    @Test
    void aKeyThatWasNeverWrittenIsNotAnError() {
        GetResponse got = kv.get(get("never written"));

        assertThat(got.getSiblingsList()).isEmpty();
        assertThat(got.getContext()).isNotEmpty();
    }

    @Test
    void readMergeWriteLosesNoneOfTheFirstWritesOfAKey() {
        GetResponse one = kv.get(get("new cart"));
        GetResponse two = kv.get(get("new cart"));
        kv.put(put("new cart", "apples").setContext(one.getContext()).build());
        kv.put(put("new cart", "pears").setContext(two.getContext()).build());

        assertThat(values(kv.get(get("new cart")))).containsExactlyInAnyOrder("apples", "pears");
    }

    /** As a retry policy in a service config does, behind the program's back. */
    @Test
    void aWriteThatGrpcRepeatsUndoesNoLaterWrite() throws Exception {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("grpc-previous-rpc-attempts", Metadata.ASCII_STRING_MARSHALLER), "1");
        ClientInterceptor again = MetadataUtils.newAttachHeadersInterceptor(headers);
        KvServiceGrpc.KvServiceBlockingStub repeating = kv.withInterceptors(again);
        kv.put(put("repeated", "first").build());
        kv.put(put("repeated", "later").build());

        repeating.put(put("repeated", "first").build());
        assertThat(values(kv.get(get("repeated")))).containsExactlyInAnyOrder("first", "later");

        DeleteRequest delete =
                DeleteRequest.newBuilder().setKey(utf8("repeated")).build();
        StatusRuntimeException refused = refusal(() -> repeating.delete(delete));
        assertThat(reason(refused)).isEqualTo("REQUEST_INVALID");
        assertThat(refused.getStatus().getDescription()).contains("may have been applied", "read the key");
        repeating.delete(delete.toBuilder()
                .setContext(kv.get(get("repeated")).getContext())
                .build());
        assertThat(values(kv.get(get("repeated")))).isEmpty();

        kv.put(put("repeated", "later").build());
        Pipeline stream = new Pipeline(ClientInterceptors.intercept(kv.getChannel(), again));
        stream.next();
        stream.requests.onNext(PipelineRequest.newBuilder()
                .addOperations(PipelineRequest.Operation.newBuilder().setPut(put("repeated", "first")))
                .build());
        assertThat(stream.next().getOutcomes(0).hasPut()).isTrue();
        stream.requests.onCompleted();
        assertThat(values(kv.get(get("repeated")))).containsExactlyInAnyOrder("first", "later");
    }

    @Test
    void aDeletedKeyIsAbsentAndKeepsItsContext() {
        kv.put(put("doomed", "x").build());
        kv.delete(DeleteRequest.newBuilder()
                .setKey(utf8("doomed"))
                .setContext(kv.get(get("doomed")).getContext())
                .build());

        GetResponse got = kv.get(get("doomed"));

        assertThat(got.getSiblingsList()).isEmpty();
        assertThat(got.getContext()).isNotEmpty();
    }

    @Test
    void concurrentWritesBecomeSiblingsThatAContextResolves() {
        ByteString none = ByteString.EMPTY;
        kv.put(put("cart", "apples").setBucket("side-by-side").setContext(none).build());
        kv.put(put("cart", "pears").setBucket("side-by-side").setContext(none).build());

        GetResponse conflict =
                kv.get(get("cart").toBuilder().setBucket("side-by-side").build());
        assertThat(values(conflict)).containsExactlyInAnyOrder("apples", "pears");
        assertThat(conflict.getSiblingsList()).allSatisfy(sibling -> {
            assertThat(sibling.getVersionId()).startsWith("1.1.");
            assertThat(sibling.getUpdateTime().getSeconds()).isPositive();
        });

        kv.put(put("cart", "both")
                .setBucket("side-by-side")
                .setContext(conflict.getContext())
                .build());

        assertThat(values(
                        kv.get(get("cart").toBuilder().setBucket("side-by-side").build())))
                .containsExactly("both");
    }

    @Test
    void aContextOfAnotherKeyIsRefused() {
        kv.put(put("mine", "1").build());
        ByteString foreign = kv.get(get("mine")).getContext();

        StatusRuntimeException refused =
                refusal(() -> kv.put(put("yours", "2").setContext(foreign).build()));

        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(reason(refused)).isEqualTo("CONTEXT_INVALID");
        assertThat(detail(refused, BadRequest.class).getFieldViolations(0).getField())
                .isEqualTo("context");
    }

    @Test
    void aForgedContextIsRefused() {
        StatusRuntimeException refused = refusal(() ->
                kv.put(put("forged", "2").setContext(utf8("not a context")).build()));

        assertThat(reason(refused)).isEqualTo("CONTEXT_INVALID");
    }

    @Test
    void limitsAreReportedWithNumbers() {
        assertThat(reason(refusal(() -> kv.get(get(""))))).isEqualTo("KEY_EMPTY");
        assertThat(reason(refusal(() -> kv.get(get("k".repeat(2049)))))).isEqualTo("KEY_TOO_LARGE");
        StatusRuntimeException tooLarge =
                refusal(() -> kv.put(put("big", "v".repeat(10 * 1024)).build()));
        assertThat(reason(tooLarge)).isEqualTo("VALUE_TOO_LARGE");
        assertThat(tooLarge.getStatus().getDescription()).contains("10243", "10240");
        assertThat(detail(tooLarge, ErrorInfo.class).getMetadataMap()).containsEntry("limit", "10240");
        // The largest that fits.
        kv.put(put("fit", "v".repeat(10 * 1024 - 3)).build());
        kv.put(put("k".repeat(2048), "").build());
    }

    @Test
    void anUnknownBucketIsNamedWithTheKnownOnes() {
        StatusRuntimeException refused =
                refusal(() -> kv.get(get("x").toBuilder().setBucket("carts").build()));

        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(reason(refused)).isEqualTo("BUCKET_NOT_FOUND");
        assertThat(refused.getStatus().getDescription()).contains("carts", "side-by-side");
    }

    @Test
    void aQuorumLargerThanTheReplicasIsRefused() {
        StatusRuntimeException refused = refusal(() -> kv.get(get("x").toBuilder()
                .setOptions(ReadOptions.newBuilder().setR(2))
                .build()));

        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(reason(refused)).isEqualTo("QUORUM_INVALID");
    }

    @Test
    void aLevelOfALaterVersionIsRefused() {
        StatusRuntimeException refused = refusal(() -> kv.get(get("x").toBuilder()
                .setOptions(ReadOptions.newBuilder().setConsistencyValue(99))
                .build()));

        assertThat(reason(refused)).isEqualTo("REQUEST_INVALID");
        assertThat(refused.getStatus().getDescription()).contains("99");
    }

    @Test
    void ifAbsentRefusesAKeyThatHasAValue() {
        WriteOptions ifAbsent = WriteOptions.newBuilder().setIfAbsent(true).build();
        kv.put(put("once", "first").setOptions(ifAbsent).build());

        StatusRuntimeException refused =
                refusal(() -> kv.put(put("once", "second").setOptions(ifAbsent).build()));

        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(reason(refused)).isEqualTo("PRECONDITION_FAILED");
        assertThat(values(kv.get(get("once")))).containsExactly("first");
    }

    @Test
    void aBucketMayDemandAContext() {
        StatusRuntimeException refused =
                refusal(() -> kv.put(put("x", "1").setBucket("careful").build()));

        assertThat(reason(refused)).isEqualTo("CONTEXT_REQUIRED");
    }

    @Test
    void aRetriedWriteIsAppliedOnce() {
        WriteOptions options = WriteOptions.newBuilder()
                .setRequestId(utf8("request 1"))
                .setReturnSiblings(true)
                .build();
        PutRequest request = put("retried", "v")
                .setBucket("side-by-side")
                .setOptions(options)
                .build();
        kv.put(request);

        PutResponse again = kv.put(request.toBuilder()
                .setOptions(options.toBuilder().setAttempt(2))
                .build());

        assertThat(again.getSiblingsList()).hasSize(1);
    }

    @Test
    void tooManySiblingsAreRefusedUntilTheyAreMerged() {
        StatusRuntimeException refused = refusal(() -> {
            for (int i = 0; i < 40; i++) {
                kv.put(put("explosion", "v" + i).setBucket("side-by-side").build());
            }
        });

        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.ABORTED);
        assertThat(reason(refused)).isEqualTo("TOO_MANY_SIBLINGS");
        ByteString all = kv.get(
                        get("explosion").toBuilder().setBucket("side-by-side").build())
                .getContext();
        kv.put(put("explosion", "merged")
                .setBucket("side-by-side")
                .setContext(all)
                .build());
    }

    @Test
    void aCallThatIsLateOnArrivalIsNotBegun() {
        StatusRuntimeException late = refusal(() -> kv.withDeadlineAfter(1, TimeUnit.MILLISECONDS)
                .put(put("late", "x").build()));

        assertThat(late.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }
}
