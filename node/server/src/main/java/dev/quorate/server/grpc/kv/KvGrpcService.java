package dev.quorate.server.grpc.kv;

import com.google.protobuf.ByteString;
import com.google.rpc.Status;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.MultiWriteResponse;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.calls.CallContext;
import dev.quorate.server.grpc.peer.ClusterIdentity;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The client API. Runs on the event loop from the first byte to the last. */
public final class KvGrpcService extends KvServiceGrpc.KvServiceImplBase {
    /** In both directions: the default limit of gRPC clients in all languages. */
    public static final int MESSAGE_BYTES = 4 << 20;
    /** Keys of a MultiGet, writes of a MultiWrite. */
    static final int MAX_MULTI = 1000;

    /** For the way of the answer: a quorum that is met just at the deadline does not help the client. */
    static final long MARGIN_NANOS = 5_000_000;

    private final ClientOperations operations;
    private final ServerContext context;
    private final ClusterIdentity identity;
    private final int pipelineOperations;
    private final Duration longest;
    private final Set<PipelineStream> pipelines = new LinkedHashSet<>();
    private boolean stopping;

    /** Informs the clients with open streams, so that they can ask the new owners. Call on the loop. */
    public void ringChanged() {
        pipelines.forEach(PipelineStream::ringChanged);
    }

    /** @param longest duration of a call of many operations, however slowly the client reads */
    public KvGrpcService(
            ClientOperations operations,
            ServerContext context,
            ClusterIdentity identity,
            int pipelineOperations,
            Duration longest) {
        this.operations = operations;
        this.context = context;
        this.identity = identity;
        this.pipelineOperations = pipelineOperations;
        this.longest = longest;
        operations.monitor().onShareChange(() -> pipelines.forEach(PipelineStream::shareChanged));
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> observer) {
        var recipient = new UnaryCall<>(observer, KvCodec::getResponse);
        operations.get(CallContext.current(), KvCodec.get(request), timeLeft(), request.getSerializedSize(), recipient);
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
        var recipient = new UnaryCall<>(observer, KvCodec::putResponse);
        operations.write(
                CallContext.current(), KvCodec.put(request), timeLeft(), request.getSerializedSize(), recipient);
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteResponse> observer) {
        var recipient = new UnaryCall<>(observer, KvCodec::deleteResponse);
        operations.write(
                CallContext.current(), KvCodec.delete(request), timeLeft(), request.getSerializedSize(), recipient);
    }

    @Override
    public void increment(IncrementRequest request, StreamObserver<IncrementResponse> observer) {
        var recipient = new UnaryCall<>(observer, KvCodec::incrementResponse);
        operations.write(
                CallContext.current(), KvCodec.increment(request), timeLeft(), request.getSerializedSize(), recipient);
    }

    @Override
    public void updateSet(UpdateSetRequest request, StreamObserver<UpdateSetResponse> observer) {
        var recipient = new UnaryCall<>(observer, KvCodec::updateSetResponse);
        operations.write(
                CallContext.current(), KvCodec.updateSet(request), timeLeft(), request.getSerializedSize(), recipient);
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanResponse> observer) {
        var recipient = new UnaryCall<>(observer, KvCodec::scanResponse);
        operations.scan(
                CallContext.current(), KvCodec.scan(request), timeLeft(), request.getSerializedSize(), recipient);
    }

    @Override
    public void query(QueryRequest request, StreamObserver<QueryResponse> observer) {
        var recipient = new UnaryCall<>(observer, KvCodec::queryResponse);
        operations.query(
                CallContext.current(), KvCodec.query(request), timeLeft(), request.getSerializedSize(), recipient);
    }

    @Override
    public void changes(ChangesRequest request, StreamObserver<ChangesResponse> observer) {
        var recipient = new UnaryCall<>(observer, KvCodec::changesResponse);
        operations.changes(
                CallContext.current(), KvCodec.changes(request), timeLeft(), request.getSerializedSize(), recipient);
    }

    @Override
    public void multiGet(MultiGetRequest request, StreamObserver<MultiGetResponse> observer) {
        CallContext call = CallContext.current();
        List<MultiStream.Item<MultiGetResponse>> items = new ArrayList<>(request.getKeysCount());
        for (ByteString key : request.getKeysList()) {
            int index = items.size();
            items.add((timeout, done) -> {
                Result<ClientGet> get = KvCodec.get(request.getBucket(), key, request.getOptions());
                MultiGetResponse.Builder outcome = MultiGetResponse.newBuilder().setIndex(index);
                operations.get(call, get, timeout, key.size(), new ClientOperations.Recipient<>() {
                    @Override
                    public void answered(ClientAnswer answer) {
                        done.accept(
                                outcome.setResponse(KvCodec.getResponse(answer)).build());
                    }

                    @Override
                    public void failed(Status status) {
                        done.accept(outcome.setError(status).build());
                    }
                });
            });
        }
        IntFunction<MultiGetResponse> refusal = index -> MultiGetResponse.newBuilder()
                .setIndex(index)
                .setError(operations.waitedTooLong())
                .build();
        stream(observer, items, refusal, request.getSerializedSize(), "keys");
    }

