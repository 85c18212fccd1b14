package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.peer.PeerFixture.N2;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.server.config.Address;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.TestContext;
import dev.quorate.server.grpc.calls.Listening;
import dev.quorate.server.grpc.calls.SharedPort;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.tls.Port;
import dev.quorate.testing.FreePorts;
import dev.quorate.testing.Patience;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The services of n2 on two event loops behind one port. The test answers their requests. */
final class TwoLoopPeer implements ServerInterceptor {
    static final PeerLimits LIMITS = new PeerLimits(1 << 20, 8 << 20);
    static final long CLUSTER_MILLIS = 1_234_567;

    /**
     * @param loop at which its stream ends
     * @param forLoop the one that shall take it
     */
    record Arrival(int loop, int forLoop, PeerRequest request, Duration timeout, Consumer<PeerReply> answer) {}

    final NettyEventLoop first;
    final AtomicInteger streams = new AtomicInteger();
    /** The number in its greetings. */
    volatile int claimedLoops = 2;
    /** Its answers are lost, and its connections stay open. New streams fail: with a clock that stands, they would wait for their greeting for ever. */
    volatile boolean cutOff;
    /** No stream to the second loop can be opened. */
    volatile boolean secondLoopRefuses;
    /** Its answers say that a long request is arriving. */
    volatile boolean receiving;

    private int port = FreePorts.next();
    private final LinkedBlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
    private final List<Server> servers = new ArrayList<>();
    private final List<PeerGrpcService> services = new ArrayList<>();
    private volatile int share = 100;

    TwoLoopPeer(Consumer<Throwable> defects) {
        this.first = new NettyEventLoop("n2", defects);
        first.addSiblings(1);
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    void startElsewhere() throws IOException {
        port = FreePorts.next();
        start();
    }

    void start() throws IOException {
        SharedPort shared = new SharedPort();
        for (NettyEventLoop loop : List.of(first.siblings().get(1), first)) {
            ServerContext context = TestContext.of(loop, new LoopMetrics());
            PeerGrpcService service = new PeerGrpcService(
                    context,
                    LIMITS,
                    PeerFixture.identity(N2),
                    (named, from, request, timeout, answer) -> arrivals.add(new Arrival(
                            loop.index(), named, request, timeout, reply -> loop.execute(() -> answer.accept(reply)))),
                    (from, ring) -> {},
                    new PeerGrpcService.AnswerHeader(() -> 0, () -> share, () -> CLUSTER_MILLIS),
                    Optional.empty());
            services.add(service);
            servers.add(Listening.builder(Port.PEER, new Address("127.0.0.1", port), loop, context.security())
                    .channelFactory(shared.listenerOf(loop))
                    .addService(service)
                    .intercept(this)
                    .build()
                    .start());
        }
    }

    /** Resets its connections. */
    void kill() throws InterruptedException {
        servers.forEach(Server::shutdownNow);
        for (Server server : servers) {
            server.awaitTermination();
        }
        servers.clear();
        services.clear();
    }

    Arrival next() throws InterruptedException {
        return arrivals.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Sends a message on each stream at once. */
    void announce(int percent) {
        share = percent;
        services.forEach(service -> service.context.loop().execute(service::shareChanged));
    }

    boolean hasStreamOfSecondLoop() throws Exception {
        PeerGrpcService service = services.get(0);
        return service.context.loop().ask(Patience.LIMIT, () -> service.streamOf(PeerFixture.N1, 1) != null);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        streams.incrementAndGet();
        if (cutOff || (secondLoopRefuses && !first.isCurrent())) {
            call.close(Status.UNAVAILABLE, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        ServerCall<Q, A> changed = new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(A message) {
                AnswerBatch batch = (AnswerBatch) message;
                batch.receiving = receiving;
                if (batch.greeting != null) {
                    batch.greeting =
                            batch.greeting.toBuilder().setLoops(claimedLoops).build();
                }
                if (!cutOff) {
                    super.sendMessage(message);
                }
            }
        };
        return next.startCall(changed, headers);
    }
}
