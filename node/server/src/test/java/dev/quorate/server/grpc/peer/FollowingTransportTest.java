package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.peer.PeerFixture.N1;
import static dev.quorate.server.grpc.peer.PeerFixture.N2;
import static dev.quorate.server.grpc.peer.PeerFixture.REQUEST;
import static dev.quorate.server.grpc.peer.StreamPolicy.DRAIN_TIMEOUT;
import static dev.quorate.server.grpc.peer.StreamPolicy.IDLE_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Clock;
import dev.quorate.server.grpc.TestContext;
import dev.quorate.server.grpc.peer.PeerFixture.Told;
import dev.quorate.server.grpc.peer.TwoLoopPeer.Arrival;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.CapturedLog;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The second of two loops, with real streams to a peer. The clocks of the streams and of the policy stand still unless a test moves them. */
class FollowingTransportTest {
    private static final PeerReply REPLY = PeerReply.Replicated.INSTANCE;

    private static final class StandingClock implements Clock {
        private volatile long nanos;

        void pass(Duration time) {
            nanos += time.toNanos();
        }

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public long wallMillis() {
            return 0;
        }
    }

    /** A request that has reached the peer. */
    private record Call(long id, long connection, Arrival arrival) {
        boolean isRelayed() {
            return arrival.loop() == 0;
        }
    }

    private final LinkedBlockingQueue<Throwable> defects = new LinkedBlockingQueue<>();
    private final NettyEventLoop firstLoop = new NettyEventLoop("n1", defects::add);
    private final TwoLoopPeer peer = new TwoLoopPeer(defects::add);
    private final StandingClock streamTime = new StandingClock();
    private final StandingClock policyTime = new StandingClock();
    private final LoopMetrics metrics = new LoopMetrics();
    private final Told told = new Told();
    private NettyEventLoop loop;
    private PeerGrpcTransport first;
    private PeerGrpcTransport own;
    private FollowingTransport transport;
    private long lastId;

    @BeforeEach
    void build() {
        firstLoop.addSiblings(1);
        loop = firstLoop.siblings().get(1);
        first = transportOf(firstLoop, new LoopMetrics());
        own = transportOf(loop, metrics);
        transport = new FollowingTransport(own, first, new StreamPolicy(policyTime));
    }

    private PeerGrpcTransport transportOf(NettyEventLoop on, LoopMetrics counted) {
        Capacity capacity = new Capacity(Capacity.DEFAULT_OPERATIONS, Capacity.DEFAULT_BYTES, counted);
        return new PeerGrpcTransport(TestContext.of(on, streamTime, capacity, counted), TwoLoopPeer.LIMITS);
    }

    @AfterEach
    void stop() throws Exception {
        run(firstLoop, first::stop);
        run(loop, own::stop);
        peer.kill();
        firstLoop.stop();
        peer.first.stop();
        assertThat(defects).isEmpty();
    }

    @Test
    void aFewRequestsGoThroughTheFirstLoopAndTheirAnswersBringThePeersTime() throws Exception {
        connect();

        Call call = call(REQUEST);
        complete(call);

        assertThat(call.isRelayed()).isTrue();
        assertThat(told.clusterMillis).isEqualTo(TwoLoopPeer.CLUSTER_MILLIS);
        assertThat(metric("peer_requests_relayed_total")).isOne();
        assertThat(metric("peer_streams_opened_total")).isZero();
        assertThat(metric("peers_reachable")).isOne();
    }

    @Test
    void eachPingIsForTheLoopThatServesTheRequestsOnBothWays() throws Exception {
        connect();
        assertPingNamesTheLoop();

        openByTraffic();
        Call direct = call(PeerRequest.Ping.INSTANCE);
        assertThat(direct.isRelayed()).isFalse();
        assertThat(direct.arrival.request()).isEqualTo(PeerRequest.Ping.INSTANCE);

        pass(IDLE_TIMEOUT);
        assertPingNamesTheLoop();
        complete(direct);
        pass(Duration.ZERO);
        assertPingNamesTheLoop();
    }

    @Test
    void aRequestThatWasRelayedBeforeTheStreamOpenedGetsItsAnswer() throws Exception {
        connect();
        Call before = call(REQUEST);

        openByTraffic();
        Call after = call(REQUEST);

        assertThat(after.connection).isNotEqualTo(before.connection);
        complete(after);
        complete(before);
        assertThat(metric("peer_streams_opened_total")).isOne();
        assertThat(metric("peer_streams_open")).isOne();
    }

