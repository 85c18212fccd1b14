package dev.quorate.server.grpc.admin;

import dev.quorate.core.node.Loops;
import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;

/**
 * Ends an operator's call only when all loops have what the first one has told them. So a new token or bucket works on every connection to this node
 * at once, and a revoked right on none. Confined to the first loop.
 */
public final class AfterAllLoops implements ServerInterceptor {
    private final Loops loops;

    public AfterAllLoops(Loops loops) {
        this.loops = loops;
    }

    public BindableService around(BindableService service) {
        return () -> ServerInterceptors.intercept(service, this);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall<Q, A> waiting = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                loops.ask(loop -> true, all -> super.close(status, trailers));
            }
        };
        return next.startCall(waiting, headers);
    }
}
