package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryIndexResponse;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import dev.quorate.proto.kv.v1.TransactGetResponse;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.TransactWriteResponse;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.FakeNode.Received;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;

/** The calls of a {@link FakeNode} for keys. The node itself keeps the streams. */
final class FakeKvService extends KvServiceGrpc.KvServiceImplBase {
    private final FakeNode node;

    FakeKvService(FakeNode node) {
        this.node = node;
    }

    @Override
    public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> responses) {
        return node.openStream(responses);
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> response) {
        unary(PipelineRequest.Operation.newBuilder().setGet(request), response, PipelineResponse.Outcome::getGet);
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> response) {
        unary(PipelineRequest.Operation.newBuilder().setPut(request), response, PipelineResponse.Outcome::getPut);
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteResponse> response) {
        unary(PipelineRequest.Operation.newBuilder().setDelete(request), response, PipelineResponse.Outcome::getDelete);
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanResponse> response) {
        node.scans.add(request);
        Reaction chosen = node.reaction.apply(new Received("scan", "", ByteString.EMPTY, ByteString.EMPTY, 0, false));
        if (chosen instanceof Reaction.Refuse refusal) {
            response.onError(StatusProto.toStatusException(refusal.status()));
        } else if (!(chosen instanceof Reaction.Silence)) {
            response.onNext(node.answers.page(request));
            response.onCompleted();
        }
    }

    @Override
    public void changes(ChangesRequest request, StreamObserver<ChangesResponse> response) {
        node.feed.accept(request, response);
    }

    @Override
    public void queryIndex(QueryIndexRequest request, StreamObserver<QueryIndexResponse> response) {
        if (node.reaction.apply(node.noteIndexQuery(request)) instanceof Reaction.Refuse refusal) {
            response.onError(StatusProto.toStatusException(refusal.status()));
        } else {
            response.onNext(node.answers.indexPage(request));
            response.onCompleted();
        }
    }

    @Override
    public void query(QueryRequest request, StreamObserver<QueryResponse> response) {
        if (!node.knowsQueries) {
            super.query(request, response);
            return;
        }
        node.queries.add(request);
        Reaction chosen = node.reaction.apply(
                new Received("query", request.getAfter().toStringUtf8(), ByteString.EMPTY, ByteString.EMPTY, 0, false));
        if (chosen instanceof Reaction.Refuse refusal) {
            response.onError(StatusProto.toStatusException(refusal.status()));
        } else if (!(chosen instanceof Reaction.Silence)) {
            QueryResponse page = node.answers.withFittingSiblings(node.store.page(request));
            response.onNext(
                    node.counts && request.getCountOnly()
                            ? page.toBuilder()
                                    .clearEntries()
                                    .setCount(node.countedPerKey * page.getEntriesCount())
                                    .build()
                            : page);
            response.onCompleted();
        }
    }

    @Override
    public void transactWrite(TransactWriteRequest request, StreamObserver<TransactWriteResponse> response) {
        node.unaryTransactions.incrementAndGet();
        Reaction chosen = node.reaction.apply(node.noteCommit(request));
        Runnable commit = () -> {
            response.onNext(FakeAnswers.resultsOf(request));
            response.onCompleted();
        };
        if (chosen instanceof Reaction.Refuse refusal) {
            response.onError(StatusProto.toStatusException(refusal.status()));
        } else if (chosen instanceof Reaction.Delay late) {
            var unused = late.until().thenRun(commit);
        } else if (!(chosen instanceof Reaction.Silence)) {
            commit.run();
        }
    }

    @Override
    public void transactGet(TransactGetRequest request, StreamObserver<TransactGetResponse> response) {
        node.unaryTransactions.incrementAndGet();
        unary(
                PipelineRequest.Operation.newBuilder().setTransactGet(request),
                response,
                PipelineResponse.Outcome::getTransactGet);
    }

    private <A> void unary(
            PipelineRequest.Operation.Builder operation,
            StreamObserver<A> response,
            Function<PipelineResponse.Outcome, A> answer) {
        node.perform(operation.build()).ifPresent(outcome -> {
            if (outcome.hasError()) {
                response.onError(StatusProto.toStatusException(outcome.getError()));
            } else {
                response.onNext(answer.apply(outcome.build()));
                response.onCompleted();
            }
        });
    }
}
