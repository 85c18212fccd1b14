package dev.quorate.integration.sdk;

import static org.awaitility.Awaitility.await;

import com.google.rpc.ErrorInfo;
import dev.quorate.integration.sdk.Relay.Fault;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.MultiWriteResponse;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryIndexResponse;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import dev.quorate.proto.kv.v1.TransactGetResponse;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.TransactWriteResponse;
import dev.quorate.testing.Patience;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The port of a {@link Relay} for one node. */
final class RelayPort implements AutoCloseable {
    static final int FULL_SHARE = 100;

    private static final Metadata.Key<String> ROUTING =
            Metadata.Key.of("quorate-routing", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<String> ROUTING_OF_CALL = Context.key("routing");
    private static final String FOLLOWS_SHARES = "share";

    private final Relay relay;
    private final ManagedChannel node;
    private final Server server;

    private final List<RelayStream> streams = new CopyOnWriteArrayList<>();
    private final List<PipelineRequest.Operation> withheld = new CopyOnWriteArrayList<>();

    private final AtomicInteger openTransactions = new AtomicInteger();

    /** Completed when answers that are held may go on. */
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    private volatile @Nullable Balancer gateway;
    private volatile String nodeId = "";
    private volatile int share = FULL_SHARE;

    /** The last fault that outlasts its stream. */
    private volatile Fault lasting = Fault.NONE;

    RelayPort(String nodeAddress, Relay relay) {
        this.relay = relay;
        this.node = Grpc.newChannelBuilder(nodeAddress, InsecureChannelCredentials.create())
                .proxyDetector(target -> null)
                .build();
        try {
            this.server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .permitKeepAliveTime(1, TimeUnit.SECONDS)
                    .permitKeepAliveWithoutCalls(true)
                    .addService(new Topologies())
                    .addService(new Pipelines())
                    .intercept(new Routing())
                    .build()
                    .start();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    String address() {
        Balancer before = gateway;
        return before == null ? "127.0.0.1:" + number() : before.address();
    }

    /** Clients get the address of a NAT gateway from now on, which may stand behind a slow line. The caller closes it. */
    Balancer openGateway(@Nullable SlowLine line) throws IOException {
        Balancer opened = new Balancer(number(), line, () -> streams.forEach(RelayStream::partArrived));
        gateway = opened;
        return opened;
    }

    int number() {
        return server.getPort();
    }

    /** Empty until the node has greeted. */
    String nodeId() {
        return nodeId;
    }

    void greetedBy(String id) {
        nodeId = id;
    }

    boolean hasOpenTransactions() {
        return openTransactions.get() > 0;
    }

    int share() {
        return share;
    }

    /** Pushes the share to all streams, as a node does. */
    void announce(int changed) {
        share = changed;
        streams.forEach(RelayStream::pushShare);
    }

    void withhold(PipelineRequest.Operation operation) {
        withheld.add(operation);
    }

    /** Nobody waits for the outcomes of these writes any more. Each is OK, MISSED_WINDOW or the reason of its error. */
    List<String> deliverLate() {
        List<String> outcomes = withheld.stream()
                .map(late -> await().pollDelay(Duration.ZERO)
                        .until(() -> deliver(late), outcome -> !RelayStream.OF_A_STARVED_NODE.contains(outcome)))
                .toList();
        withheld.clear();
        return outcomes;
    }

    private String deliver(PipelineRequest.Operation late) {
        MultiWriteRequest.Write.Builder write = MultiWriteRequest.Write.newBuilder();
        switch (late.getOpCase()) {
            case PUT -> write.setPut(late.getPut());
            case DELETE -> write.setDelete(late.getDelete());
            case INCREMENT -> write.setIncrement(late.getIncrement());
            case UPDATE_SET -> write.setUpdateSet(late.getUpdateSet());
            default -> throw new IllegalStateException("only a write can be delivered late, not " + late);
        }
        List<MultiWriteResponse> answers = new ArrayList<>();
        KvServiceGrpc.newBlockingStub(node)
                .withDeadlineAfter(Patience.LIMIT)
                .multiWrite(MultiWriteRequest.newBuilder().addWrites(write).build())
                .forEachRemaining(answers::add);
        if (!answers.get(0).hasError()) {
            return "OK";
        }
        ErrorInfo error = RelayStream.errorOf(answers.get(0).getError());
        // From level 12, a node that the repetition has asked refuses the attempt before it looks at the window.
        boolean repeated = error.getMetadataOrDefault("cause", "").equals("the client has repeated this write");
        return repeated || error.containsMetadata("needed_millis") ? "MISSED_WINDOW" : error.getReason();
    }

    Fault lasting() {
        return lasting;
    }

    void suffer(Fault fault) {
        lasting = fault;
    }

    void mend() {
        if (lasting == Fault.SLOW) {
            lasting = Fault.NONE;
        }
    }

    CompletableFuture<Boolean> released() {
        return released;
    }

    void release() {
        if (lasting == Fault.HOLD) {
            released.complete(true);
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
        node.shutdownNow();
    }

    private final class Topologies extends TopologyServiceGrpc.TopologyServiceImplBase {
        @Override
        public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> client) {
            try {
                client.onNext(relay.rewritten(
                        TopologyServiceGrpc.newBlockingStub(node).getTopology(request)));
                client.onCompleted();
            } catch (StatusRuntimeException failed) {
                client.onError(failed);
            }
        }
    }

    private final class Pipelines extends KvServiceGrpc.KvServiceImplBase {
        @Override
        public void changes(ChangesRequest request, StreamObserver<ChangesResponse> client) {
            if (passes(faultOfChanges(), client)) {
                KvServiceGrpc.newStub(node).changes(request, client);
            }
        }

        @Override
        public void query(QueryRequest request, StreamObserver<QueryResponse> client) {
            Fault fault = relay.faultOfQuery(RelayPort.this, request);
            if (!passes(fault, client)) {
                return;
            }
            try {
                QueryResponse page = KvServiceGrpc.newBlockingStub(node).query(request);
                client.onNext(fault == Fault.EMPTY ? relay.emptied(page) : page);
                client.onCompleted();
            } catch (StatusRuntimeException failed) {
                client.onError(failed);
            }
        }

        @Override
        public void queryIndex(QueryIndexRequest request, StreamObserver<QueryIndexResponse> client) {
            if (passes(relay.faultOfIndexQuery(RelayPort.this, request), client)) {
                KvServiceGrpc.newStub(node).queryIndex(request, client);
            }
        }

        @Override
        public void transactWrite(TransactWriteRequest request, StreamObserver<TransactWriteResponse> client) {
            Fault fault = relay.faultOfUnary(
                    RelayPort.this, PipelineRequest.Operation.newBuilder().setTransactWrite(request));
            if (!passes(fault == Fault.HANG ? Fault.FREEZE : fault, client)) {
                return;
            }
            try {
                TransactWriteResponse response =
                        KvServiceGrpc.newBlockingStub(node).transactWrite(request);
                if (fault != Fault.MASK) {
                    client.onNext(response);
                    client.onCompleted();
                    return;
                }
            } catch (StatusRuntimeException failed) {
                if (fault != Fault.MASK) {
                    client.onError(failed);
                    return;
                }
            }
            client.onError(StatusProto.toStatusException(relay.refusal()));
        }

        @Override
        public void transactGet(TransactGetRequest request, StreamObserver<TransactGetResponse> client) {
            Fault fault = relay.faultOfUnary(
                    RelayPort.this, PipelineRequest.Operation.newBuilder().setTransactGet(request));
            if (passes(fault, client)) {
                KvServiceGrpc.newStub(node).transactGet(request, client);
            }
        }

        /** A page of a feed counts as a get. */
        private Fault faultOfChanges() {
            return relay.plannedFor(
                    RelayPort.this,
                    PipelineRequest.Operation.newBuilder()
                            .setGet(GetRequest.getDefaultInstance())
                            .build());
        }

        /** Whether the request for a page reaches the node. The faults REFUSE, DIE and FREEZE keep it away. */
        private boolean passes(Fault fault, StreamObserver<?> client) {
            ((ServerCallStreamObserver<?>) client).setOnCancelHandler(() -> {});
            if (fault == Fault.DIE || fault == Fault.FREEZE) {
                lasting = fault;
            }
            if (fault == Fault.REFUSE) {
                client.onError(StatusProto.toStatusException(relay.refusal()));
                return false;
            }
            if (lasting == Fault.DIE) {
                client.onError(Status.UNAVAILABLE.asException());
                return false;
            }
            return lasting != Fault.FREEZE;
        }

        @Override
        public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> client) {
            String routing = ROUTING_OF_CALL.get();
            relay.opened(FOLLOWS_SHARES.equals(routing));
            // Without a handler, an answer to a client that has gone would throw.
            ((ServerCallStreamObserver<PipelineResponse>) client).setOnCancelHandler(() -> {});
            // While the relay hides the node's share, the node must not send an earlier SDK away because of it.
            String onwardRouting = relay.passesShares() ? routing : FOLLOWS_SHARES;
            Metadata headers = new Metadata();
            if (onwardRouting != null) {
                headers.put(ROUTING, onwardRouting);
            }
            RelayStream stream = new RelayStream(relay, RelayPort.this, client);
            streams.add(stream);
            StreamObserver<PipelineRequest> onward = KvServiceGrpc.newStub(node)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .pipeline(stream);
            return stream.leadingTo(onward);
        }
    }

    /** Shows a call's metadata to the service, and counts the unary transactions from their first byte on. */
    private final class Routing implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (call.getMethodDescriptor() == KvServiceGrpc.getTransactWriteMethod()) {
                openTransactions.incrementAndGet();
                // gRPC cancels the context at the end of every call.
                Context.current().addListener(ended -> openTransactions.decrementAndGet(), Runnable::run);
            }
            return Contexts.interceptCall(
                    Context.current().withValue(ROUTING_OF_CALL, headers.get(ROUTING)), call, headers, next);
        }
    }
}
