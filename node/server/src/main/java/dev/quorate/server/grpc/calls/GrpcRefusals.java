package dev.quorate.server.grpc.calls;

import com.google.protobuf.Empty;
import dev.quorate.server.grpc.StatusMapping;
import io.grpc.DecompressorRegistry;
import io.grpc.HandlerRegistry;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Adds a reason to the calls that gRPC itself refuses, before a service gets them: a message or metadata above the limit, an unknown compression or method, a
 * bad frame. Without this class, gRPC resets the stream, or answers with a text that programs cannot read.
 *
 * <p>gRPC reports the cause only to the stream's tracer, just before it ends the stream. So the tracer closes the call with a reason. Confined to the event
 * loop.
 */
public final class GrpcRefusals implements ServerInterceptor {
    private static final Metadata.Key<String> ENCODING =
            Metadata.Key.of("grpc-encoding", Metadata.ASCII_STRING_MARSHALLER);

    /** Limit for one call. Each call under way keeps its metadata in memory. */
    public static final int METADATA_BYTES = 8 << 10;

    /** Above this limit, gRPC closes the connection with all calls of the client. */
    private static final int METADATA_BYTES_READ = 1 << 20;

    private final int messageBytes;
    /** The call whose headers gRPC reads now: it creates the tracer first, and then calls the interceptors. */
    private @Nullable RefusalTracer begins;

    private GrpcRefusals(int messageBytes) {
        this.messageBytes = messageBytes;
    }

    /** @param messageBytes the limit that the server enforces */
    public static void install(NettyServerBuilder server, int messageBytes) {
        GrpcRefusals refusals = new GrpcRefusals(messageBytes);
        server.maxInboundMessageSize(messageBytes)
                .maxInboundMetadataSize(METADATA_BYTES_READ)
                .addStreamTracerFactory(new ServerStreamTracer.Factory() {
                    @Override
                    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                        RefusalTracer stream = refusals.new RefusalTracer(objectionTo(headers));
                        refusals.begins = stream;
                        return stream;
                    }
                })
                .intercept(refusals)
                .fallbackHandlerRegistry(new UnknownMethods());
    }

    /** Why the headers do not allow the call; null if they do. */
    private static com.google.rpc.@Nullable Status objectionTo(Metadata headers) {
        String encoding = headers.get(ENCODING);
        if (encoding != null && DecompressorRegistry.getDefaultInstance().lookupDecompressor(encoding) == null) {
            // gRPC reads the headers next, and would refuse the call without a reason.
            headers.discardAll(ENCODING);
            return StatusMapping.unknownEncoding(encoding);
        }
        long bytes = 0;
        for (byte[] nameOrValue : InternalMetadata.serialize(headers)) {
            bytes += nameOrValue.length;
        }
        return bytes > METADATA_BYTES ? StatusMapping.metadataTooLarge(bytes, METADATA_BYTES) : null;
    }

    /** Connects the tracer with its call. */
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServedCall<Q, A> served = ServedCall.of(call);
        RefusalTracer stream = begins;
        begins = null;
        if (stream != null) {
            if (stream.objection != null) {
                served.close(StatusMapping.exception(stream.objection));
                return new ServerCall.Listener<>() {};
            }
            stream.call = served;
        }
        return next.startCall(served, headers);
    }

    /** Receives what gRPC reports about one stream. */
    private final class RefusalTracer extends ServerStreamTracer {
        private final com.google.rpc.@Nullable Status objection;
        private @Nullable ServedCall<?, ?> call;

        RefusalTracer(com.google.rpc.@Nullable Status objection) {
            this.objection = objection;
        }

        @Override
        public void inboundWireSize(long bytes) {
            if (call != null) {
                call.arrived(bytes);
            }
        }

        @Override
        public void streamClosed(Status status) {
            if (call != null && !call.isClosed()) {
                com.google.rpc.Status reason = reason(status, call.isStream());
                if (reason != null) {
                    call.closeBeforeReset(StatusMapping.exception(reason));
                }
            }
        }

        /** Null if it was not gRPC that refused: the client gave up, or its connection broke. */
        private com.google.rpc.@Nullable Status reason(Status status, boolean stream) {
            return switch (status.getCode()) {
                case OK, CANCELLED, UNAVAILABLE, DEADLINE_EXCEEDED -> null;
                case RESOURCE_EXHAUSTED -> StatusMapping.messageTooLarge(messageBytes, stream);
                default ->
                    StatusMapping.invalidRequest(
                            "message", status.getDescription() == null ? "not readable" : status.getDescription());
            };
        }
    }

    /** Answers calls of methods that the port does not offer. */
    private static final class UnknownMethods extends HandlerRegistry {
        private static final MethodDescriptor.Marshaller<Empty> UNREAD =
                ProtoUtils.marshaller(Empty.getDefaultInstance());

        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String method, @Nullable String authority) {
            MethodDescriptor<Empty, Empty> descriptor = MethodDescriptor.newBuilder(UNREAD, UNREAD)
                    .setType(MethodDescriptor.MethodType.UNKNOWN)
                    .setFullMethodName(method)
                    .build();
            return ServerMethodDefinition.create(descriptor, (call, headers) -> {
                ServedCall.of(call).close(StatusMapping.exception(StatusMapping.unknownMethod(method)));
                return new ServerCall.Listener<>() {};
            });
        }
    }
}
