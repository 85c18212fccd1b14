package dev.quorate.sdk.transport;

import com.google.protobuf.Duration;
import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.sdk.routing.OwnerOrder;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.SocketAddress;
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

    private final NodeConnection connection;
    private final ClientCall<PipelineRequest, PipelineResponse> call;
    /** The token that the stream was opened with, which holds for all its operations. */
    final @Nullable Token token;

    final StreamLag lag;
    private int share = OwnerOrder.FULL_SHARE;

    private PipelineRequest.@Nullable Builder batch;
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

    PipelineStream(
            NodeConnection connection, ClientCall<PipelineRequest, PipelineResponse> call, @Nullable Token token) {
        this.connection = connection;
        this.call = call;
        this.token = token;
        lastMessageNanos = connection.nanos();
        lastDeadlineNanos = lastMessageNanos;
        lag = connection.newStreamLag(this::ping);
    }

    private void ping() {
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

    /** The time that the node would give a write now, as far as its last message tells; 0 if it is of a release without windows. */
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
        lag.end();
        call.halfClose();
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
        lag.end();
        call.cancel(reason, null);
    }

    /** Whether gRPC takes a message now; {@link NodeConnection#streamReady} says when it does again. */
    boolean isReady() {
        return call.isReady();
    }

    /** Adds an exchange that has its id to the next message, and returns whether that is full. */
    boolean add(Exchange exchange, long nowNanos) {
        PipelineRequest.Builder next = batch == null ? PipelineRequest.newBuilder() : batch;
        batch = next;
        exchange.stream = this;
        expectMessageBy(exchange.deadlineNanos());
        PipelineRequest.Operation.Builder operation =
                PipelineRequest.Operation.newBuilder().setId(exchange.id).setTimeout(timeLeft(exchange, nowNanos));
        MessageLite request = exchange.request();
        batchBytes += request.getSerializedSize();
        switch (exchange.kind()) {
            case GET -> operation.setGet((GetRequest) request);
            case PUT -> operation.setPut((PutRequest) request);
            case DELETE -> operation.setDelete((DeleteRequest) request);
            case INCREMENT -> operation.setIncrement((IncrementRequest) request);
            case UPDATE_SET -> operation.setUpdateSet((UpdateSetRequest) request);
            case SCAN, CHANGES, QUERY -> throw new IllegalStateException("a page is no operation of a pipeline");
        }
        next.addOperations(operation);
        return batchBytes >= BATCH_BYTES || next.getOperationsCount() >= BATCH_OPERATIONS;
    }

    /** Sends what was added, if anything. */
    void sendBatch() {
        PipelineRequest.Builder full = batch;
        batch = null;
        batchBytes = 0;
        if (full != null) {
            call.sendMessage(full.build());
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
        if (message.getPong()) {
            lag.ponged(lastMessageNanos);
        }
        share = message.hasShare()
                ? (int) Math.min(OwnerOrder.FULL_SHARE, Integer.toUnsignedLong(message.getShare()))
                : OwnerOrder.FULL_SHARE;
        connection.received(this, message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        lag.end();
        connection.streamEnded(this, status, trailers);
    }
}
