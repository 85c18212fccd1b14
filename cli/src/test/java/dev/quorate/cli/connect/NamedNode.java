package dev.quorate.cli.connect;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import dev.quorate.cli.FakeServers;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicInteger;

/** A node that belongs to a cluster and takes no calls for another one, as nodes do. */
final class NamedNode implements AutoCloseable {
    final AtomicInteger connections = new AtomicInteger();
    final AtomicInteger puts = new AtomicInteger();
    /** How often it was asked which cluster it belongs to. */
    final AtomicInteger questions = new AtomicInteger();

    private final String clusterId;
    private final Server server;
    private volatile boolean checks = true;
    private volatile String admin = "";

    NamedNode(String clusterId) {
        this.clusterId = clusterId;
        try {
            server = FakeServers.onAnyPort()
                    .addService(new NamedKeys())
                    .addService(new Ring())
                    .addTransportFilter(new ServerTransportFilter() {
                        @Override
                        public Attributes transportReady(Attributes attributes) {
                            connections.incrementAndGet();
                            return attributes;
                        }
                    })
                    .intercept(new Check())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** It does not check the id that a request expects. */
    NamedNode withoutCheck() {
        checks = false;
        return this;
    }

    NamedNode withAdmin(String address) {
        admin = address;
        return this;
    }

    Endpoint endpoint() {
        return new Endpoint("127.0.0.1", server.getPort());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class Check implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String expected = headers.get(Channels.EXPECTED_CLUSTER);
            if (!checks || expected == null || expected.equals(clusterId)) {
                return next.startCall(call, headers);
            }
            StatusRuntimeException refusal = StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                    .setCode(Status.Code.FAILED_PRECONDITION.value())
                    .addDetails(Any.pack(ErrorInfo.newBuilder()
                            .setDomain("quorate.dev")
                            .setReason("CLUSTER_MISMATCH")
                            .build()))
                    .build());
            call.close(refusal.getStatus(), refusal.getTrailers());
            return new ServerCall.Listener<>() {};
        }
    }

    private final class NamedKeys extends KvServiceGrpc.KvServiceImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            puts.incrementAndGet();
            answer.onNext(PutResponse.getDefaultInstance());
            answer.onCompleted();
        }
    }

    private final class Ring extends TopologyServiceGrpc.TopologyServiceImplBase {
        @Override
        public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> answer) {
            questions.incrementAndGet();
            answer.onNext(GetTopologyResponse.newBuilder()
                    .setTopology(Topology.newBuilder()
                            .setLevel(11)
                            .setClusterId(clusterId)
                            .addNodes(Topology.Node.newBuilder()
                                    .setId("n1")
                                    .setClientAddress(endpoint().toString())
                                    .setAdminAddress(admin)))
                    .build());
            answer.onCompleted();
        }
    }
}
