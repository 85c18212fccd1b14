package dev.quorate.server.grpc.calls;

import com.google.protobuf.Message;
import dev.quorate.core.ring.User;
import dev.quorate.server.access.Access;
import dev.quorate.server.access.AuditLog;
import dev.quorate.server.access.ConnectionCredentials;
import dev.quorate.server.access.Credential;
import dev.quorate.server.access.Denial;
import dev.quorate.server.access.MethodRights;
import dev.quorate.server.access.MethodRights.Need;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.tls.Caller;
import dev.quorate.server.tls.OpenConnections;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the user of each call on the ports for clients and operators, and refuses the call at its headers if {@link MethodRights} asks for more.
 * The rights for keys are checked by {@code ClientOperations}. Confined to the event loop.
 */
public final class AccessInterceptor implements ServerInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final Attributes.Key<Remote> REMOTE = Attributes.Key.create("quorate-remote");
    private static final Context.Key<Credential> CREDENTIAL = Context.key("quorate-credential");

    /** Of a health check. It needs no right, and before founding no credentials, so it must not hold much memory. */
    private static final int OPEN_REQUEST_BYTES = 1 << 10;

    private final Access access;
    private final AuditLog audit;
    private final boolean insecure;

    /** For the few denials of unknown callers: a refusal must be cheap. */
    private final Map<Denial, StatusRuntimeException> refusals = new HashMap<>();

    /** @param insecure the setting of that name */
    public AccessInterceptor(Access access, AuditLog audit, boolean insecure) {
        this.insecure = insecure;
        this.access = access;
        this.audit = audit;
    }

    /** Puts this check before all services of the listener, also those that are added later. */
    public void install(ServerBuilder<?> listener) {
        listener.intercept(this).addTransportFilter(new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes transport) {
                return transport.toBuilder().set(REMOTE, new Remote(transport)).build();
            }
        });
    }

    /** Finds the users of one connection's calls for keys. */
    public interface ConnectionUsers {
        /** Notes that the connection is served. Null if the call must be refused, which is left to this interceptor. */
        @Nullable
        Credential admitted(@Nullable String authorization);
    }

    public static ConnectionUsers usersOf(Attributes transport) {
        return Objects.requireNonNull(transport.get(REMOTE), "the listener checks access");
    }

    /** Of the present call, unless that is one for keys. */
    public static Credential credential() {
        return Objects.requireNonNull(CREDENTIAL.get(), "the listener checks access");
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServedCall<Q, A> served = ServedCall.of(call);
        String method = call.getMethodDescriptor().getFullMethodName();
        Need need = MethodRights.of(method);
        if (need == null || need == Need.NODE) {
            served.close(StatusMapping.exception(StatusMapping.unknownMethod(method)));
            return new ServerCall.Listener<>() {};
        }
        Remote remote = Objects.requireNonNull(call.getAttributes().get(REMOTE));
        Credential credential = remote.credentials.of(headers.get(AUTHORIZATION));
        if (!admits(served, need, remote, credential)) {
            return new ServerCall.Listener<>() {};
        }
        remote.serve(credential);
        if (need == Need.KEYS) {
            served.credential = credential;
            return next.startCall(served, headers);
        }
        if (need == Need.USER) {
            served.allowedBytes = OPEN_REQUEST_BYTES;
        }
        Context context = Context.current().withValue(CREDENTIAL, credential);
        return new CheckedCall<>(
                served, need, remote, credential, Contexts.interceptCall(context, served, headers, next));
    }

    private boolean admits(ServedCall<?, ?> call, Need need, Remote remote, Credential credential) {
        String method = call.getMethodDescriptor().getFullMethodName();
        Denial denial = credential.objectionTo(method, need, remote.local);
        if (denial != null) {
            audit.refusedCall(remote.describe(credential), method, StatusMapping.reasonOf(denial));
            call.refuse(
                    denial.isOfKnownUser()
                            ? refusal(denial)
                            : refusals.computeIfAbsent(denial, AccessInterceptor::refusal));
        }
        return denial == null;
    }

    private static StatusRuntimeException refusal(Denial denial) {
        return StatusMapping.exception(StatusMapping.of(denial));
    }

    /** The other end of a connection. */
    private final class Remote implements ConnectionUsers {
        private final ConnectionCredentials credentials;
        private final Attributes transport;
        private final boolean local;
        private boolean servedAnonymously;

        Remote(Attributes transport) {
            Caller caller = Caller.of(transport);
            this.transport = transport;
            this.local = transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress socket
                    && socket.getAddress().isLoopbackAddress();
            Credential shown = switch (caller.kind()) {
                case ADMIN, NODE -> access.adminCertificate();
                case CLIENT -> access.clientCertificate(caller.name());
                case FOREIGN_CLIENT -> access.foreignCertificate(caller.name());
                case NONE, LINKED -> access.none();
            };
            this.credentials = new ConnectionCredentials(access, shown, local || insecure);
        }

        @Override
        public @Nullable Credential admitted(@Nullable String authorization) {
            Credential credential = credentials.of(authorization);
            if (credential.user() == null) {
                return null;
            }
            serve(credential);
            return credential;
        }

        void serve(Credential credential) {
            if (!servedAnonymously && credential.isAnonymous()) {
                servedAnonymously = true;
                OpenConnections.servedAnonymously(transport);
            }
        }

        Map<String, String> describe(Credential credential) {
            Map<String, String> fields = new LinkedHashMap<>();
            User user = credential.user();
            if (user != null && credential != access.adminCertificate()) {
                fields.put("user", user.name());
            }
            fields.putAll(AuditedRequests.origin(transport));
            return fields;
        }
    }

    /** Checks again with each message and at the start of the service, since a caller can hold a call open until its right is revoked. */
    private final class CheckedCall<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServedCall<Q, ?> call;
        private final Need need;
        private final Remote remote;
        private final Credential credential;
        private @Nullable Q request;

        CheckedCall(
                ServedCall<Q, ?> call,
                Need need,
                Remote remote,
                Credential credential,
                ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
            this.need = need;
            this.remote = remote;
            this.credential = credential;
        }

        @Override
        public void onMessage(Q message) {
            if (need == Need.USER && message instanceof Message decompressed) {
                call.limit(decompressed.getSerializedSize());
            }
            if (mayGoOn()) {
                request = message;
                super.onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            if (!mayGoOn()) {
                return;
            }
            if ((need == Need.AUDITED || need == Need.FOUNDING) && request instanceof Message message) {
                // Described now: the call may remove its own user. The service answers also if the caller has gone.
                Map<String, String> caller = remote.describe(credential);
                String method = call.getMethodDescriptor().getFullMethodName();
                call.whenClosed = (status, trailers) ->
                        audit.call(caller, method, AuditedRequests.fields(message), result(status, trailers));
            }
            if (need == Need.AUDITED) {
                credential.changing(super::onHalfClose);
            } else {
                super.onHalfClose();
            }
        }

        private boolean mayGoOn() {
            return !call.isClosed() && admits(call, need, remote, credential);
        }
    }

    /** OK, or the reason of the error. */
    static String result(Status status, Metadata trailers) {
        String reason = status.isOk() ? "" : StatusMapping.reasonOf(status.asRuntimeException(trailers));
        return reason.isEmpty() ? status.getCode().name() : reason;
    }
}
