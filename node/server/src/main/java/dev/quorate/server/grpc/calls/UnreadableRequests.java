package dev.quorate.server.grpc.calls;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.wire.WireService;
import dev.quorate.server.system.LogRateLimit;
import dev.quorate.server.system.SystemClock;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers requests that are not valid protobuf, or too large after decompression, with INVALID_ARGUMENT. gRPC parses a request before any interceptor sees it.
 * If that fails, it answers UNKNOWN and logs a trace, each time. So here the parser does not fail: it returns the problem in place of the request, and the
 * interceptor before the service ends the call. Confined to the event loop.
 */
public final class UnreadableRequests implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadableRequests.class);

    private final LogRateLimit limit = new LogRateLimit(new SystemClock(), Duration.ofSeconds(10));
    private final int messageBytes;
    private long sinceLastLine;

    /** @param messageBytes the limit that the server enforces */
    public UnreadableRequests(int messageBytes) {
        this.messageBytes = messageBytes;
    }

    /** Replaces a request that cannot be parsed. */
    private record Unreadable(String why, boolean tooLarge) {}

    /** Puts this check before the service. */
    public ServerServiceDefinition inFrontOf(ServerServiceDefinition service) {
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        service.getMethods().forEach(method -> methods.add(neverFailing(method)));
        return ServerInterceptors.intercept(WireService.of(service.getServiceDescriptor(), methods), this);
    }

    private static <Q, A> ServerMethodDefinition<Q, A> neverFailing(ServerMethodDefinition<Q, A> method) {
        MethodDescriptor<Q, A> descriptor = method.getMethodDescriptor();
        MethodDescriptor.Marshaller<Q> requests = new Marshaller<>(descriptor.getRequestMarshaller());
        return ServerMethodDefinition.create(
                descriptor.toBuilder(requests, descriptor.getResponseMarshaller())
                        .build(),
                method.getServerCallHandler());
    }

    private record Marshaller<Q>(MethodDescriptor.Marshaller<Q> strict) implements MethodDescriptor.Marshaller<Q> {
        @Override
        public InputStream stream(Q value) {
            return strict.stream(value);
        }

        /** The result may be an {@link Unreadable}, which the interceptor removes. */
        @Override
        @SuppressWarnings("unchecked")
        public Q parse(InputStream stream) {
            try {
                return strict.parse(stream);
            } catch (StatusRuntimeException refused) {
                if (refused.getCause() instanceof InvalidProtocolBufferException invalid) {
                    return (Q) new Unreadable("it is not valid protobuf: " + invalid.getMessage(), false);
                }
                if (refused.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                    return (Q) new Unreadable("it is too large after decompression", true);
                }
                throw refused;
            }
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServedCall<Q, A> served = ServedCall.of(call);
        ServerCall.Listener<Q> service = next.startCall(served, headers);
        served.servedBy(service);
        return new ForwardingServerCallListener<>() {
            // A refusal has told the service that the call is over.
            @Override
            protected ServerCall.Listener<Q> delegate() {
                return served.isRefused() ? new ServerCall.Listener<>() {} : service;
            }

            @Override
            public void onMessage(Q message) {
                // As an Object, because the cast to the type of the request would fail here.
                Object received = message;
                if (served.isClosed()) {
                    return;
                }
                if (received instanceof Unreadable unreadable) {
                    tell(call.getMethodDescriptor().getFullMethodName(), unreadable.why());
                    served.refuse(StatusMapping.exception(
                            unreadable.tooLarge()
                                    ? StatusMapping.messageTooLarge(messageBytes, served.isStream())
                                    : StatusMapping.invalidRequest("message", unreadable.why())));
                } else {
                    service.onMessage(message);
                }
            }
        };
    }

    private void tell(String method, String why) {
        sinceLastLine++;
        if (limit.permits()) {
            LOG.warn("refused {} requests that cannot be decoded, the last for {}: {}", sinceLastLine, method, why);
            sinceLastLine = 0;
        }
    }
}