    @Override
    public void multiWrite(MultiWriteRequest request, StreamObserver<MultiWriteResponse> observer) {
        CallContext call = CallContext.current();
        List<MultiStream.Item<MultiWriteResponse>> items = new ArrayList<>(request.getWritesCount());
        for (MultiWriteRequest.Write write : request.getWritesList()) {
            int index = items.size();
            items.add((timeout, done) -> {
                Result<ClientWrite> decoded = decode(write);
                var outcome = MultiWriteResponse.newBuilder().setIndex(index);
                operations.write(call, decoded, timeout, write.getSerializedSize(), new ClientOperations.Recipient<>() {
                    @Override
                    public void answered(ClientAnswer answer) {
                        done.accept(encode(write, answer, outcome).build());
                    }

                    @Override
                    public void failed(Status status) {
                        done.accept(outcome.setError(status).build());
                    }
                });
            });
        }
        IntFunction<MultiWriteResponse> refusal = index -> MultiWriteResponse.newBuilder()
                .setIndex(index)
                .setError(operations.waitedTooLong())
                .build();
        stream(observer, items, refusal, request.getSerializedSize(), "writes");
    }

    @Override
    public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> observer) {
        PipelineStream stream = new PipelineStream(
                (ServerCallStreamObserver<PipelineResponse>) observer,
                CallContext.current(),
                operations,
                context,
                pipelineOperations,
                identity::epoch,
                pipelines::remove);
        pipelines.add(stream);
        stream.open(identity.pipelineGreeting().toBuilder()
                .setLoops(context.loop().siblings().size())
                .setLoop(context.loop().index())
                .setPings(true)
                .build());
        if (stopping) {
            stream.nodeStops();
        }
        return stream;
    }

    /** Ends each stream after its last outcome, and new ones at once. Call on the loop. */
    public void endStreams() {
        stopping = true;
        new ArrayList<>(pipelines).forEach(PipelineStream::nodeStops);
    }

    /** Streams that have not ended. */
    public int openStreams() {
        return pipelines.size();
    }

    private static Result<ClientWrite> decode(MultiWriteRequest.Write write) {
        return switch (write.getOpCase()) {
            case PUT -> KvCodec.put(write.getPut());
            case DELETE -> KvCodec.delete(write.getDelete());
            case INCREMENT -> KvCodec.increment(write.getIncrement());
            case UPDATE_SET -> KvCodec.updateSet(write.getUpdateSet());
            case OP_NOT_SET ->
                Result.failed(StatusMapping.invalidField("writes.op", "must be put, delete, increment or update_set"));
        };
    }

    private static MultiWriteResponse.Builder encode(
            MultiWriteRequest.Write write, ClientAnswer answer, MultiWriteResponse.Builder outcome) {
        return switch (write.getOpCase()) {
            case PUT -> outcome.setPut(KvCodec.putResponse(answer));
            case DELETE -> outcome.setDelete(KvCodec.deleteResponse(answer));
            case INCREMENT -> outcome.setIncrement(KvCodec.incrementResponse(answer));
            case UPDATE_SET -> outcome.setUpdateSet(KvCodec.updateSetResponse(answer));
            case OP_NOT_SET -> throw new IllegalStateException("an answer to no write");
        };
    }

    private <T> void stream(
            StreamObserver<T> observer,
            List<MultiStream.Item<T>> items,
            IntFunction<T> refusal,
            long size,
            String field) {
        if (items.size() > MAX_MULTI) {
            Answers.invalid(observer, field, "must be at most " + MAX_MULTI + ", not " + items.size());
            return;
        }
        Failure refused = operations.hold(size);
        if (refused != null) {
            Answers.fail(observer, refused);
            return;
        }
        new MultiStream<>(
                        (ServerCallStreamObserver<T>) observer,
                        CallContext.current(),
                        context,
                        items,
                        refusal,
                        () -> operations.letGo(size))
                .start(lessMargin(CallContext.untilDeadlineOf(Context.current())), longest);
    }

    private static @Nullable Duration timeLeft() {
        return lessMargin(CallContext.timeLeft());
    }

    private static @Nullable Duration lessMargin(@Nullable Duration timeout) {
        return timeout == null ? null : timeout.minusNanos(MARGIN_NANOS);
    }

    /** Takes the outcome of a call with one answer. */
    private record UnaryCall<A, T>(StreamObserver<T> observer, Function<A, T> encoder)
            implements ClientOperations.Recipient<A> {
        @Override
        public void answered(A answer) {
            Answers.send(observer, encoder.apply(answer));
        }

        @Override
        public void failed(Status status) {
            Answers.fail(observer, status);
        }
    }
}
