package dev.quorate.server.grpc.calls;

import dev.quorate.proto.peer.v1.ReplicaServiceGrpc;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.tls.Caller;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;

/**
 * Keeps the peer port of a node with TLS to nodes. Members may call everything, and so may plaintext while it is taken at all. Others reach only the stream
 * that links use, where {@code PeerStream} judges them.
 */
public final class PeerPortGuard implements ServerInterceptor {
    private static final Metadata.Key<String> FAMILY =
            Metadata.Key.of("quorate-family", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Caller> CALLER = Context.keyWithDefault("caller", Caller.PLAINTEXT);
    private static final Context.Key<String> SHOWN_FAMILY = Context.keyWithDefault("family", "");

    /** Of the call under way. */
    public static Caller caller() {
        return CALLER.get();
    }

    public static boolean mayBeMember(Caller caller) {
        return !caller.encrypted() || caller.kind() == Caller.Kind.NODE;
    }

    /**
     * Sends the digest of the secrets that linked clusters share. It is the only credential of the cluster that adds a link first, and buys a greeting and
     * nothing else.
     */
    public static ClientInterceptor showing(long familyDigest) {
        Metadata headers = new Metadata();
        headers.put(FAMILY, Long.toHexString(familyDigest));
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /** Whether the call under way has sent this digest. */
    public static boolean shows(long familyDigest) {
        return SHOWN_FAMILY.get().equals(Long.toHexString(familyDigest));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Caller caller = Caller.of(call.getAttributes());
        String method = call.getMethodDescriptor().getFullMethodName();
        if (!mayBeMember(caller)
                && !method.equals(ReplicaServiceGrpc.getExchangeMethod().getFullMethodName())) {
            ServedCall.of(call).close(StatusMapping.exception(notANode()));
            return new ServerCall.Listener<>() {};
        }
        String family = headers.get(FAMILY);
        Context context = Context.current().withValues(CALLER, caller, SHOWN_FAMILY, family == null ? "" : family);
        return Contexts.interceptCall(context, call, headers, next);
    }

    public static com.google.rpc.Status notLinked() {
        return StatusMapping.joinRefused(
                "The peer port serves only nodes of this cluster (compare tls.ca and tls.nodes) and of linked ones. A linked cluster must have the same hashSeed and clusterKey, and this cluster must have added it with --link-ca.");
    }

    public static com.google.rpc.Status notANode() {
        return StatusMapping.joinRefused(
                "The peer port serves only nodes, which show a node certificate of this cluster's CA:"
                        + " compare tls.ca and tls.nodes. Clients use the client port, 7400 by default.");
    }
}
