package dev.quorate.server.grpc.calls;

import dev.quorate.core.operation.Failure;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.ClientQueue;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Standstill;
import dev.quorate.core.runtime.WaitingCall;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.server.grpc.StatusMapping;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Refuses clients' calls for which the node has no memory, and puts the others into the queue of their connection. As an interceptor it first decides at
 * the headers, before the node reads the body.
 *
 * <p>{@link Capacity} has the limits of memory, and only this class of the server asks it. {@link ClientQueue} decides for which operations the node has
 * time. Confined to the event loop.
 */
public final class Admission implements ServerInterceptor {
    private static final com.google.rpc.Status NO_TIME_STATUS = StatusMapping.of(Failure.of(Failure.Kind.OVERLOADED)
            .with("cause", "more requests arrive than the node has time for, or it was paused"));

    private static final StatusRuntimeException NO_TIME = StatusMapping.exception(NO_TIME_STATUS);

    /** Created once, because a refusal must be cheap. The metrics have the numbers. */
    private static final StatusRuntimeException NO_ROOM = StatusMapping.exception(Failure.of(Failure.Kind.OVERLOADED)
            .with("cause", "too many operations are under way, or too many answers wait for clients to read them"));

    private static final StatusRuntimeException NO_ROOM_FOR_REST = StatusMapping.exception(
            Failure.of(Failure.Kind.OVERLOADED).with("cause", "too many large requests arrive at once"));

    private static final StatusRuntimeException NO_ROOM_IN_STREAM =
            StatusMapping.exception(StatusMapping.noRoomInStream());