    @Test
    void anIdleStreamClosesAfterItsLastAnswerAndNobodyTakesThatForAFailure() throws Exception {
        connect();
        openByTraffic();
        Call underWay = call(REQUEST);
        try (CapturedLog ofCaller = new CapturedLog(PeerConnector.class, loop::isCurrent);
                CapturedLog ofPeer =
                        new CapturedLog(PeerStream.class, peer.first.siblings().get(1)::isCurrent)) {
            pass(IDLE_TIMEOUT);
            assertThat(completed().isRelayed()).isTrue();
            assertThat(metric("peer_streams_open")).isOne();

            complete(underWay);
            pass(Duration.ZERO);
            await().until(() -> !peer.hasStreamOfSecondLoop());

            assertThat(ofCaller.lines()).isEmpty();
            assertThat(ofPeer.lines()).isEmpty();
        }
        assertThat(told.events).isEmpty();
        assertThat(metric("peer_streams_open")).isZero();
        assertThat(metric("peer_streams_closed_total")).isOne();
        assertThat(metric("peer_links_lost_total")).isZero();

        openByTraffic();
        assertThat(metric("peer_streams_opened_total")).isEqualTo(2);
    }

    @Test
    void aRequestThatIsNeverAnsweredFailsWithItsStreamInTheEnd() throws Exception {
        connect();
        openByTraffic();
        Call unanswered = call(REQUEST);

        pass(IDLE_TIMEOUT);
        pass(DRAIN_TIMEOUT.minusNanos(1));
        assertThat(told.events).isEmpty();
        pass(Duration.ofNanos(1));

        assertThat(told.events).containsExactly(new Told.Lost(N2, unanswered.connection));
        assertThat(isReachable()).isTrue();
    }

    @Test
    void newTrafficTakesAStreamThatWasAboutToClose() throws Exception {
        connect();
        openByTraffic();
        Call underWay = call(REQUEST);
        pass(IDLE_TIMEOUT);

        openByTraffic();

        assertThat(completed().connection).isEqualTo(underWay.connection);
        complete(underWay);
        assertThat(metric("peer_streams_closed_total")).isZero();
    }

    @Test
    void aMonitoredPeerHasAStreamWithoutTraffic() throws Exception {
        run(loop, () -> transport.monitor(List.of(N2)));
        connect();
        awaitOwnStream();

        pass(IDLE_TIMEOUT.multipliedBy(10));
        assertThat(completed().isRelayed()).isFalse();

        run(loop, () -> transport.monitor(List.of()));
        pass(IDLE_TIMEOUT);
        assertThat(metric("peer_streams_open")).isZero();
    }

    /** As release 1.3.0. Its first loop would answer a relayed ping for a loop that hangs. */
    @Test
    void aPeerThatRoutesNoPingsKeepsItsStream() throws Exception {
        peer.routesPings = false;
        connect();
        awaitOwnStream();

        pass(IDLE_TIMEOUT.multipliedBy(10));

        assertThat(completed().isRelayed()).isFalse();
        assertThat(metric("peer_streams_closed_total")).isZero();
    }

    @Test
    void aRestartFailsTheRequestsOnBothWaysAndTheStreamReturnsAtOnce() throws Exception {
        connect();
        Call relayed = call(REQUEST);
        openByTraffic();
        Call direct = call(REQUEST);

        peer.kill();
        awaitLossOf(relayed, direct);
        assertThat(isReachable()).isFalse();

        peer.start();
        awaitOwnStream();
        assertThat(completed().isRelayed()).isFalse();
    }

    @Test
    @Tag("full")
    void aPeerThatIsCutOffBecomesUnreachableThroughTheFirstLoopToo() throws Exception {
        connect();
        peer.cutOff = true;
        Call relayed = call(REQUEST);

        streamTime.pass(Duration.ofSeconds(2));
        await().until(() -> !isReachable());
        assertThat(ask(() -> transport.unreachableBecause(N2))).contains("has not answered");
        assertThat(ask(() -> transport.send(N2, ++lastId, REQUEST, Patience.LIMIT)))
                .isEqualTo(PeerTransport.NOT_SENT);
        streamTime.pass(Duration.ofSeconds(10));
        awaitLossOf(relayed);

        peer.cutOff = false;
        await().until(this::isReachable);
        assertThat(completed().isRelayed()).isTrue();
    }

