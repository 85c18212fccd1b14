package dev.quorate.server.grpc.kv;

import com.google.protobuf.Duration;
import com.google.rpc.Status;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.calls.CallContext;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream of operations. The outcomes of one pass of the event loop leave in one message. The node reads the client's next
 * message only while there is room for its operations, and sends outcomes only while the client reads them. So flow control slows the sender in both
 * directions.
 */
final class PipelineStream implements StreamObserver<PipelineRequest> {
    static final int MAX_OPERATIONS_PER_MESSAGE = 1024;

    /** If the node started a whole message at once, client and node would wait for each other by turns. */
    private static final int OPERATIONS_PER_TURN = 16;

    /** While no operation of a small message has an outcome, ending the turn would only cost more messages to peers and more syncs. */
    private static final int OPERATIONS_PER_SILENT_TURN = 64;

    /** Of a small message. The outcomes of each turn are a message too, which costs a client in Python as much as five operations. */
    private static final int MOST_TURNS = 4;

    private static final int SMALL_MESSAGE_BYTES = 64 << 10;

    /**
     * The loop runs tasks for up to a second before it reads its sockets again, so many busy streams would keep all other clients waiting. An older message
     * continues with a timer, which runs after the sockets were read.
     */
    private static final long YIELD_AFTER_NANOS = 50_000_000;
    /** More outcomes than this are sent in several messages. */
    static final int MESSAGE_BYTES = 1 << 20;

    /** With more outcomes than this waiting for the client, the node starts none of its operations. */
    private static final long UNTAKEN_BYTES = 4 << 20;

    private final ServerCallStreamObserver<PipelineResponse> observer;
    private final CallContext call;
    private final ClientOperations operations;
    private final ServerContext context;
    private final int maxOperations;
    private final LongSupplier epoch;
    private final Consumer<PipelineStream> ended;

    private final ArrayDeque<PipelineResponse.Outcome> outcomes = new ArrayDeque<>();
    /** Started operations whose outcome was not sent. */
    private int open;

    /** Of them, those under way in the node. */
    private int underWay;
    /** The rest of a message, which waits until some earlier operations have ended. */
    private @Nullable Runnable waiting;

    private long outcomeBytes;
    /** Of the message whose operations wait for their start. */
    private long waitingBytes;

    private long arrivedNanos;

    private boolean drainScheduled;
    private boolean mayReceive;
    private boolean noMore;
    private boolean nodeStops;
    /** For a refused message; sent after the outcomes of earlier messages. */
    private @Nullable Status refusal;

    private boolean epochDue;
    private boolean pongDue;
    private boolean closed;

    PipelineStream(
            ServerCallStreamObserver<PipelineResponse> observer,
            CallContext call,
            ClientOperations operations,
            ServerContext context,
            int maxOperations,
            LongSupplier epoch,
            Consumer<PipelineStream> ended) {
        this.observer = observer;
        this.call = call;
        this.operations = operations;
        this.context = context;
        this.maxOperations = maxOperations;
        this.epoch = epoch;
        this.ended = ended;
    }

    /** Call from the service method, while handlers may still be set. */
    void open(PipelineResponse.Greeting greeting) {
        observer.disableAutoRequest();
        observer.setOnReadyHandler(this::drain);
        observer.setOnCancelHandler(this::close);
        observer.onNext(PipelineResponse.newBuilder()
                .setGreeting(greeting)
                .setLoad(operations.load())
                .build());
        mayReceive = true;
        receive();
    }

    /** Informs the client, even if it sends no operations. */
    void ringChanged() {
        if (!closed) {
            epochDue = true;
            scheduleDrain();
        }
    }

    /** Reads no more messages, and ends the stream after the last outcome. Later operations of the client are not started. */
    void nodeStops() {
        nodeStops = true;
        noMore = true;
        completeIfIdle();
    }