    /** gRPC sets it in calls that it repeats because of a service config. */
    private static final Metadata.Key<String> EARLIER_ATTEMPTS =
            Metadata.Key.of("grpc-previous-rpc-attempts", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> ROUTING =
            Metadata.Key.of("quorate-routing", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> TRACEPARENT =
            Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

    static final Set<String> WRITES = Set.of(
            KvServiceGrpc.getPutMethod().getFullMethodName(),
            KvServiceGrpc.getDeleteMethod().getFullMethodName(),
            KvServiceGrpc.getIncrementMethod().getFullMethodName(),
            KvServiceGrpc.getUpdateSetMethod().getFullMethodName(),
            KvServiceGrpc.getMultiWriteMethod().getFullMethodName(),
            KvServiceGrpc.getTransactWriteMethod().getFullMethodName());

    private static final Set<String> TRANSACTIONS = Set.of(
            KvServiceGrpc.getTransactWriteMethod().getFullMethodName(),
            KvServiceGrpc.getTransactGetMethod().getFullMethodName());

    /** The points in the life of a call at which the node may be too busy for it. */
    enum Stage {
        /** Its headers have arrived. */
        HEADERS,
        /** A part of a message has arrived. */
        PART,
        /** Its request is complete, and would wait in the queue. */
        QUEUE,
        /** Its turn has come. Many calls may have started since its headers, and a refusal here costs a tenth of one by the service. */
        START,
        /** A message has arrived in a call that is no operation, such as one for the ring. */
        STATUS_REQUEST
    }

    private final Capacity capacity;
    private final ClientConnections connections;
    private final Metrics.Counter refused;
    private final Metrics.Counter refusedCalls;
    private final Metrics.Counter overloaded;
    private int waitingCalls;

    public Admission(Capacity capacity, ClientConnections connections, Metrics metrics) {
        this.capacity = capacity;
        this.connections = connections;
        this.refused = metrics.counter("admission_refused_total", "Operations refused: no time or memory");
        this.refusedCalls =
                metrics.counter("client_calls_refused_total", "Calls refused before their operations began");
        this.overloaded = overloaded(metrics);
        metrics.gauge("admission_multi_bytes", "Bytes of current MultiGets and MultiWrites", capacity::multiBytes);
        metrics.gauge("admission_waiting_calls", "Unary calls waiting for their start", () -> waitingCalls);
    }

    /** Of this class and of core together. */
    public static Metrics.Counter overloaded(Metrics metrics) {
        return metrics.counter("client_overloaded_total", "Calls and operations answered with OVERLOADED");
    }

    /** Whether the call goes on. If not, its client has got the refusal. */
    boolean admits(Stage stage, ServedCall<?, ?> call, ClientConnection client) {
        StatusRuntimeException refusal = counted(refusal(stage, call, client), client);
        if (refusal == null) {
            return true;
        }
        if (stage == Stage.PART) {
            // The service may be at work on earlier messages.
            call.refuse(refusal);
        } else {
            call.close(refusal);
        }
        return false;
    }

    private @Nullable StatusRuntimeException refusal(Stage stage, ServedCall<?, ?> call, ClientConnection client) {
        return switch (stage) {
            case HEADERS, START -> lacksRoom(client) ? NO_ROOM : null;
            case PART -> {
                // A client may always send one request.
                ClientQueue queue = client.queue();
                boolean fits = client.arrivedBytes() == call.arrivedBytes() && queue.isWithinReadAhead()
                        || !capacity.isExhaustedForArrivals(client.arrivedBytes() + queue.waitingBytes());
                yield fits ? null : call.isStream() ? NO_ROOM_IN_STREAM : NO_ROOM_FOR_REST;
            }
            case QUEUE -> client.queue().isFull() ? NO_ROOM_FOR_REST : null;
            case STATUS_REQUEST -> capacity.isExhaustedForStatus(client.owedBytes()) ? NO_ROOM : null;
        };
    }

    /** {@link Stage#HEADERS} and {@link Stage#START} of a unary call that gRPC does not see. Null if it goes on; else one of a few constants, which the caller sends. */
    public @Nullable StatusRuntimeException refusalOfCall(ClientConnection client) {
        return counted(lacksRoom(client) ? NO_ROOM : null, client);
    }

    /** The same for {@link Stage#QUEUE}. */
    public @Nullable StatusRuntimeException refusalAtQueue(ClientConnection client) {
        return counted(client.queue().isFull() ? NO_ROOM_FOR_REST : null, client);
    }

    /** Counts a unary call that has waited too long, and returns its refusal. */
    public StatusRuntimeException callWaitedTooLong(ClientConnection client) {
        counted(NO_TIME, client);
        return NO_TIME;
    }

    /** The same for one operation of a call of many. */
    public com.google.rpc.Status operationWaitedTooLong() {
        countRefusal();
        overloaded.increment();
        return NO_TIME_STATUS;
    }

    /** A unary call of that size enters the queue of its client; {@link #leftQueue} follows. */
    public void enqueue(ClientConnection client, WaitingCall call, long bytes) {
        waitingCalls++;
        client.queue().hold(bytes + ClientQueue.OPERATION_BYTES);
        client.queue().add(call);
    }

    public void leftQueue(ClientConnection client, long bytes) {
        waitingCalls--;
        client.queue().hold(-bytes - ClientQueue.OPERATION_BYTES);
    }

    private @Nullable StatusRuntimeException counted(
            @Nullable StatusRuntimeException refusal, ClientConnection client) {
        if (refusal != null) {
            countRefusal();
            client.refused();
            refusedCalls.increment();
            overloaded.increment();
        }
        return refusal;
    }

    private boolean lacksRoom(ClientConnection client) {
        return capacity.isExhaustedFor(client.expectedBytes());
    }

    /** Whether only memory keeps the client from starting another operation. */
    public boolean lacksMemory(ClientConnection client) {
        return lacksRoom(client) && !capacity.hasAllOperations();
    }

    /** Whether a read of the client may start again that has found no room for a value of this size. */
    public boolean hasRoomForRead(ClientConnection client, long valueBytes) {
        return !lacksRoom(client) && capacity.hasRoomFor(valueBytes, 0) && !client.isReadingEnough();
    }

    /** Why the client may not start another operation; null if it may. */
    public @Nullable Failure objectionTo(ClientConnection client) {
        return lacksRoom(client) ? refuse(client) : null;
    }

    /** Counts the refusal of an operation for which there is no room, and returns it. */
    public Failure refuse(ClientConnection client) {
        client.refused();
        return refuse();
    }

    /**
     * Admits a call of many operations. Its bytes count from now on; its operations count only when they start.
     *
     * @return null if it is admitted, else why not
     */
    public @Nullable Failure hold(long size) {
        if (capacity.isExhaustedForMulti()) {
            return refuse();
        }
        capacity.holdForMulti(size);
        return null;
    }

    private void countRefusal() {
        refused.increment();
        capacity.punctuality().refused();
    }

    private Failure refuse() {
        countRefusal();
        return Failure.of(Failure.Kind.OVERLOADED).with("cause", capacity.account());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ClientConnection client = connections.of(call);
        ServedCall<Q, A> served = ServedCall.of(call);
        if (!KvServiceGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
            return statusCall(served, client, headers, next);
        }
        if (!client.isPassing() && !admits(Stage.HEADERS, served, client)) {
            return new ServerCall.Listener<>() {};
        }
        served.countFor(client, this);
        CallContext caller = new CallContext(
                client,
                Objects.requireNonNull(served.credential, "the listener checks access"),
                headers.containsKey(EARLIER_ATTEMPTS),
                headers.get(TRACEPARENT),
                headers.get(USER_AGENT),
                served.staysOpen(),
                "share".equals(headers.get(ROUTING)));
        Context context = Context.current().withValue(CallContext.KEY, caller);
        if (served.isStream()) {
            served.mayBeIdle();
            Context previous = context.attach();
            try {
                return new ServedCall.Listener<>(served, next.startCall(served, headers));
            } finally {
                context.detach(previous);
            }
        }
        return new ArrivingCall<>(served, caller, context, next.startCall(served, headers));
    }

    private <Q, A> ServerCall.Listener<Q> statusCall(
            ServedCall<Q, A> call, ClientConnection client, Metadata headers, ServerCallHandler<Q, A> next) {
        // Health sends a few bytes in a call that stays open for days.
        if (call.getMethodDescriptor().getType() != MethodType.SERVER_STREAMING) {
            call.countFor(client, this);
        }
        return new ServedCall.Listener<>(call, next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                if (admits(Stage.STATUS_REQUEST, call, client)) {
                    super.onMessage(message);
                }
            }
        };
    }

    /** Puts a call into the queue when all of it has arrived: large requests arrive long after their headers. */
    private final class ArrivingCall<Q> extends ServedCall.Listener<Q> implements WaitingCall {
        private final ServedCall<Q, ?> call;
        private final CallContext caller;
        private final ClientConnection client;
        /** Has the caller and the deadline of this call, whichever task starts it. */
        private final Context context;

        private boolean waiting;
        private long bytes;
        private long arrivedNanos;
        private long writeUnreadSinceNanos = Standstill.NONE;
        private @Nullable Duration timeout;

        ArrivingCall(ServedCall<Q, ?> call, CallContext caller, Context context, ServerCall.Listener<Q> listener) {
            super(call, listener);
            this.call = call;
            this.caller = caller;
            this.client = caller.connection();
            this.context = context;
        }

        @Override
        public void onHalfClose() {
            call.complete();
            if (call.isClosed() || !admits(Stage.QUEUE, call, client)) {
                return;
            }
            waiting = true;
            bytes = call.receivedBytes();
            arrivedNanos = client.queue().arrivalNanos();
            if (WRITES.contains(call.getMethodDescriptor().getFullMethodName())) {
                writeUnreadSinceNanos = client.queue().unreadSinceNanos();
            }
            timeout = CallContext.untilDeadlineOf(context);
            enqueue(client, this, bytes);
        }

        @Override
        public void onCancel() {
            if (waiting) {
                client.queue().remove(this);
                stopWaiting();
            }
            super.onCancel();
        }

        private void stopWaiting() {
            waiting = false;
            leftQueue(client, bytes);
        }

        @Override
        public String user() {
            return caller.userName();
        }

        @Override
        public boolean hasNext() {
            return waiting;
        }

        @Override
        public boolean isHeldBack() {
            return client.hasEnough() || waitsAlone() && client.queue().holdsBackTransactions();
        }

        /** A transaction that waits for its window must not hold up a read that waits for other reads. */
        @Override
        public boolean waitsAlone() {
            return TRANSACTIONS.contains(call.getMethodDescriptor().getFullMethodName());
        }

        @Override
        public long arrivedNanos() {
            return arrivedNanos;
        }

        @Override
        public long writeUnreadSinceNanos() {
            return writeUnreadSinceNanos;
        }

        @Override
        public @Nullable Duration timeout() {
            return timeout;
        }

        @Override
        public void startNext(@Nullable Duration left) {
            stopWaiting();
            if (call.isClosed() || !admits(Stage.START, call, client)) {
                return;
            }
            try {
                (Objects.equals(left, timeout) ? context : context.withValue(CallContext.TIME_LEFT, left))
                        .run(super::onHalfClose);
            } catch (RuntimeException defect) {
                // As gRPC does when a service throws.
                call.close(Status.UNKNOWN, new Metadata());
                throw defect;
            }
        }

        @Override
        public void refuseNext() {
            stopWaiting();
            call.close(callWaitedTooLong(client));
        }
    }
}
