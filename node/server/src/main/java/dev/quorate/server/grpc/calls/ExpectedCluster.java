package dev.quorate.server.grpc.calls;

import dev.quorate.server.grpc.StatusMapping;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.List;
import java.util.stream.Stream;

/**
 * Refuses calls that are meant for another cluster, before they are served. A client that stored an address may find another cluster there later. If it sends
 * the cluster's id in the metadata, it needs no other call to notice that. Calls without the id are accepted.
 */
public final class ExpectedCluster implements ServerInterceptor {
    public static final Metadata.Key<String> HEADER =
            Metadata.Key.of("quorate-cluster", Metadata.ASCII_STRING_MARSHALLER);

    private static final int QUOTED_CHARACTERS = 40;

    private final String clusterId;
    private final String node;

    public ExpectedCluster(String clusterId, String node) {
        this.clusterId = clusterId;
        this.node = node;
    }

    /** Puts this check before the services. */
    public List<BindableService> before(BindableService... services) {
        return Stream.of(services)
                .<BindableService>map(service -> () -> ServerInterceptors.intercept(service, this))
                .toList();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String expected = headers.get(HEADER);
        if (expected == null || expected.equalsIgnoreCase(clusterId)) {
            return next.startCall(call, headers);
        }
        StatusRuntimeException refusal = StatusProto.toStatusRuntimeException(StatusMapping.clusterMismatch(
                "Node " + node + " belongs to cluster " + clusterId + ", and the call is for cluster "
                        + expected.substring(0, Math.min(QUOTED_CHARACTERS, expected.length()))
                        + ". Nothing was done: use the present address of that cluster."));
        ServedCall.of(call).close(refusal);
        return new ServerCall.Listener<>() {};
    }
}
