package dev.quorate.sdk.transport;

import com.google.protobuf.Duration;
import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.sdk.attempts.SendLimit;
import dev.quorate.sdk.attempts.StreamLag;
import dev.quorate.sdk.routing.OwnerOrder;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One pipeline stream of a connection, which may have opened another since. Makes batches; what they mean is the connection's business. */
final class PipelineStream extends ClientCall.Listener<PipelineResponse> {
    private static final int BATCH_OPERATIONS = 512; // the server takes 1024
    private static final int BATCH_BYTES =
            256 << 10; // answers to the first operations need not wait for the last to be read

    /** A node answers each operation by its deadline. This much is added for a slow node or network. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long LATEST_PONG_MILLIS = 3_000;

    /** Tells the node that this client follows its share, and need not be sent away by refusals. */
    private static final Metadata.Key<String> ROUTING =
            Metadata.Key.of("quorate-routing", Metadata.ASCII_STRING_MARSHALLER);

    /** What the limit knows of an attempt that the client has given up. The node still works on it. */
    private record Abandoned(long number, int keys, int size) {}

    private final NodeConnection connection;
    private final ClientCall<PipelineRequest, PipelineResponse> call;
    /** The token that the stream was opened with, which holds for all its operations. */
    final @Nullable Token token;

    final StreamLag lag;
    private int share = OwnerOrder.FULL_SHARE;

    final SendLimit.Stream counted;

    /** By id. The node answers each operation by its deadline. */
    private final Map<Long, Abandoned> abandoned = new HashMap<>(0);

    private final List<Exchange> batch = new ArrayList<>();
    private int batchBytes;
    private long durationMillis = -1;
    private Duration duration = Duration.getDefaultInstance();

    private boolean sentSinceLastMessage;
    /** The earliest deadline of the operations that were sent since the last message. */
    private long messageDueNanos;

    private long lastMessageNanos;
    private long pingedAtWallMillis;
    private boolean doubtedPong;
    private final NodeTime time = new NodeTime();
    private boolean finished;
    private long lastDeadlineNanos;

    PipelineStream(NodeConnection connection, Channel channel, CallOptions options, @Nullable Token token) {
        this.connection = connection;
        this.token = token;
        counted = connection.limit().newStream();
        lastMessageNanos = connection.nanos();
        lastDeadlineNanos = lastMessageNanos;
        lag = connection.newStreamLag(this::ping);
        call = channel.newCall(KvServiceGrpc.getPipelineMethod(), ArrivingBytes.telling(options, this::bytesArrived));
    }

    private void bytesArrived(long bytes) {
        lag.heardPart(bytes, connection.nanos());
    }

    /** The limit is reached. A pong tells whether the calls that count are a backlog. */
    void askForBacklog(long nowNanos) {
        if (counted.counts()) {
            lag.pingForBacklog(nowNanos);
        }
    }

    private void ping() {
        counted.pinged();
        pingedAtWallMillis = connection.wallMillis();
        call.sendMessage(PipelineRequest.getDefaultInstance());
    }

    /** A very late pong may have lain in the socket while the program was frozen. If the next one is as late, the node is merely slow. */
    private boolean trustsPong() {
        doubtedPong = !doubtedPong && connection.wallMillis() - pingedAtWallMillis > LATEST_PONG_MILLIS;
        return !doubtedPong;
    }

    void start() {
        Metadata headers = NodeConnection.headers(token);
        headers.put(ROUTING, "share");
        call.start(this, headers);
        call.request(16);
    }

    /** As the last message gave it. */
    int share() {
        return share;
    }

    /** The time that the node would give a write now, as far as its last message tells; 0 before its greeting. */
    long nodeMillis(long nowNanos) {
        return time.millis(nowNanos);
    }

    /** Of the node, once the stream has got as far as that. */
    @Nullable
    SocketAddress remoteAddress() {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    }

    /** The node answers the operations that it has, and then ends the stream. */
    void finish() {
        finished = true;
        expectMessageBy(connection.nanos());
        end();
        call.halfClose();
    }

    private void end() {
        lag.end();
        counted.close();
    }

    /** Whether an answer, or the end after {@link #finish}, is long overdue. */
    boolean isStalled(long nowNanos) {
        if (sentSinceLastMessage && !finished) {
            return nowNanos - messageDueNanos > GRACE_NANOS;
        }
        // A stream that is finished or full gets no further operation that could show its silence.
        return (finished || !isReady())
                && nowNanos - lastDeadlineNanos > GRACE_NANOS
                && nowNanos - lastMessageNanos > GRACE_NANOS;
    }

    private void expectMessageBy(long deadlineNanos) {
        if (!sentSinceLastMessage || deadlineNanos - messageDueNanos < 0) {
            messageDueNanos = deadlineNanos;
        }
        if (deadlineNanos - lastDeadlineNanos > 0) {
            lastDeadlineNanos = deadlineNanos;
        }
        sentSinceLastMessage = true;
    }

