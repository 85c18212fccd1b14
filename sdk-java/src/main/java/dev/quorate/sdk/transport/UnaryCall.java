package dev.quorate.sdk.transport;

import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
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
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.sdk.attempts.Failure;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends one operation as a unary gRPC call: each page of a scan or a feed, each query and transaction that no stream takes, and every operation if the client does not pipeline. */
final class UnaryCall {
    /** Learns of the end of the call, also if its exchange was forgotten. */
    interface End {
        void closed(boolean succeeded);
    }

    private final NodeConnection connection;
    private final Dispatcher dispatcher;
    private final Exchange exchange;
    private final End end;
    private final long boot;

    /** @param exchange marked as sent */
    UnaryCall(NodeConnection connection, Dispatcher dispatcher, Exchange exchange, End end) {
        this.connection = connection;
        this.dispatcher = dispatcher;
        this.exchange = exchange;
        this.end = end;
        this.boot = exchange.sentAtBoot;
    }

    void start(Channel channel, long nowNanos) {
        switch (exchange.kind()) {
            case GET -> start(channel, KvServiceGrpc.getGetMethod(), (GetRequest) exchange.request(), nowNanos);
            case PUT -> start(channel, KvServiceGrpc.getPutMethod(), (PutRequest) exchange.request(), nowNanos);
            case DELETE ->
                start(channel, KvServiceGrpc.getDeleteMethod(), (DeleteRequest) exchange.request(), nowNanos);
            case INCREMENT ->
                start(channel, KvServiceGrpc.getIncrementMethod(), (IncrementRequest) exchange.request(), nowNanos);
            case UPDATE_SET ->
                start(channel, KvServiceGrpc.getUpdateSetMethod(), (UpdateSetRequest) exchange.request(), nowNanos);
            case CHANGES ->
                start(channel, KvServiceGrpc.getChangesMethod(), (ChangesRequest) exchange.request(), nowNanos);
            case SCAN -> start(channel, KvServiceGrpc.getScanMethod(), (ScanRequest) exchange.request(), nowNanos);
            case QUERY -> start(channel, KvServiceGrpc.getQueryMethod(), (QueryRequest) exchange.request(), nowNanos);
            case QUERY_INDEX ->
                start(channel, KvServiceGrpc.getQueryIndexMethod(), (QueryIndexRequest) exchange.request(), nowNanos);
            case TRANSACT_WRITE ->
                start(
                        channel,
                        KvServiceGrpc.getTransactWriteMethod(),
                        (TransactWriteRequest) exchange.request(),
                        nowNanos);
            case TRANSACT_GET ->
                start(channel, KvServiceGrpc.getTransactGetMethod(), (TransactGetRequest) exchange.request(), nowNanos);
        }
    }

    private <Q, A> void start(Channel channel, MethodDescriptor<Q, A> method, Q request, long nowNanos) {
        long nanosLeft = Math.max(1_000_000, exchange.deadlineNanos() - nowNanos);
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(nanosLeft, TimeUnit.NANOSECONDS);
        ClientCall<Q, A> call = channel.newCall(method, ArrivingBytes.telling(options, connection::bytesArrived));
        Runnable cancel = () -> call.cancel("out of time", null);
        exchange.cancel = cancel;
        call.start(
                new ClientCall.Listener<A>() {
                    private @Nullable A response;

                    @Override
                    public void onMessage(A message) {
                        response = message;
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.closed(status.isOk());
                        if (exchange.cancel == cancel) { // else forgotten, or already at its next attempt
                            ended(status, trailers, response);
                        }
                    }
                },
                connection.headers());
        call.sendMessage(request);
        call.halfClose();
        call.request(2);
    }

    private void ended(Status status, Metadata trailers, @Nullable Object response) {
        dispatcher.callEnded();
        long nowNanos = connection.nanos();
        boolean timed = exchange.kind().isTimed();
        if (!status.isOk() || response == null) {
            Failure failure = Failures.ofCall(status, trailers, connection.node(), connection.address(), boot);
            if (failure.kind() == Failure.Kind.ANSWERED) {
                connection.heard(nowNanos);
                if (timed) {
                    dispatcher.cost().failed(nowNanos - exchange.sentAtNanos, nowNanos);
                }
            }
            exchange.clearMarks();
            exchange.failed(connection, failure);
            return;
        }
        connection.heard(nowNanos);
        if (timed) {
            dispatcher.cost().served(nowNanos - exchange.sentAtNanos, nowNanos);
        }
        exchange.clearMarks();
        switch (exchange.kind()) {
            case GET -> exchange.got(connection, (GetResponse) response);
            case PUT -> exchange.put(connection, (PutResponse) response);
            case DELETE -> exchange.deleted(connection, (DeleteResponse) response);
            case INCREMENT -> exchange.incremented(connection, (IncrementResponse) response);
            case UPDATE_SET -> exchange.setUpdated(connection, (UpdateSetResponse) response);
            case CHANGES -> exchange.changed(connection, (ChangesResponse) response);
            case SCAN -> exchange.scanned(connection, (ScanResponse) response);
            case QUERY -> exchange.queried(connection, (QueryResponse) response);
            case QUERY_INDEX -> exchange.queried(connection, (QueryIndexResponse) response);
            case TRANSACT_WRITE -> exchange.committed(connection, (TransactWriteResponse) response);
            case TRANSACT_GET -> exchange.gotAtomically(connection, (TransactGetResponse) response);
        }
    }
}