    @Override
    public void onNext(PipelineRequest request) {
        if (closed) {
            return;
        }
        if (request.getOperationsCount() > MAX_OPERATIONS_PER_MESSAGE) {
            refusal = StatusMapping.of(StatusMapping.invalidField(
                    "operations",
                    "one message has at most " + MAX_OPERATIONS_PER_MESSAGE + ", not "
                            + request.getOperationsCount()
                            + "; none of them was started, and all earlier ones have been answered"));
            noMore = true;
            completeIfIdle();
            return;
        }
        if (request.getOperationsCount() == 0) {
            pongDue = true;
            scheduleDrain();
        }
        open += request.getOperationsCount();
        arrivedNanos = context.clock().nanos();
        begin(request, 0, false);
    }

    /** Starts a few at a time: while the node works on the next ones, the client already has these outcomes, and the log these writes. */
    private void begin(PipelineRequest request, int from, boolean later) {

        int next = from;
        while (next < request.getOperationsCount() && next - from < turnLength(request) && !closed && mayBegin()) {
            begin(request.getOperations(next++), later);
        }
        if (next < request.getOperationsCount() && !closed) {
            keepWaiting(request.getSerializedSize());
            int rest = next;
            waiting = () -> begin(request, rest, true);
            drain();
        } else {
            keepWaiting(0);
            mayReceive = true;
            receive();
        }
    }

    private int turnLength(PipelineRequest request) {
        if (request.getSerializedSize() > SMALL_MESSAGE_BYTES) {
            return OPERATIONS_PER_TURN;
        }
        return Math.max(
                request.getOperationsCount() / MOST_TURNS,
                outcomes.isEmpty() ? OPERATIONS_PER_SILENT_TURN : OPERATIONS_PER_TURN);
    }

    private void keepWaiting(long bytes) {
        call.connection().arrived(bytes - waitingBytes);
        waitingBytes = bytes;
    }

    @Override
    public void onError(Throwable thrown) {
        close();
    }

    @Override
    public void onCompleted() {
        noMore = true;
        completeIfIdle();
    }

    private boolean mayBegin() {
        return outcomeBytes < UNTAKEN_BYTES && !call.connection().areEnough(underWay);
    }

    private void goOn() {
        Runnable rest = waiting;
        if (rest != null && !closed && mayBegin()) {
            waiting = null;
            if (context.clock().nanos() - arrivedNanos < YIELD_AFTER_NANOS) {
                context.loop().execute(() -> confined(rest));
            } else {
                context.loop().after(java.time.Duration.ZERO, () -> confined(rest));
            }
        }
    }

    private void receive() {
        if (mayReceive && !closed && !noMore && open < maxOperations && outcomeBytes < UNTAKEN_BYTES) {
            mayReceive = false;
            observer.request(1);
        }
    }

    private void begin(PipelineRequest.Operation operation, boolean later) {
        StreamedOperation recipient = new StreamedOperation(operation);
        underWay++;
        java.time.@Nullable Duration timeout = operation.hasTimeout() ? timeout(operation.getTimeout()) : null;
        if (later) {
            timeout = operations.left(timeout, arrivedNanos);
        }
        int size = operation.getSerializedSize();
        switch (operation.getOpCase()) {
            case GET -> operations.get(call, KvCodec.get(operation.getGet()), timeout, size, recipient);
            case PUT -> operations.write(call, KvCodec.put(operation.getPut()), timeout, size, recipient);
            case DELETE -> operations.write(call, KvCodec.delete(operation.getDelete()), timeout, size, recipient);
            case INCREMENT ->
                operations.write(call, KvCodec.increment(operation.getIncrement()), timeout, size, recipient);
            case UPDATE_SET ->
                operations.write(call, KvCodec.updateSet(operation.getUpdateSet()), timeout, size, recipient);
            case OP_NOT_SET ->
                recipient.failed(StatusMapping.invalidRequest(
                        "operations.op", "must be get, put, delete, increment or update_set"));
        }
    }

