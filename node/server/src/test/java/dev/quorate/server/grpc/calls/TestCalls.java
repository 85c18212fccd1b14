package dev.quorate.server.grpc.calls;

import com.google.protobuf.Message;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.ClientTurns;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.server.access.Access;
import dev.quorate.server.access.Credential;
import dev.quorate.server.metrics.LoopMetrics;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.Map;

/** The parts of a call, for tests that have no whole node to make them. */
public final class TestCalls {
    private TestCalls() {}

    /** With the default timeouts of a node. */
    public static ClientTurns turns(Clock clock, EventLoop loop, Capacity capacity, Metrics metrics) {
        return new ClientTurns(
                clock,
                loop,
                capacity,
                Duration.ofSeconds(2),
                Duration.ofSeconds(30),
                defect -> {
                    throw defect;
                },
                metrics);
    }

    /** A stream of an admin, without a socket. */
    public static CallContext stream(Capacity capacity, ClientTurns turns) {
        return new CallContext(
                new ClientConnection(capacity, turns.newQueue(), null, 1024), admin(), false, null, null, true, true);
    }

    /** A part of a request arrives in the call, or with {@code completes} its last part. */
    public static void arrives(CallContext call, int bytes, boolean completes) {
        call.connection().arrived(0, bytes, false);
        if (completes) {
            call.connection().completed(call.connection().arrivedBytes(), false);
        }
    }

    /** A part of a unary call arrives on the same connection. Running the result completes it. */
    public static Runnable arrivesBeside(CallContext call, int bytes) {
        call.connection().arrived(1, bytes, true);
        return () -> call.connection().completed(bytes, true);
    }

    /** Takes the place of the check of rights, and makes every caller an admin. */
    public static ServerInterceptor asAdmin() {
        Credential admin = admin();
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                ServedCall<Q, A> served = ServedCall.of(call);
                served.credential = admin;
                return next.startCall(served, headers);
            }
        };
    }

    private static Credential admin() {
        return new Access(new LoopMetrics()).adminCertificate();
    }

    public static Map<String, Object> auditedFields(Message request) {
        return AuditedRequests.fields(request);
    }
}
