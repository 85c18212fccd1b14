package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.peer.PeerFixture.N1;
import static dev.quorate.server.grpc.peer.PeerFixture.N2;
import static dev.quorate.server.grpc.peer.PeerFixture.REQUEST;
import static dev.quorate.server.grpc.peer.StreamPolicy.DRAIN_TIMEOUT;
import static dev.quorate.server.grpc.peer.StreamPolicy.IDLE_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Clock;
import dev.quorate.server.grpc.TestContext;
import dev.quorate.server.grpc.peer.PeerFixture.Told;
import dev.quorate.server.grpc.peer.TwoLoopPeer.Arrival;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
    private final LoopMetrics firstMetrics = new LoopMetrics();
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
        first = transportOf(firstLoop, firstMetrics);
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
    void eachRequestIsForTheMatchingLoopOnBothWays() throws Exception {
        connect();
        assertPingNamesTheLoop();
        for (PeerRequest request :
                List.of(REQUEST, new PeerRequest.AskHintCredits(1, 1), new PeerRequest.AskLinkBacklog(2))) {
            Call relayed = call(request);
            assertThat(relayed.isRelayed()).isTrue();
            assertThat(relayed.arrival.forLoop()).isOne();
            complete(relayed);
        }

        openByTraffic();
        Call direct = call(PeerRequest.Ping.INSTANCE);
        assertThat(direct.isRelayed()).isFalse();
        assertThat(direct.arrival.forLoop()).isOne();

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
        pass(IDLE_TIMEOUT);
        assertThat(completed().isRelayed()).isTrue();
        assertThat(metric("peer_streams_open")).isOne();

        complete(underWay);
        pass(Duration.ZERO);
        await().until(() -> !peer.hasStreamOfSecondLoop());

        assertThat(isReachable()).isTrue();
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
        int streams = peer.streams.get();
        await("another attempt to connect").until(() -> peer.streams.get() > streams);

        peer.cutOff = false;
        await().until(this::isReachable);
        assertThat(completed().isRelayed()).isTrue();
    }

    @Test
    void aStreamThatCannotOpenLeavesTheRequestsWithTheFirstLoopButNoBusyLineExcusesThePeer() throws Exception {
        peer.secondLoopRefuses = true;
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
    void aRequestThatTheFirstLoopCannotSendIsUnsentAndGetsNoAnswer() throws Exception {
        connect();
        PeerRequest fillsTheQueue = write((int) TwoLoopPeer.LIMITS.queueBytes());

        whileFirstLoopStands(() -> {
            transport.send(N2, 101, write(TwoLoopPeer.LIMITS.messageBytes() + 1), Patience.LIMIT);
            transport.send(N2, 102, fillsTheQueue, Patience.LIMIT);
            transport.send(N2, 103, REQUEST, Patience.LIMIT);
        });

        assertThat(nextEvent()).isEqualTo(new Told.Unsent(N2, 101, PeerTransport.TOO_LARGE));
        assertThat(nextEvent()).isEqualTo(new Told.Unsent(N2, 103, PeerTransport.NOT_SENT));
    }

    @Test
    void theWaitForTheFirstLoopCountsAgainstTheTimeout() throws Exception {
        connect();

        whileFirstLoopStands(() -> {
            transport.send(N2, 101, REQUEST, Duration.ofMillis(100));
            transport.send(N2, 102, REQUEST, Duration.ofMillis(130));
            streamTime.pass(Duration.ofMillis(100));
        });

        assertThat(peer.next().timeout()).isEqualTo(Duration.ofMillis(30));
        assertThat(nextEvent()).isEqualTo(new Told.Unsent(N2, 101, PeerTransport.NOT_SENT));
    }

    @Test
    void aRelayedRequestMayBeDeferredAndHurried() throws Exception {
        connect();
        CompletableFuture<Long> sentInThatPass = new CompletableFuture<>();

        whileFirstLoopStands(() -> {
            transport.sendDeferred(N2, 101, REQUEST, Patience.LIMIT);
            transport.hurry(N2);
            firstLoop.execute(() -> firstLoop.atEndOfPass(
                    () -> sentInThatPass.complete(firstMetrics.value("peer_requests_sent_total"))));
        });

        assertThat(sentInThatPass).succeedsWithin(Patience.LIMIT).isEqualTo(1L);
        assertThat(firstLoop.ask(Patience.LIMIT, () -> firstMetrics.value("peer_requests_deferred_total")))
                .isOne();
        assertThat(peer.next().request()).isEqualTo(REQUEST);
    }

    @Test
    void largeAnswersOpenAStreamAndKeepIt() throws Exception {
        connect();

        readLargeValue();
        assertThat(metric("peer_streams_opened_total")).isOne();
        awaitOwnStream();
        pass(IDLE_TIMEOUT.minusNanos(1));
        assertThat(readLargeValue().isRelayed()).isFalse();
        pass(IDLE_TIMEOUT.minusNanos(1));

        assertThat(metric("peer_streams_closed_total")).isZero();
    }

    @Test
    void aBusyLineDoesNotCountForARequestWhoseDeadlineHasPassed() throws Exception {
        connect();
        call(REQUEST, Duration.ofSeconds(5));
        pass(Duration.ofSeconds(4));
        completed();
        pass(Duration.ofSeconds(1));

        announceBusyLine(99);

        assertThat(told.busyLines).isEmpty();
        assertThat(metric("peer_streams_opened_total")).isZero();
    }

    @Test
    void anOwnStreamIsOpenedForTheKnownNumberOfThePeersLoops() throws Exception {
        peer.claimedLoops = 4;
        connect();

        run(loop, () -> transport.monitor(List.of(N2)));
        awaitOwnStream();

        assertThat(peer.streams).hasValue(2);
    }

    @Test
    void aMemberThatLeavesLosesBothStreams() throws Exception {
        connect();
        Call relayed = call(REQUEST);
        openByTraffic();
        Call direct = call(REQUEST);

        run(firstLoop, () -> first.partFrom(N2));
        awaitLossOf(relayed, direct);
        await().until(() -> !peer.hasStreamOfSecondLoop());
        pass(Duration.ZERO);

        assertThat(ask(() -> transport.send(N2, ++lastId, REQUEST, Patience.LIMIT)))
                .isEqualTo(PeerTransport.NOT_SENT);
        assertThat(metric("peers_reachable")).isZero();
        assertThat(metric("peer_streams_opened_total")).isOne();
    }

    @Test
    void theOwnStreamFollowsThePeerToAnotherAddress() throws Exception {
        connect();
        openByTraffic();
        Call direct = call(REQUEST);

        peer.kill();
        await().until(() -> told.events.contains(new Told.Lost(N2, direct.connection)));
        peer.startElsewhere();
        run(firstLoop, () -> first.meet(new TreeMap<>(Map.of(N2, new PeerRoute(List.of(peer.address()), true)))));
        awaitOwnStream();

        assertThat(call(REQUEST).isRelayed()).isFalse();
    }

    private static PeerRequest write(int valueBytes) {
        return PeerRequest.Replicate.of(
                new Key(1, Bytes.utf8("k")), LargeObject.of(valueBytes), PeerRequest.Cause.HINT, 1);
    }

    private Call readLargeValue() throws Exception {
        Call call = call(REQUEST);
        call.arrival.answer().accept(new PeerReply.ReadReply(LargeObject.of(512 << 10)));
        assertThat(nextEvent()).isInstanceOf(Told.Reply.class);
        return call;
    }

    /** Returns when the loop has heard of it. The share, which must be a new one, comes just before in the same message. */
    private void announceBusyLine(int share) throws Exception {
        peer.receiving = true;
        peer.announce(share);
        await().until(() -> told.share == share);
        CompletableFuture<Void> passedOn = new CompletableFuture<>();
        firstLoop.execute(() -> loop.execute(() -> passedOn.complete(null)));
        passedOn.join();
    }

    /** Runs the task on the second loop. The first one then gets all its requests in one pass. */
    private void whileFirstLoopStands(Runnable task) throws Exception {
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        firstLoop.execute(goOn::join);
        try {
            run(loop, task);
        } finally {
            goOn.complete(null);
        }
    }

    private void connect() throws Exception {
        peer.start();
        run(loop, () -> own.start(PeerFixture.identity(N1), told, new TreeMap<>(), List.of()));
        PeerRoute route = new PeerRoute(List.of(peer.address()), true);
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
        assertThat(ping.arrival.forLoop()).isOne();
        complete(ping);
    }

    private void awaitLossOf(Call... calls) {
        for (Call call : calls) {
            await().until(() -> told.events.contains(new Told.Lost(N2, call.connection)));
        }
        told.events.clear();
    }

    private Call call(PeerRequest request) throws Exception {
        return call(request, Patience.LIMIT);
    }

    private Call call(PeerRequest request, Duration timeout) throws Exception {
        long id = ++lastId;
        long connection = ask(() -> transport.send(N2, id, request, timeout));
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
