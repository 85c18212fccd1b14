package dev.quorate.server.grpc.kv;

import com.google.rpc.Status;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.runtime.Cancellation;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.HoldChangesRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.MultiWriteResponse;
import dev.quorate.proto.kv.v1.PauseTransactionsRequest;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.calls.CallContext;
import dev.quorate.server.grpc.calls.RetryPushback;
import dev.quorate.server.grpc.peer.ClusterIdentity;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import dev.quorate.server.grpc.wire.WireMarshaller;
import dev.quorate.server.grpc.wire.WireMessage;
import dev.quorate.server.grpc.wire.WireService;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The client API. Runs on the event loop from the first byte to the last. */
public final class KvGrpcService implements BindableService {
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
    public ServerServiceDefinition bindService() {
        return WireService.of(
                KvServiceGrpc.getServiceDescriptor(),
                List.of(
                        keyMethod(KvServiceGrpc.getGetMethod(), KeyCall.GET),
                        keyMethod(KvServiceGrpc.getPutMethod(), KeyCall.PUT),
                        keyMethod(KvServiceGrpc.getDeleteMethod(), KeyCall.DELETE),
                        keyMethod(KvServiceGrpc.getIncrementMethod(), KeyCall.INCREMENT),
                        keyMethod(KvServiceGrpc.getUpdateSetMethod(), KeyCall.UPDATE_SET),
                        method(
                                KvServiceGrpc.getMultiGetMethod(),
                                MultiGetFields::read,
                                ServerCalls.asyncServerStreamingCall(this::multiGet)),
                        method(
                                KvServiceGrpc.getMultiWriteMethod(),
                                MultiWriteFields::read,
                                ServerCalls.asyncServerStreamingCall(this::multiWrite)),
                        method(
                                KvServiceGrpc.getPipelineMethod(),
                                OperationBatch::read,
                                ServerCalls.asyncBidiStreamingCall(this::pipeline)),
                        pageMethod(KvServiceGrpc.getScanMethod(), this::scan),
                        pageMethod(KvServiceGrpc.getChangesMethod(), this::changes),
                        pageMethod(KvServiceGrpc.getQueryMethod(), this::query),
                        pageMethod(KvServiceGrpc.getQueryIndexMethod(), this::queryIndex),
                        pageMethod(KvServiceGrpc.getTransactWriteMethod(), this::transactWrite),
                        pageMethod(KvServiceGrpc.getTransactGetMethod(), this::transactGet),
                        pageMethod(KvServiceGrpc.getPauseTransactionsMethod(), this::pauseTransactions),
                        pageMethod(KvServiceGrpc.getHoldChangesMethod(), this::holdChanges)));
    }

    private static <Q, A extends WireMessage> ServerMethodDefinition<Q, A> method(
            MethodDescriptor<?, ?> generated, FieldReader.Decoder<Q> requests, ServerCallHandler<Q, A> handler) {
        return ServerMethodDefinition.create(
                generated.toBuilder(WireMarshaller.of(requests), WireMarshaller.<A>sending())
                        .build(),
                handler);
    }

    private ServerMethodDefinition<KeyRequest, WireMessage> keyMethod(MethodDescriptor<?, ?> generated, KeyCall kind) {
        return method(
                generated,
                KeyRequest.decoder(kind),
                ServerCalls.asyncUnaryCall((request, observer) -> operations.start(
                        CallContext.current(),
                        request,
                        timeLeft(),
                        request.size(),
                        new UnaryCall<>(observer, kind.answer, () -> operations.retryWouldSpoil(request)))));
    }

    /** The request of a page or a transaction keeps its generated class. */
    private static <Q> ServerMethodDefinition<Q, WireMessage> pageMethod(
            MethodDescriptor<Q, ?> generated, ServerCalls.UnaryMethod<Q, WireMessage> page) {
        return ServerMethodDefinition.create(
                generated.toBuilder(generated.getRequestMarshaller(), WireMarshaller.<WireMessage>sending())
                        .build(),
                ServerCalls.asyncUnaryCall(page));
    }

    private void scan(ScanRequest request, StreamObserver<WireMessage> observer) {
        var recipient = new UnaryCall<>(observer, AnswerLayouts::scan);
        operations.scan(
                CallContext.current(), KvCodec.scan(request), timeLeft(), request.getSerializedSize(), recipient);
    }

    private void query(QueryRequest request, StreamObserver<WireMessage> observer) {
        var recipient = new UnaryCall<>(observer, AnswerLayouts::query);
        operations.query(
                CallContext.current(), KvCodec.query(request), timeLeft(), request.getSerializedSize(), recipient);
    }

    private void queryIndex(QueryIndexRequest request, StreamObserver<WireMessage> observer) {
        var recipient = new UnaryCall<>(observer, AnswerLayouts::queryIndex);
        operations.queryIndex(
                CallContext.current(), KvCodec.queryIndex(request), timeLeft(), request.getSerializedSize(), recipient);
    }

    private void changes(ChangesRequest request, StreamObserver<WireMessage> observer) {
        var recipient = new UnaryCall<>(observer, AnswerLayouts::changes);
        Cancellation cancellation = new Cancellation();
        ((ServerCallStreamObserver<WireMessage>) observer).setOnCancelHandler(cancellation::cancel);
        operations.changes(
                CallContext.current(),
                KvCodec.changes(request),
                timeLeft(),
                request.getSerializedSize(),
                cancellation,
                recipient);
    }