    /** Limited to a year, since longer ones would overflow. Core limits it further. */
    private static java.time.Duration timeout(Duration timeout) {
        long seconds = Math.max(-1, Math.min(31_536_000L, timeout.getSeconds()));
        return java.time.Duration.ofSeconds(seconds, Math.max(0, Math.min(999_999_999, timeout.getNanos())));
    }

    private void done(PipelineResponse.Outcome outcome) {
        underWay--;
        if (closed) {
            return;
        }
        outcomes.add(outcome);
        keep(outcome.getSerializedSize());
        scheduleDrain();
    }

    private void scheduleDrain() {
        if (!drainScheduled) {
            drainScheduled = true;
            context.loop()
                    .atEndOfPass(() -> confined(() -> {
                        drainScheduled = false;
                        drain();
                    }));
        }
    }

    /** Runs a part of this stream's work on the loop: an exception ends the stream, not the node. */
    private void confined(Runnable task) {
        context.defects().confine("pipeline", task, () -> {
            close();
            observer.onError(StatusMapping.exception(StatusMapping.streamFailed(
                    "The node failed because of a defect in its code; its log has the details. Operations without an"
                            + " outcome may have been applied.")));
        });
    }

    /** Sends outcomes while the client reads them, and continues when it reads more. */
    private void drain() {
        while (!closed && (epochDue || pongDue || !outcomes.isEmpty()) && observer.isReady()) {
            PipelineResponse.Builder message = PipelineResponse.newBuilder()
                    .setLoad(operations.load())
                    .setEpoch(epoch.getAsLong())
                    .setPong(pongDue);
            epochDue = false;
            pongDue = false;
            long bytes = 0;
            while (!outcomes.isEmpty()
                    && (bytes == 0 || bytes + outcomes.peek().getSerializedSize() <= MESSAGE_BYTES)) {
                PipelineResponse.Outcome outcome = outcomes.remove();
                bytes += outcome.getSerializedSize();
                message.addOutcomes(outcome);
                open--;
            }
            keep(-bytes);
            observer.onNext(message.build());
        }
        goOn();
        receive();
        completeIfIdle();
    }

    private void completeIfIdle() {
        if (noMore && open == 0 && !closed) {
            close();
            if (refusal != null) {
                observer.onError(StatusMapping.exception(refusal));
            } else if (nodeStops) {
                observer.onError(StatusMapping.exception(StatusMapping.streamEnded("The node is shutting down.")));
            } else {
                observer.onCompleted();
            }
        }
    }

    private void keep(long bytes) {
        outcomeBytes += bytes;
        call.connection().owe(bytes);
    }

    private void close() {
        closed = true;
        outcomes.clear();
        keep(-outcomeBytes);
        keepWaiting(0);
        ended.accept(this);
    }

    /** One operation of the stream. */
    private final class StreamedOperation implements ClientOperations.Recipient<ClientAnswer> {
        private final long id;
        private final PipelineRequest.Operation.OpCase kind;

        StreamedOperation(PipelineRequest.Operation operation) {
            this.id = operation.getId();
            this.kind = operation.getOpCase();
        }

        @Override
        public void answered(ClientAnswer answer) {
            PipelineResponse.Outcome.Builder outcome =
                    PipelineResponse.Outcome.newBuilder().setId(id);
            switch (kind) {
                case GET -> outcome.setGet(KvCodec.getResponse(answer));
                case PUT -> outcome.setPut(KvCodec.putResponse(answer));
                case DELETE -> outcome.setDelete(KvCodec.deleteResponse(answer));
                case INCREMENT -> outcome.setIncrement(KvCodec.incrementResponse(answer));
                case UPDATE_SET -> outcome.setUpdateSet(KvCodec.updateSetResponse(answer));
                case OP_NOT_SET -> throw new IllegalStateException("an answer to no operation");
            }
            done(outcome.build());
        }

        @Override
        public void failed(Status status) {
            done(PipelineResponse.Outcome.newBuilder()
                    .setId(id)
                    .setError(status)
                    .build());
        }
    }
}
