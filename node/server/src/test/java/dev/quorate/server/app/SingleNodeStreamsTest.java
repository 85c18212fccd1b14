package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.MultiWriteResponse;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.server.TestSize;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls of many operations: MultiGet, MultiWrite and Pipeline. */
class SingleNodeStreamsTest extends SingleNodeFixture {
    @Test
    void manyKeysAreReadWithOneOutcomeEach() {
        kv.put(put("many/0", "a").build());
        List<ByteString> keys = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            keys.add(utf8("many/" + i));
        }
        keys.add(ByteString.EMPTY);

        SortedMap<Integer, MultiGetResponse> outcomes = new TreeMap<>();
        kv.multiGet(MultiGetRequest.newBuilder().addAllKeys(keys).build())
                .forEachRemaining(outcome -> outcomes.put(outcome.getIndex(), outcome));

        assertThat(outcomes).hasSize(301);
        assertThat(values(outcomes.get(0).getResponse())).containsExactly("a");
        assertThat(outcomes.get(1).getResponse().getSiblingsList()).isEmpty();
        assertThat(reason(outcomes.get(300).getError())).isEqualTo("KEY_EMPTY");
    }

    @Test
    void tooManyKeysAreRefused() {
        MultiGetRequest.Builder request = MultiGetRequest.newBuilder();
        for (int i = 0; i <= 1000; i++) {
            request.addKeys(utf8("k" + i));
        }

        StatusRuntimeException refused =
                refusal(() -> kv.multiGet(request.build()).forEachRemaining(outcome -> {}));

        assertThat(reason(refused)).isEqualTo("REQUEST_INVALID");
    }

    @Test
    void manyWritesSucceedOrFailAlone() {
        MultiWriteRequest request = MultiWriteRequest.newBuilder()
                .addWrites(MultiWriteRequest.Write.newBuilder().setPut(put("w/0", "a")))
                .addWrites(MultiWriteRequest.Write.newBuilder().setPut(put("", "b")))
                .addWrites(MultiWriteRequest.Write.newBuilder()
                        .setDelete(DeleteRequest.newBuilder().setKey(utf8("w/2"))))
                .addWrites(MultiWriteRequest.Write.newBuilder())
                .build();

        SortedMap<Integer, MultiWriteResponse> outcomes = new TreeMap<>();
        Iterator<MultiWriteResponse> stream = kv.multiWrite(request);
        stream.forEachRemaining(outcome -> outcomes.put(outcome.getIndex(), outcome));

        assertThat(outcomes.get(0).hasPut()).isTrue();
        assertThat(reason(outcomes.get(1).getError())).isEqualTo("KEY_EMPTY");
        assertThat(outcomes.get(2).hasDelete()).isTrue();
        assertThat(reason(outcomes.get(3).getError())).isEqualTo("REQUEST_INVALID");
    }

    @Test
    void aPipelineGreetsAndAnswersEveryOperationById() throws Exception {
        Pipeline pipeline = new Pipeline();
        // More than a stream may have under way.
        int operations = TestSize.of(6_000, 20_000);
        for (int first = 0; first < operations; first += 500) {
            PipelineRequest.Builder batch = PipelineRequest.newBuilder();
            for (int id = first; id < first + 500; id++) {
                PipelineRequest.Operation.Builder operation =
                        PipelineRequest.Operation.newBuilder().setId(id);
                if (id % 2 == 0) {
                    operation.setPut(put("p/" + id, "v" + id));
                } else {
                    operation.setGet(get("p/" + (id - 3)));
                }
                batch.addOperations(operation);
            }
            pipeline.requests.onNext(batch.build());
        }
        pipeline.requests.onNext(PipelineRequest.newBuilder()
                .addOperations(PipelineRequest.Operation.newBuilder().setId(operations))
                .build());
        pipeline.requests.onCompleted();

        SortedMap<Long, PipelineResponse.Outcome> outcomes = new TreeMap<>();
        PipelineResponse greeting = pipeline.next();
        assertThat(greeting.getGreeting().getNode()).isEqualTo("n1");
        assertThat(greeting.getGreeting().getBoot()).isNotZero();

        while (outcomes.size() < operations + 1) {

            for (PipelineResponse.Outcome outcome : pipeline.next().getOutcomesList()) {
                assertThat(outcomes.put(outcome.getId(), outcome)).isNull();
            }
        }

        assertThat(pipeline.completed()).isTrue();
        assertThat(outcomes.get(0L).hasPut()).isTrue();
        assertThat(outcomes.get(1L).hasGet()).isTrue();
        assertThat(reason(outcomes.get((long) operations).getError())).isEqualTo("REQUEST_INVALID");
    }

    @Test
    @Tag("full")
    void aPipelineGetsLargeAnswersOneAfterAnother() throws Exception {
        ByteString nothing = kv.get(
                        get("large").toBuilder().setBucket("side-by-side").build())
                .getContext();
        for (int i = 0; i < 16; i++) {
            kv.put(put("large", "v".repeat(10_000))
                    .setBucket("side-by-side")
                    .setContext(nothing)
                    .build());
        }
        int gets = 1000;
        PipelineRequest.Builder batch = PipelineRequest.newBuilder();
        for (int id = 0; id < gets; id++) {
            batch.addOperations(PipelineRequest.Operation.newBuilder()
                    .setId(id)
                    .setTimeout(Duration.newBuilder().setSeconds(60))
                    .setGet(get("large").toBuilder().setBucket("side-by-side")));
        }
        batch.addOperations(PipelineRequest.Operation.newBuilder()
                .setId(gets)
                .setTimeout(Duration.newBuilder().setNanos(1))
                .setPut(put("late", "begun when its client had given up")));
        Pipeline pipeline = new Pipeline();
        pipeline.requests.onNext(batch.build());
        pipeline.requests.onCompleted();
        int answered = 0;
        while (answered <= gets) {
            for (PipelineResponse.Outcome outcome : pipeline.next().getOutcomesList()) {
                // Another loop reads many keys before this one learns how large the answers are.
                boolean refused = LocalNodes.haveSeveralLoops()
                        && outcome.hasError()
                        && reason(outcome.getError()).equals("OVERLOADED");
                assertThat(outcome.getGet().getSiblingsCount())
                        .as(outcome.getError().toString())
                        .isEqualTo(outcome.getId() < gets && !refused ? 16 : 0);
                answered++;
            }
        }
        assertThat(pipeline.completed()).isTrue();
        assertThat(kv.get(get("late")).getSiblingsCount()).isZero();
    }

    @Test
    void aConnectionCarriesManyStreams() throws Exception {
        Pipeline first = new Pipeline();
        List<Pipeline> streams = new ArrayList<>(List.of(first));
        for (int i = 0; i < 200; i++) {
            streams.add(new Pipeline(first.channel));
        }
        for (Pipeline stream : streams) {
            assertThat(stream.next().hasGreeting()).isTrue();
        }
        assertThat(KvServiceGrpc.newBlockingStub(first.channel)
                        .withDeadlineAfter(Patience.LIMIT)
                        .get(get("k")))
                .isNotNull();
        for (Pipeline stream : streams) {
            stream.requests.onCompleted();
            assertThat(stream.completed()).isTrue();
        }
    }

    @Test
    void aClientThatCancelsManyCallsKeepsItsConnection() throws Exception {
        Pipeline pipeline = new Pipeline();
        assertThat(pipeline.next().hasGreeting()).isTrue();
        KvServiceGrpc.KvServiceFutureStub calls = KvServiceGrpc.newFutureStub(pipeline.channel);
        for (int i = 0; i < 1000; i++) {
            calls.get(get("k")).cancel(true);
        }

        pipeline.requests.onNext(PipelineRequest.newBuilder()
                .addOperations(PipelineRequest.Operation.newBuilder().setId(7).setGet(get("k")))
                .build());
        assertThat(pipeline.next().getOutcomes(0).getId()).isEqualTo(7);
        pipeline.requests.onCompleted();
        assertThat(pipeline.completed()).isTrue();
    }
}
