package dev.quorate.core.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PeerCallsTest {
    private static final NodeId PEER = new NodeId(2);
    private static final NodeId OTHER = new NodeId(3);
    private static final PeerRequest READ = PeerRequest.Read.ofOwner(new Key(1, Bytes.utf8("k")), 1);
    private static final Duration LONG = Duration.ofSeconds(2);

    private record Sent(NodeId to, long id, PeerRequest request, long connection) {}

    private final ManualTime time = new ManualTime();
    private final List<Sent> sent = new ArrayList<>();
    private final List<Object> outcomes = new ArrayList<>();
    private long connection = 1;
    private boolean connectionUp = true;

    private final PeerTransport transport = new PeerTransport() {
        @Override
        public boolean reachable(NodeId peer) {
            return connectionUp;
        }

        @Override
        public String unreachableBecause(NodeId peer) {
            return connectionUp ? "" : "cut by the test";
        }

        @Override
        public long send(NodeId peer, long operationId, PeerRequest request, Duration timeout) {
            if (!connectionUp) {
                return NOT_SENT;
            }
            sent.add(new Sent(peer, operationId, request, connection));
            return connection;
        }
    };

    private final PeerCalls calls = new PeerCalls(transport, new DeadlineWheel(time, time), time, time);

    private void ask(NodeId peer, Duration timeout) {
        calls.call(peer, READ, timeout, new PeerCalls.Waiter() {
            @Override
            public void answered(PeerReply reply) {
                outcomes.add(reply);
            }

            @Override
            public void failed(PeerCalls.CallFailure failure) {
                outcomes.add(failure);
            }
        });
    }

    private void answer(Sent request) {
        PeerReply reply =
                request.request() instanceof PeerRequest.Ping ? PeerReply.Pong.INSTANCE : new PeerReply.ReadReply(null);
        calls.onReply(request.to(), request.connection(), request.id(), reply);
    }

    private Sent last() {
        return sent.get(sent.size() - 1);
    }

    private long pings() {
        return sent.stream()
                .filter(message -> message.request() instanceof PeerRequest.Ping)
                .count();
    }

    @Test
    void aSilentPeerIsAvoidedWithinASecond() {
        ask(PEER, LONG);
        time.pass(Duration.ofMillis(550));
        assertThat(calls.reachable(PEER)).isTrue();
        time.pass(Duration.ofMillis(200));
        assertThat(calls.reachable(PEER)).isFalse();
        assertThat(calls.unreachableBecause(PEER)).contains("does not answer");
        assertThat(calls.reachable(OTHER)).as("a peer without requests").isTrue();
    }

    @Test
    void aRequestThatTurnsOutUnsentEndsOnceAndIsNoSignOfLife() {
        ask(PEER, LONG);
        time.pass(Duration.ofSeconds(3));
        outcomes.clear();

        for (long reason : List.of(PeerTransport.NOT_SENT, PeerTransport.TOO_LARGE)) {
            ask(PEER, LONG);
            calls.onUnsent(last().id(), reason);
            calls.onUnsent(last().id(), reason);
            assertThat(calls.reachable(PEER)).isFalse();
        }
        time.pass(Duration.ofSeconds(3));

        assertThat(outcomes)
                .containsExactly(
                        PeerCalls.CallFailure.NOT_SENT, new PeerReply.Refused(PeerReply.Refusal.RECORD_TOO_LARGE));
    }

    @Test
    void aSilentPeerIsUsedAgainOnceItAnswersAPing() {
        ask(PEER, LONG);
        time.pass(Duration.ofSeconds(3));
        assertThat(calls.reachable(PEER)).isFalse();
        assertThat(pings()).as("one each 200 ms, not more").isBetween(10L, 15L);
        answer(last());
        assertThat(calls.reachable(PEER)).isTrue();
        assertThat(calls.unreachableBecause(PEER)).isEmpty();
    }

    @Test
    void aPeerThatIsOnlyBusyAnswersPingsAndStaysInUse() {
        ask(PEER, LONG);
        for (int i = 0; i < 12; i++) {
            time.pass(Duration.ofMillis(150));
            if (last().request() instanceof PeerRequest.Ping) {
                answer(last());
            }
            assertThat(calls.reachable(PEER)).isTrue();
        }
        assertThat(outcomes).as("the request itself still waits").isEmpty();
    }

    @Test
    void aPeerWhoseLineIsBusyIsNeitherSilentNorQuiet() {
        calls.pingAtOnce(List.of(PEER));
        answer(last());
        ask(PEER, LONG);
        keepLineBusy(PEER, Duration.ofSeconds(5));
        assertThat(calls.reachable(PEER)).isTrue();
        assertThat(calls.isQuiet(PEER)).isFalse();
    }

    @Test
    void backgroundWorkWaitsForABusyLineAndAClientDoesNot() {
        ask(PEER, LONG);
        askForCredits();
        Sent background = last();
        keepLineBusy(PEER, Duration.ofSeconds(20));
        assertThat(outcomes).containsExactly(PeerCalls.CallFailure.TIMEOUT);
        answer(background);
        assertThat(outcomes).hasSize(2).last().isInstanceOf(PeerReply.class);
    }

    @Test
    void backgroundWorkTimesOutOnceItsLineStandsStill() {
        askForCredits();
        keepLineBusy(PEER, Duration.ofSeconds(5));
        assertThat(outcomes).isEmpty();
        keepLineBusy(OTHER, LONG.multipliedBy(2));
        assertThat(outcomes).containsExactly(PeerCalls.CallFailure.TIMEOUT);
        assertThat(calls.reachable(PEER)).isFalse();
    }

    @Test
    void aLineThatStaysBusyDoesNotKeepACallForEver() {
        askForCredits();
        keepLineBusy(PEER, PeerCalls.MAX_WAIT_FOR_LINE.plus(LONG.multipliedBy(2)));
        assertThat(outcomes).containsExactly(PeerCalls.CallFailure.TIMEOUT);
    }

    private void askForCredits() {
        calls.call(PEER, new PeerRequest.AskHintCredits(1, 1), LONG, outcomes::add, outcomes::add);
    }

    private void keepLineBusy(NodeId peer, Duration duration) {
        for (long millis = 0; millis < duration.toMillis(); millis += 20) {
            time.pass(Duration.ofMillis(20));
            calls.onLineBusy(peer);
        }
    }

    @Test
    void shortTimeoutsDoNotHideASilence() {
        for (int i = 0; i < 8; i++) {
            ask(PEER, Duration.ofMillis(50));
            time.pass(Duration.ofMillis(100));
        }
        assertThat(outcomes).contains(PeerCalls.CallFailure.TIMEOUT);
        assertThat(calls.reachable(PEER)).isFalse();
    }

    @Test
    void aLateAnswerStillShowsThatThePeerIsAlive() {
        ask(PEER, Duration.ofMillis(50));
        Sent slow = last();
        time.pass(Duration.ofMillis(800));
        assertThat(calls.reachable(PEER)).isFalse();
        answer(slow);
        assertThat(calls.reachable(PEER)).isTrue();
        assertThat(outcomes).containsExactly(PeerCalls.CallFailure.TIMEOUT);
    }

    @Test
    void aPeerWithoutRequestsIsNeverPinged() {
        ask(PEER, LONG);
        answer(last());
        time.pass(Duration.ofSeconds(60));
        assertThat(pings()).isZero();
        assertThat(calls.reachable(PEER)).isTrue();
    }

    @Test
    void aLongPauseOfThisNodeMakesNoPeerSilent() {
        ask(PEER, Duration.ofSeconds(20));
        time.stall(Duration.ofSeconds(5));
        assertThat(calls.reachable(PEER))
                .as("its answer may be waiting to be read")
                .isTrue();
        time.pass(Duration.ofMillis(900));
        assertThat(calls.reachable(PEER)).as("it has had enough time since").isFalse();
    }

    /** Its peers are probably as short of time as it is, and each of its passes is too short to count as a stall. */
    @Test
    void aNodeThatIsShortOfProcessorTimeWaitsLongerForItsPeers() {
        ask(PEER, Duration.ofSeconds(20));
        workInLongPasses(10);
        assertThat(calls.reachable(PEER)).isTrue();

        workInLongPasses(20);
        assertThat(calls.reachable(PEER)).isFalse();
    }

    /** Each pass takes 150 ms, so a timer of 25 ms is late by 125. */
    private void workInLongPasses(int passes) {
        for (int pass = 0; pass < passes; pass++) {
            calls.awakeClock().expectTimer(time.nanos(), time.nanos() + 25_000_000);
            time.stall(Duration.ofMillis(150));
        }
    }

    @Test
    void aLostLinkEndsItsCallsAndAnUnconfirmedSilence() {
        ask(PEER, LONG);
        time.pass(Duration.ofMillis(500));
        calls.onConnectionLost(PEER, 1);
        connection = 2;
        assertThat(outcomes).containsExactly(PeerCalls.CallFailure.CONNECTION_LOST);
        time.pass(Duration.ofSeconds(2));
        assertThat(calls.reachable(PEER)).isTrue();
    }

    @Test
    void aSilentPeerStaysSilentOnANewLink() {
        ask(PEER, LONG);
        time.pass(Duration.ofMillis(800));
        calls.onConnectionLost(PEER, 1);
        connectionUp = false;
        time.pass(Duration.ofSeconds(5));
        assertThat(calls.unreachableBecause(PEER)).isEqualTo("cut by the test");
        connectionUp = true;
        connection = 2;
        assertThat(calls.reachable(PEER)).isFalse();
        time.pass(Duration.ofMillis(400));
        assertThat(last().connection()).isEqualTo(2);
        answer(last());
        assertThat(calls.reachable(PEER)).isTrue();
    }

    @Test
    void theFailureDetectorIsAskedAsWell() {
        calls.consult(new PeerCalls.Verdicts() {
            @Override
            public boolean usable(NodeId peer) {
                return !peer.equals(PEER);
            }

            @Override
            public String unusableBecause(NodeId peer) {
                return usable(peer) ? "" : "said to be down";
            }
        });
        assertThat(calls.reachable(PEER)).isFalse();
        assertThat(calls.unreachableBecause(PEER)).isEqualTo("said to be down");
        assertThat(calls.answering(PEER)).isTrue();
        assertThat(calls.reachable(OTHER)).isTrue();
    }

    @Test
    void anAnswerCountsOnlyOnTheLinkOfItsRequest() {
        ask(PEER, LONG);
        calls.onReply(PEER, 7, last().id(), new PeerReply.ReadReply(null));
        calls.onReply(OTHER, 1, last().id(), new PeerReply.ReadReply(null));
        assertThat(outcomes).isEmpty();
        answer(last());
        answer(last());
        assertThat(outcomes).hasSize(1);
    }

    @Test
    void aReadThatTimedOutCountsAgainstItsPeerOnlyForAWhile() {
        ask(PEER, Duration.ofMillis(100));
        time.pass(Duration.ofMillis(150));
        assertThat(percentKept()).isZero();
        answerFor(Duration.ofSeconds(2));
        assertThat(percentKept()).isEqualTo(100);
    }

    @ParameterizedTest
    @EnumSource(names = {"OVERLOADED", "NOT_READY"})
    void aQuickRefusalSendsReadsElsewhereForAWhile(PeerReply.Refusal refusal) {
        answerFor(Duration.ofSeconds(30));
        ask(PEER, LONG);
        calls.onReply(PEER, connection, last().id(), new PeerReply.Refused(refusal));
        assertThat(percentKept()).isZero();
        answerFor(Duration.ofSeconds(2));
        assertThat(percentKept()).isEqualTo(100);
    }

    private long percentKept() {
        return IntStream.range(0, 100)
                .filter(read -> !calls.prefers(OTHER, PEER))
                .count();
    }

    private void answerFor(Duration duration) {
        for (long millis = 0; millis < duration.toMillis(); millis += 100) {
            ask(OTHER, LONG);
            answer(last());
            ask(PEER, LONG);
            answer(last());
            time.pass(Duration.ofMillis(100));
        }
    }
}
