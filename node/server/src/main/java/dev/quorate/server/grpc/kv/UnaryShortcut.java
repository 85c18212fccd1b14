package dev.quorate.server.grpc.kv;

import dev.quorate.core.runtime.Metrics;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.calls.AccessInterceptor;
import dev.quorate.server.grpc.calls.Admission;
import dev.quorate.server.grpc.calls.ClientConnection;
import dev.quorate.server.grpc.calls.ClientConnections;
import io.grpc.Attributes;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.protobuf.StatusProto;
import java.util.IdentityHashMap;
import java.util.Objects;

/**
 * Serves the common Get, Put, Delete, Query and QueryIndex directly on the HTTP/2 codec of a gRPC connection, since gRPC's objects for a call cost more than the operation.
 *
 * <p>A call is common if its headers are {@linkplain CallHeaders plain}, its user is known, and its request is one valid message in one frame. Every other
 * call goes to gRPC, and the connection stays gRPC's: handshake, pings, GOAWAY and limits. So the only errors made here are those of operations and of
 * overload. Confined to the event loop.
 */
public final class UnaryShortcut extends ServerTransportFilter {
    /** The default limit of HTTP/2 for a frame, which the node does not raise. */
    static final int FRAME_BYTES = 16 << 10;

    // For the connections.
    final ClientOperations operations;
    final Admission admission;
    final ServerContext context;
    final String clusterId;
    final Metrics.Counter served;
    final Metrics.Counter passedOn;

    /** For the message that is decoded or encoded now. */
    final byte[] scratch = new byte[FRAME_BYTES];

    /** For the few constant refusals of {@link Admission}. */
    private final IdentityHashMap<StatusRuntimeException, Http2Headers> refusedReads = new IdentityHashMap<>();

    private final IdentityHashMap<StatusRuntimeException, Http2Headers> refusedWrites = new IdentityHashMap<>();

    public UnaryShortcut(ClientOperations operations, Admission admission, ServerContext context, String clusterId) {
        this.operations = operations;
        this.admission = admission;
        this.context = context;
        this.clusterId = clusterId;
        this.served = context.metrics().counter("client_shortcut_calls_total", "Unary calls served without gRPC");
        this.passedOn = context.metrics().counter("client_shortcut_misses_total", "Unary calls passed on to gRPC");
    }

    /** Runs after the filters that find the connection and its credentials. */
    @Override
    public Attributes transportReady(Attributes transport) {
        ClientConnection client = ClientConnections.of(transport);
        if (client != null) {
            client.intercept((http2, channel) -> new ShortcutListener(
                    this,
                    client,
                    AccessInterceptor.usersOf(transport),
                    new AnswerWriter(this, client, http2, channel)));
        }
        return transport;
    }

    Http2Headers headersOf(StatusRuntimeException refusal, boolean ofWrite) {
        return (ofWrite ? refusedWrites : refusedReads)
                .computeIfAbsent(
                        refusal,
                        known -> AnswerWriter.headersOf(
                                Objects.requireNonNull(StatusProto.fromThrowable(known)), ofWrite));
    }
}