    private void transactWrite(TransactWriteRequest request, StreamObserver<WireMessage> observer) {
        CallContext call = CallContext.current();
        var recipient = new UnaryCall<>(observer, TransactionCodec::results, request.getRequestId()::isEmpty);
        operations.transact(
                call,
                TransactionCodec.write(request, call.userName(), call.repeated()),
                timeLeft(),
                request.getSerializedSize(),
                recipient);
    }

    private void transactGet(TransactGetRequest request, StreamObserver<WireMessage> observer) {
        var recipient = new UnaryCall<>(observer, TransactionCodec::values);
        operations.transact(
                CallContext.current(),
                TransactionCodec.get(request),
                timeLeft(),
                request.getSerializedSize(),
                recipient);
    }

    private void pauseTransactions(PauseTransactionsRequest request, StreamObserver<WireMessage> observer) {
        var recipient = new UnaryCall<>(observer, BackupCallCodec::paused);
        operations.pause(
                CallContext.current(),
                BackupCallCodec.pause(request),
                timeLeft(),
                request.getSerializedSize(),
                recipient);
    }

    private void holdChanges(HoldChangesRequest request, StreamObserver<WireMessage> observer) {
        var recipient = new UnaryCall<>(observer, BackupCallCodec::held);
        operations.holdFeeds(
                CallContext.current(),
                BackupCallCodec.hold(request),
                timeLeft(),
                request.getSerializedSize(),
                recipient);
    }

    private void multiGet(MultiGetFields request, StreamObserver<WireMessage> observer) {
        CallContext call = CallContext.current();
        int errorField = MultiGetResponse.ERROR_FIELD_NUMBER;
        IntFunction<MultiStream.Item<WireMessage>> item = index -> (timeout, done) -> {
            Bytes key = request.keys().get(index);
            var recipient = new MultiItem(index, KeyCall.GET, errorField, done);
            operations.get(call, request.shared().decodedFor(key), timeout, key.length(), recipient);
        };
        stream(observer, request.keys().count(), item, errorField, request.size(), "keys");
    }

    private void multiWrite(MultiWriteFields request, StreamObserver<WireMessage> observer) {
        CallContext call = CallContext.current();
        int errorField = MultiWriteResponse.ERROR_FIELD_NUMBER;
        IntFunction<MultiStream.Item<WireMessage>> item = index -> (timeout, done) -> {
            KeyRequest write = request.writes().get(index).orElse(null);
            if (write == null) {
                Failure unknown =
                        StatusMapping.invalidField("writes.op", "must be put, delete, increment or update_set");
                done.accept(WireOutcome.failed(index, errorField, operations.invalid(unknown)));
            } else {
                operations.start(
                        call, write, timeout, write.size(), new MultiItem(index, write.kind(), errorField, done));
            }
        };
        stream(observer, request.writes().count(), item, errorField, request.size(), "writes");
    }

    private StreamObserver<OperationBatch> pipeline(StreamObserver<OutcomeBatch> observer) {
        PipelineStream stream = new PipelineStream(
                (ServerCallStreamObserver<OutcomeBatch>) observer,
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
                .setTransactions(true)
                .setQueries(true)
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

    private void stream(
            StreamObserver<WireMessage> observer,
            int count,
            IntFunction<MultiStream.Item<WireMessage>> item,
            int errorField,
            long size,
            String field) {
        if (count > MAX_MULTI) {
            Answers.invalid(observer, field, "must be at most " + MAX_MULTI + ", not " + count);
            return;
        }
        Failure refused = operations.hold(size);
        if (refused != null) {
            Answers.fail(observer, refused);
            return;
        }
        new MultiStream<>(
                        (ServerCallStreamObserver<WireMessage>) observer,
                        CallContext.current(),
                        context,
                        IntStream.range(0, count).mapToObj(item).toList(),
                        index -> WireOutcome.failed(index, errorField, operations.waitedTooLong()),
                        () -> operations.letGo(size))
                .start(lessMargin(CallContext.untilDeadlineOf(Context.current())), longest);
    }

    private static @Nullable Duration timeLeft() {
        return lessMargin(CallContext.timeLeft());
    }

    private static @Nullable Duration lessMargin(@Nullable Duration timeout) {
        return timeout == null ? null : timeout.minusNanos(MARGIN_NANOS);
    }

    /** Takes the outcome of one operation of a call of many. */
    private record MultiItem(int index, KeyCall kind, int errorField, Consumer<WireMessage> done)
            implements ClientOperations.Recipient<ClientAnswer> {
        @Override
        public void answered(ClientAnswer answer) {
            done.accept(WireOutcome.answered(index, kind.multiField, kind.answer, answer));
        }

        @Override
        public void failed(Status status) {
            done.accept(WireOutcome.failed(index, errorField, status));
        }
    }

    /** Takes the outcome of a call with one answer. */
    private record UnaryCall<A>(
            StreamObserver<WireMessage> observer, FieldWriter.Layout<A> layout, BooleanSupplier retryWouldSpoil)
            implements ClientOperations.Recipient<A> {
        /** For a read. */
        UnaryCall(StreamObserver<WireMessage> observer, FieldWriter.Layout<A> layout) {
            this(observer, layout, () -> false);
        }

        @Override
        public void answered(A answer) {
            WireMessage message = WireMessage.of(answer, layout);
            // Throws if the answer cannot be sent, while the call has sent nothing.
            var unused = message.size();
            Answers.send(observer, message);
        }

        @Override
        public void failed(Status status) {
            Answers.fail(observer, status);
        }

        @Override
        public void refused(Status status) {
            if (retryWouldSpoil.getAsBoolean()) {
                failed(status);
            } else {
                observer.onError(RetryPushback.waived(status));
            }
        }
    }
}
