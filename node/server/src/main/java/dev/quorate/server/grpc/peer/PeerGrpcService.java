package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.Loops;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Standstill;
import dev.quorate.proto.peer.v1.ReplicaServiceGrpc;
import dev.quorate.server.grpc.ConnectionEnd;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.wire.WireMarshaller;
import dev.quorate.server.grpc.wire.WireService;
import dev.quorate.server.system.LogRateLimits;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Serves the requests of the peers' streams that end at one event loop. */
public final class PeerGrpcService implements BindableService {
    /** The only method, for both its ends. */
    static final MethodDescriptor<RequestBatch, AnswerBatch> EXCHANGE =
            ReplicaServiceGrpc.getExchangeMethod().toBuilder(
                            WireMarshaller.of(RequestBatch::read), WireMarshaller.of(AnswerBatch::read))
                    .build();

    /** Takes a peer's request; {@code answer} is called at most once. */
    public interface Requests {
        /** @param loop that shall take it: the one of the stream, unless the sender has relayed the request */
        void onPeerRequest(int loop, NodeId from, PeerRequest request, Duration timeout, Consumer<PeerReply> answer);

        /** Refuses a forwarded write whose sender may have given up while this loop stood still. A sender that still waits asks the next owner. */
        default Requests minding(Standstill standstill) {
            return (loop, from, request, timeout, answer) -> {
                if (request instanceof PeerRequest.ForwardWrite && standstill.refusesWrite(timeout)) {
                    answer.accept(PeerReply.Refused.OVERLOADED);
                } else {
                    onPeerRequest(loop, from, request, timeout, answer);
                }
            };
        }
    }

    /** Receives what peers report when they connect to this node. */
    public interface Greetings {
        void onRingVersion(NodeId from, long packedVersion);

        /** The peer also reported its peer address. */
        default void onAddress(NodeId from, String address) {}
    }

    /** What each message of answers says about this node. */
    public record AnswerHeader(IntSupplier load, IntSupplier share, LongSupplier confirmedMillis) {}

    // For the streams.
    final ServerContext context;
    final PeerLimits limits;
    final ClusterIdentity identity;
    final Requests requests;
    final Greetings greetings;
    final Optional<LinkPort> links;
    final IntSupplier load;
    final IntSupplier share;
    final LongSupplier confirmedMillis;
    final DeadlineWheel wheel;
    final LogRateLimits refusalLines;
    final LogRateLimits tooLargeLines;
    final PeerTraffic traffic;
    final Metrics.Counter received;
    final Metrics.Counter malformed;

    /** Set by {@link PeerGrpcTransport#carryAnswersOf}. */
    @Nullable
    PeerGrpcTransport transport;

    /** One loop of a peer. */
    private record StreamSource(NodeId peer, int loop) {}

    private final Map<StreamSource, PeerStream> greeted = new HashMap<>();

    /** Those from the first loop of each peer, at whichever loop of this node they end. */
    private Map<NodeId, PeerStream> firstStreams = new ConcurrentHashMap<>();

    private final Set<PeerStream> open = new LinkedHashSet<>();

    public PeerGrpcService(
            ServerContext context,
            PeerLimits limits,
            ClusterIdentity identity,
            Requests requests,
            Greetings greetings,
            AnswerHeader header,
            Optional<LinkPort> links) {
        this.links = links;
        this.context = context;
        this.limits = limits;
        this.identity = identity;
        this.requests = requests;
        this.greetings = greetings;
        this.load = header.load();
        this.share = header.share();
        this.confirmedMillis = header.confirmedMillis();
        this.wheel = new DeadlineWheel(context.clock(), context.loop());
        this.refusalLines = new LogRateLimits(context.clock());
        this.tooLargeLines = new LogRateLimits(context.clock());
        this.traffic = PeerTraffic.of(context.metrics());
        this.received = context.metrics().counter("peer_operations_received_total", "Requests received");
        this.malformed = context.metrics().counter("peer_operations_malformed_total", "Undecodable requests received");
    }

    /** For the listener of this service. With it, a peer learns that its large requests are arriving. */
    public static ServerStreamTracer.Factory arrivalTracers(Clock clock) {
        return SlowArrival.watchingRequests(clock);
    }

    /** Informs the members that have a stream to this loop. */
    public void shareChanged() {
        open.forEach(PeerStream::shareChanged);
    }

    @Override
    public ServerServiceDefinition bindService() {
        return WireService.of(
                ReplicaServiceGrpc.getServiceDescriptor(),
                List.of(ServerMethodDefinition.create(EXCHANGE, ServerCalls.asyncBidiStreamingCall(this::exchange))));
    }

    private StreamObserver<RequestBatch> exchange(StreamObserver<AnswerBatch> observer) {
        PeerStream stream = new PeerStream((ServerCallStreamObserver<AnswerBatch>) observer, this);
        open.add(stream);
        stream.open();
        return stream;
    }

    /** Call before the port opens, so that a second process of a peer is recognised at any loop. */
    public void sharePeersWith(PeerGrpcService ofFirstLoop) {
        firstStreams = ofFirstLoop.firstStreams;
    }

    /** Each loop of a peer has one stream. When it opens another, the earlier one is dead, even if it looks open here, unless it is being renewed. */
    void greeted(NodeId peer, int peerLoop, PeerStream stream) {
        if (peerLoop == Loops.FIRST) {
            firstStreams.put(peer, stream);
        }
        @Nullable PeerStream former = greeted.put(new StreamSource(peer, peerLoop), stream);
        if (former != null && former != stream && !stream.renews(former)) {
            former.end(peer + " has opened a newer stream.");
        }
    }

    @Nullable
    PeerStream streamOf(NodeId peer, int peerLoop) {
        return greeted.get(new StreamSource(peer, peerLoop));
    }

    /** It may belong to another loop. */
    @Nullable
    PeerStream firstStreamOf(NodeId peer) {
        return firstStreams.get(peer);
    }

    /** Ends the streams of a node, for example because it is no longer a member. Call on the loop. */
    public void endStreamsOf(NodeId peer, String why) {
        open.stream().filter(stream -> stream.isOf(peer)).toList().forEach(stream -> stream.end(why));
    }

    void ended(@Nullable NodeId peer, int peerLoop, PeerStream stream) {
        open.remove(stream);
        if (peer != null) {
            greeted.remove(new StreamSource(peer, peerLoop), stream);
            firstStreams.remove(peer, stream);
        }
    }

    /** Ends the streams of other clusters, so that they greet again and learn of a change. Call on the loop. */
    public void endStreamsOfClusters() {
        open.stream()
                .filter(PeerStream::isOfAnotherCluster)
                .toList()
                .forEach(stream ->
                        stream.end("The links, the buckets, the users or the level of that cluster have changed."));
    }

    /** Ends all streams. Call on the loop. */
    public void endStreams() {
        new ArrayList<>(open).forEach(stream -> stream.end(ConnectionEnd.SHUTTING_DOWN));
    }
}
