package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.peer.PeerFixture.N1;
import static dev.quorate.server.grpc.peer.PeerFixture.N2;
import static dev.quorate.server.grpc.peer.PeerFixture.REQUEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Clock;
import dev.quorate.server.config.Address;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.TestContext;
import dev.quorate.server.grpc.calls.Listening;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.tls.Port;
import dev.quorate.testing.Patience;
import io.grpc.Server;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Both ends of a stream. Their clock advances at each reading, so a message of several frames seems to cross a slow line. */
class SlowArrivalTest implements Clock {
    private static final PeerLimits LIMITS = new PeerLimits(4 << 20, 8 << 20);
    private static final PeerRequest LARGE_REQUEST =
            PeerRequest.Replicate.of(new Key(1, Bytes.utf8("k")), LargeObject.of(1 << 20), PeerRequest.Cause.CLIENT, 1);

    private final LinkedBlockingQueue<Throwable> defects = new LinkedBlockingQueue<>();
    private final NettyEventLoop loop = new NettyEventLoop("test", defects::add);
    private final PeerFixture.Told told = new PeerFixture.Told();
    private final AtomicLong nanos = new AtomicLong();
    private final PeerGrpcTransport transport = new PeerGrpcTransport(context(), LIMITS);
    private volatile long stepNanos;
    private volatile PeerReply reply = PeerReply.Replicated.INSTANCE;
    private Server server;

    @BeforeEach
    void connect() throws Exception {
        ServerContext context = context();
        server = Listening.builder(Port.PEER, new Address("127.0.0.1", 0), loop, context.security())
                .addStreamTracerFactory(PeerGrpcService.arrivalTracers(this))
                .addService(new PeerGrpcService(
                        context,
                        LIMITS,
                        PeerFixture.identity(N2),
                        (named, from, request, timeout, answer) -> answer.accept(reply),
                        (from, ring) -> {},
                        new PeerGrpcService.AnswerHeader(() -> 0, () -> 100, () -> 0),
                        Optional.empty()))
                .build()
                .start();
        PeerRoute route = new PeerRoute(List.of("127.0.0.1:" + server.getPort()), true);
        loop.ask(Patience.LIMIT, () -> {
            transport.start(PeerFixture.identity(N1), told, new TreeMap<>(Map.of(N2, route)), List.of());
            return true;
        });
        await().until(() -> loop.ask(Patience.LIMIT, () -> transport.reachable(N2)));
        stepNanos = SlowArrival.REPORT_INTERVAL.toNanos();
    }

    @AfterEach
    void stop() throws Exception {
        loop.ask(Patience.LIMIT, () -> {
            transport.stop();
            return true;
        });
        server.shutdownNow();
        loop.stop();
        assertThat(defects).isEmpty();
    }

    @Test
    void theSenderOfASlowRequestLearnsThatItIsArriving() throws Exception {
        call(LARGE_REQUEST);
        assertThat(told.busyLines).contains(N2);
    }

    @Test
    void aSlowAnswerShowsThatTheLineIsBusy() throws Exception {
        reply = new PeerReply.ReadReply(LargeObject.of(1 << 20));
        call(REQUEST);
        assertThat(told.busyLines).contains(N2);
    }

    @Test
    void smallMessagesDoNotMakeALineBusy() throws Exception {
        call(REQUEST);
        call(REQUEST);
        assertThat(told.busyLines).isEmpty();
    }

    @Test
    void aLargeMessageOnAFastLineDoesNotEither() throws Exception {
        stepNanos = 0;
        call(LARGE_REQUEST);
        assertThat(told.busyLines).isEmpty();
    }

    private void call(PeerRequest request) throws Exception {
        loop.ask(Patience.LIMIT, () -> transport.send(N2, 1, request, Patience.LIMIT));
        assertThat(told.events.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(PeerFixture.Told.Reply.class);
    }

    private ServerContext context() {
        LoopMetrics metrics = new LoopMetrics();
        return TestContext.of(
                loop, this, new Capacity(Capacity.DEFAULT_OPERATIONS, Capacity.DEFAULT_BYTES, metrics), metrics);
    }

    @Override
    public long nanos() {
        return nanos.addAndGet(stepNanos);
    }

    @Override
    public long wallMillis() {
        return 0;
    }
}