    @Test
    @Tag("full")
    void aStreamThatCannotOpenLeavesTheRequestsWithTheFirstLoopButNoBusyLineExcusesThePeer() throws Exception {
        peer.secondLoopIsMute = true;
        connect();
        run(loop, () -> transport.monitor(List.of(N2)));
        await().until(() -> ask(() -> own.hasTried(N2)));

        assertThat(isReachable()).isTrue();
        assertPingNamesTheLoop();
        Call waiting = call(REQUEST);
        peer.receiving = true;
        complete(waiting);
        assertThat(told.busyLines).isEmpty();
    }

    @Test
    void aBusyLineCountsForALoopThatWaitsBehindItAndOpensItsStream() throws Exception {
        connect();
        peer.receiving = true;
        peer.announce(99);
        await().until(() -> told.share == 99);
        assertThat(told.busyLines).isEmpty();

        complete(call(REQUEST));

        assertThat(told.busyLines).contains(N2);
        awaitOwnStream();
    }

    @Test
    void thePeersShareArrivesOnBothWays() throws Exception {
        connect();
        peer.announce(0);
        await().until(() -> told.share == 0);

        openByTraffic();
        peer.announce(40);
        await().until(() -> told.share == 40);

        pass(IDLE_TIMEOUT);
        peer.announce(100);
        await().until(() -> told.share == 100);
    }

    @Test
    void aPingThatTheFirstLoopCannotSendGetsNoAnswer() throws Exception {
        connect();
        long gone = completed().connection + 1_000_000;
        long tag = 1L << FollowingTransport.ID_BITS;

        run(firstLoop, () -> {
            first.relay(N2, gone, tag | 101, new PeerRequest.LoopPing(1), Patience.LIMIT, false);
            first.relay(N2, gone, tag | 102, REQUEST, Patience.LIMIT, false);
        });

        assertThat(nextEvent()).isEqualTo(new Told.Reply(N2, gone, 102, PeerReply.Refused.OVERLOADED));
    }

    private void connect() throws Exception {
        peer.start();
        run(loop, () -> own.start(PeerFixture.identity(N1), told, new TreeMap<>(), List.of()));
        PeerRoute route = new PeerRoute(List.of(peer.address), true);
        run(
                firstLoop,
                () -> first.start(PeerFixture.identity(N1), new Told(), new TreeMap<>(Map.of(N2, route)), List.of()));
        await().until(this::isReachable);
    }

    /** Each request gets its answer, on whichever way it went. */
    private void openByTraffic() throws Exception {
        for (int sent = 0; sent < 2 * StreamPolicy.STEADY_REQUESTS; sent++) {
            completed();
        }
        awaitOwnStream();
        assertThat(completed().isRelayed()).isFalse();
    }

    private void awaitOwnStream() {
        await().until(() -> ask(() -> own.reachable(N2)));
    }

    private void assertPingNamesTheLoop() throws Exception {
        Call ping = call(PeerRequest.Ping.INSTANCE);
        assertThat(ping.isRelayed()).isTrue();
        assertThat(ping.arrival.request()).isEqualTo(new PeerRequest.LoopPing(1));
        complete(ping);
    }

    private void awaitLossOf(Call... calls) {
        for (Call call : calls) {
            await().until(() -> told.events.contains(new Told.Lost(N2, call.connection)));
        }
        told.events.clear();
    }

    private Call call(PeerRequest request) throws Exception {
        long id = ++lastId;
        long connection = ask(() -> transport.send(N2, id, request, Patience.LIMIT));
        assertThat(connection).isPositive();
        return new Call(id, connection, peer.next());
    }

    /** The answer must come on the connection of its request, or core would drop it (rules.md A13). */
    private void complete(Call call) throws InterruptedException {
        call.arrival.answer().accept(REPLY);
        assertThat(nextEvent()).isEqualTo(new Told.Reply(N2, call.connection, call.id, REPLY));
    }

    private Call completed() throws Exception {
        Call call = call(REQUEST);
        complete(call);
        return call;
    }

    private Object nextEvent() throws InterruptedException {
        return told.events.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private void pass(Duration time) throws Exception {
        run(loop, () -> {
            policyTime.pass(time);
            transport.review();
        });
    }

    private boolean isReachable() throws Exception {
        return ask(() -> transport.reachable(N2));
    }

    private long metric(String name) throws Exception {
        return ask(() -> metrics.value(name));
    }

    private <T> T ask(Supplier<T> question) throws Exception {
        return loop.ask(Patience.LIMIT, question);
    }

    private static void run(NettyEventLoop on, Runnable task) throws Exception {
        on.ask(Patience.LIMIT, () -> {
            task.run();
            return true;
        });
    }
}
