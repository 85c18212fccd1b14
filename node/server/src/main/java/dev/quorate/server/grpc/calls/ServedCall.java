package dev.quorate.server.grpc.calls;

import com.google.protobuf.MessageLite;
import dev.quorate.server.access.Credential;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.wire.WireMessage;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A call as all interceptors of a listener see it. They share one object, because each get and put pays for it.
 *
 * <p>Each interceptor can refuse the call at any time. The client gets the first reason; later ones are ignored.
 *
 * <p>It also counts the memory of a client's call: the received part of a request until the request is complete, and answers until the client's socket has
 * taken them. gRPC reports that at the end of the call, after its last byte was sent, and during a longer call when it is ready for more. Confined to the event
 * loop.
 */
final class ServedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /** gRPC may still have this many bytes to send when it is ready for more. */
    private static final int READY_BYTES = 32 << 10;

    private final boolean streams;
    /** Count until the call is over, because they may still wait in gRPC. */
    private int uncertainBytes = READY_BYTES;

    /** Of a call for keys, whose operations are checked one by one. */
    @Nullable
    Credential credential;

    /** Learns the result, also if the caller has gone. */
    @Nullable
    BiConsumer<Status, Metadata> whenClosed;

    /** Of all its requests together; 0 leaves the limit to gRPC. */
    int allowedBytes;

    private long receivedBytes;
    private int stream;
    private @Nullable Admission admission;
    private @Nullable ClientConnection client;
    private ServerCall.@Nullable Listener<Q> service;
    private long arrivedBytes;
    private long owedBytes;
    private boolean closed;
    private boolean refused;
    private boolean over;

    private ServedCall(ServerCall<Q, A> call) {
        super(call);
        this.streams = !call.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    /** The call itself if it is already a ServedCall. */
    static <Q, A> ServedCall<Q, A> of(ServerCall<Q, A> call) {
        return call instanceof ServedCall<Q, A> served ? served : new ServedCall<>(call);
    }

    /** From now on the memory of the call is counted, and {@code by} refuses the call if it needs too much. */
    void countFor(ClientConnection connection, Admission by) {
        client = connection;
        admission = by;
        stream = connection.startingStream();
        if (staysOpen()) {
            connection.streams(1);
        }
    }

    /** Whether either side may send more than one message. */
    boolean staysOpen() {
        return getMethodDescriptor().getType() != MethodType.UNARY;
    }

    /** Call for a stream that may be idle for hours: the few bytes that may still wait then do not count. */
    void mayBeIdle() {
        uncertainBytes = 0;
    }

    /** Whether the client may send messages until it ends the call. */
    boolean isStream() {
        return streams;
    }

    /** Sets the listener that learns if the call is refused while it is served. */
    void servedBy(ServerCall.Listener<Q> listener) {
        service = listener;
    }

    boolean isClosed() {
        return closed;
    }

    /** Whether the service already knows that the call is over. */
    boolean isRefused() {
        return refused;
    }

    /** Closes the call, unless it is closed. For the service, this is the same as a cancelled call. */
    void refuse(StatusRuntimeException why) {
        if (closed) {
            return;
        }
        close(why);
        refused = true;
        if (service != null) {
            service.onCancel();
        }
    }

    /** Closes a call after gRPC has refused one of its messages, and before it resets the stream. */
    void closeBeforeReset(StatusRuntimeException why) {
        close(why);
        if (client != null && client.keepLastAnswers(stream, owedBytes)) {
            owedBytes = 0;
        }
    }

    void close(StatusRuntimeException why) {
        close(why.getStatus(), trailersOf(why));
    }

    private static Metadata trailersOf(StatusRuntimeException why) {
        Metadata trailers = new Metadata();
        if (why.getTrailers() != null) {
            trailers.merge(why.getTrailers());
        }
        return trailers;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (closed) {
            return;
        }
        closed = true;
        if (whenClosed != null) {
            whenClosed.accept(status, trailers);
        }
        if (status.getCode() == Status.Code.INTERNAL && !trailers.containsKey(DETAILS)) {
            // gRPC's answer to a call that must have one message, and has none or two.
            StatusRuntimeException why = StatusMapping.exception(
                    StatusMapping.invalidRequest("message", String.valueOf(status.getDescription())));
            super.close(why.getStatus(), trailersOf(why));
        } else {
            RetryPushback.addTo(trailers, getMethodDescriptor(), status);
            super.close(status, trailers);
        }
    }

    @Override
    public void sendHeaders(Metadata headers) {
        if (!closed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public void sendMessage(A message) {
        if (closed) {
            return;
        }
        // If the client has cancelled the call, gRPC does not report when the answer is gone.
        if (client != null && !over) {
            owe(client, message instanceof WireMessage own ? own.size() : ((MessageLite) message).getSerializedSize());
        }
        super.sendMessage(message);
        lookWhetherTaken();
    }

    private void owe(ClientConnection to, long bytes) {
        owedBytes += bytes;
        to.owe(bytes);
    }

    private void lookWhetherTaken() {
        MethodType type = getMethodDescriptor().getType();
        if (client == null || owedBytes == 0 || type.serverSendsOneMessage() || !isReady()) {
            return;
        }
        owe(client, Math.min(owedBytes, uncertainBytes) - owedBytes);
    }

    /** A part of a message has arrived, perhaps the last one. */
    void arrived(long bytes) {
        receivedBytes += bytes;
        limit(receivedBytes);
        if (client != null && admission != null && !closed && !over) {
            arrivedBytes += bytes;
            client.arrived(stream, bytes, !streams);
            admission.admits(Admission.Stage.PART, this, client);
        }
    }

    /** Refuses the call if this exceeds {@link #allowedBytes}. */
    void limit(long bytes) {
        if (allowedBytes > 0 && bytes > allowedBytes && !closed) {
            refuse(StatusMapping.exception(StatusMapping.messageTooLarge(allowedBytes, false)));
        }
    }

    /** Of all its requests so far. */
    long receivedBytes() {
        return receivedBytes;
    }

    /** Of its incomplete message. */
    long arrivedBytes() {
        return arrivedBytes;
    }

    /** The service has the message, and counts it. */
    void complete() {
        if (client != null && arrivedBytes > 0) {
            client.completed(arrivedBytes, !streams);
            arrivedBytes = 0;
        }
    }

    private void end() {
        ClientConnection connection = client;
        if (over || connection == null) {
            return;
        }
        over = true;
        complete();
        owe(connection, -owedBytes);
        if (staysOpen()) {
            connection.streams(-1);
        }
    }

    /** The listener between gRPC and the service of a counted call. */
    static class Listener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServedCall<Q, ?> call;

        Listener(ServedCall<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (call.streams) {
                call.complete();
            }
            super.onMessage(message);
        }

        @Override
        public void onHalfClose() {
            call.complete();
            super.onHalfClose();
        }

        @Override
        public void onReady() {
            call.lookWhetherTaken();
            super.onReady();
        }

        @Override
        public void onComplete() {
            call.end();
            super.onComplete();
        }

        @Override
        public void onCancel() {
            call.end();
            super.onCancel();
        }
    }
}
