package dev.quorate.server.grpc.calls;

import dev.quorate.proto.peer.v1.JoinRequest;
import dev.quorate.server.access.AuditLog;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Gives the audit log the joins on the peer port, and its calls that are refused for their certificate or token. Nodes that wait ask again every second, so a
 * join that is only put off has no line. Confined to the event loop.
 */
public final class PeerPortAudit implements ServerInterceptor {
    private final AuditLog audit;

    public PeerPortAudit(AuditLog audit) {
        this.audit = audit;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServedCall<Q, A> served = ServedCall.of(call);
        served.whenClosed = (status, trailers) -> ended(call, null, status, trailers);
        ServerCall.Listener<Q> service = next.startCall(served, headers);
        if (served.isStream()) {
            return service;
        }
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof JoinRequest join) {
                    served.whenClosed = (status, trailers) -> ended(call, join, status, trailers);
                }
                super.onMessage(message);
            }
        };
    }

    private void ended(ServerCall<?, ?> call, @Nullable JoinRequest join, Status status, Metadata trailers) {
        Map<String, String> caller = AuditedRequests.origin(call.getAttributes());
        String method = call.getMethodDescriptor().getFullMethodName();
        String result = AccessInterceptor.result(status, trailers);
        if (join != null && status.isOk()) {
            audit.call(caller, method, AuditedRequests.fields(join), result);
        } else if (status.getCode() == Status.Code.PERMISSION_DENIED
                || join != null && status.getCode() != Status.Code.UNAVAILABLE) {
            audit.refusedCall(caller, method, result);
        }
    }
}