    void cancel(String reason) {
        end();
        call.cancel(reason, null);
    }

    /** Whether gRPC takes a message now; {@link NodeConnection#streamReady} says when it does again. */
    boolean isReady() {
        return call.isReady();
    }

    /** Adds an exchange that has its id to the next message, and returns whether that is full. */
    boolean add(Exchange exchange) {
        exchange.stream = this;
        exchange.number = exchange.bypassesLimit() ? 0 : counted.sent(exchange.keys(), exchange.size());
        expectMessageBy(exchange.deadlineNanos());
        batch.add(exchange);
        batchBytes += exchange.size();
        return batchBytes >= BATCH_BYTES || batch.size() >= BATCH_OPERATIONS;
    }

    /** Sends what was added, if anything. The requests are made only now, because their windows depend on the size of the message. */
    void sendBatch(long nowNanos) {
        if (batch.isEmpty()) {
            return;
        }
        PipelineRequest.Builder message = PipelineRequest.newBuilder();
        for (Exchange exchange : batch) {
            exchange.messageBytes = batchBytes;
            message.addOperations(operationOf(exchange, nowNanos));
        }
        batch.clear();
        batchBytes = 0;
        call.sendMessage(message.build());
    }

    private PipelineRequest.Operation.Builder operationOf(Exchange exchange, long nowNanos) {
        PipelineRequest.Operation.Builder operation =
                PipelineRequest.Operation.newBuilder().setId(exchange.id).setTimeout(timeLeft(exchange, nowNanos));
        MessageLite request = exchange.request();
        switch (exchange.kind()) {
            case GET -> operation.setGet((GetRequest) request);
            case PUT -> operation.setPut((PutRequest) request);
            case DELETE -> operation.setDelete((DeleteRequest) request);
            case INCREMENT -> operation.setIncrement((IncrementRequest) request);
            case UPDATE_SET -> operation.setUpdateSet((UpdateSetRequest) request);
            case TRANSACT_WRITE -> operation.setTransactWrite((TransactWriteRequest) request);
            case TRANSACT_GET -> operation.setTransactGet((TransactGetRequest) request);
            case QUERY -> operation.setQuery((QueryRequest) request);
            case QUERY_INDEX -> operation.setQueryIndex((QueryIndexRequest) request);
            case SCAN, CHANGES ->
                throw new IllegalStateException("a " + exchange.kind() + " is no operation of a pipeline");
        }
        return operation;
    }

    /** The exchange gets no callback, but counts until its answer. */
    void abandon(Exchange exchange) {
        if (exchange.number != 0) {
            abandoned.put(exchange.id, new Abandoned(exchange.number, exchange.keys(), exchange.size()));
        }
    }

    /** @param exchange null if it was abandoned */
    void answered(PipelineResponse.Outcome outcome, @Nullable Exchange exchange) {
        Abandoned former = exchange == null ? abandoned.remove(outcome.getId()) : null;
        if (former != null) {
            counted.answered(former.number, former.keys, former.size, !outcome.hasError());
        } else if (exchange != null && exchange.number != 0) {
            counted.answered(exchange.number, exchange.keys(), exchange.size(), !outcome.hasError());
        }
    }

    /** Milliseconds repeat from operation to operation, so one object mostly does for a whole batch. */
    private Duration timeLeft(Exchange exchange, long nowNanos) {
        long millis = Math.max(1, (exchange.deadlineNanos() - nowNanos) / 1_000_000);
        if (millis != durationMillis) {
            durationMillis = millis;
            duration = Duration.newBuilder()
                    .setSeconds(millis / 1000)
                    .setNanos((int) (millis % 1000) * 1_000_000)
                    .build();
        }
        return duration;
    }

    @Override
    public void onReady() {
        connection.streamReady(this);
    }

    @Override
    public void onMessage(PipelineResponse message) {
        call.request(1);
        lastMessageNanos = connection.nanos();
        sentSinceLastMessage = false;
        lag.heard(lastMessageNanos);
        if ((message.getPong() && trustsPong()) || message.getOutcomesCount() > 0 || message.hasGreeting()) {
            doubtedPong = false;
            lag.answered(lastMessageNanos, connection.wallMillis());
        }
        time.told(message.getTimeMillis(), message.getLeadMillis(), lastMessageNanos);
        connection.limit().advance(lastMessageNanos, lag.roundTripNanos());
        if (message.getPong()) {
            lag.ponged(message.getBacklog(), lastMessageNanos);
            if (!message.getBacklog()) {
                counted.release();
            }
        }
        share = message.hasShare()
                ? (int) Math.min(OwnerOrder.FULL_SHARE, Integer.toUnsignedLong(message.getShare()))
                : OwnerOrder.FULL_SHARE;
        connection.received(this, message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        end();
        connection.streamEnded(this, status, trailers);
    }
}
