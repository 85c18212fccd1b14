package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.peer.PeerFixture.REQUEST;
import static dev.quorate.server.grpc.peer.StreamPolicy.IDLE_TIMEOUT;
import static dev.quorate.server.grpc.peer.StreamPolicy.MAX_OPENINGS_PER_SECOND;
import static dev.quorate.server.grpc.peer.StreamPolicy.STEADY_REQUESTS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.ChangeFilter;
import dev.quorate.core.peer.Compared;
import dev.quorate.core.peer.ListedChange;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.ManualTime;
import dev.quorate.core.runtime.Strain;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StreamPolicyTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final KeyHash HASH = KeyHash.firstOf(0, 1);
    private static final PeerRequest FEED_POLL = new PeerRequest.ChangePage(
            new ChangeFilter(1, Bytes.utf8(""), HASH, HASH, false), 1, PeerRequest.ChangePage.AT_END, 0, 1, false);

    private final ManualTime time = new ManualTime();
    private final StreamPolicy policy = new StreamPolicy(time);
    private final StreamPolicy.Demand demand = policy.newDemand();

    @Test
    void aBurstNeedsAStreamForAMinute() {
        for (int sent = 1; sent < STEADY_REQUESTS; sent++) {
            assertThat(demand.record(REQUEST)).isFalse();
        }
        assertThat(demand.needsStream()).isFalse();

        assertThat(demand.record(REQUEST)).isTrue();
        time.pass(IDLE_TIMEOUT.minusNanos(1));
        assertThat(demand.needsStream()).isTrue();
        time.pass(Duration.ofNanos(1));
        assertThat(demand.needsStream()).isFalse();
    }

    @Test
    void twoRequestsASecondKeepAStreamAllTheTime() {
        sendEvery(Duration.ofMillis(500), StreamPolicy.WINDOW, REQUEST);

        assertThat(sendEvery(Duration.ofMillis(500), HOUR, REQUEST)).isEqualTo(7200);
    }

    @Test
    void oneRequestASecondNeitherOpensAStreamNorKeepsOne() {
        assertThat(sendEvery(Duration.ofSeconds(1), HOUR, REQUEST)).isZero();

        demand.renew();
        assertThat(sendEvery(Duration.ofSeconds(1), HOUR, REQUEST)).isEqualTo(IDLE_TIMEOUT.toSeconds());
    }

    @Test
    void requestsOfLongAgoDelayAStreamByOneCountAtMost() {
        demand.record(REQUEST);
        time.pass(HOUR);

        IntStream.range(1, 2 * STEADY_REQUESTS).forEach(sent -> demand.record(REQUEST));

        assertThat(demand.needsStream()).isTrue();
    }

    @Test
    void pollsThatGoToAllMembersAreNoSteadyTraffic() {
        List<PeerRequest> polls = List.of(
                FEED_POLL,
                new PeerRequest.CompareRoots(1, List.of()),
                new PeerRequest.VouchForSpans(List.of(new PeerRequest.SpanAsked(0, 1, null))));

        assertThat(polls)
                .allSatisfy(poll -> assertThat(sendEvery(Duration.ofMillis(100), HOUR, poll))
                        .isZero());
    }

    @Test
    void theFeedsOfManyConsumersAre() {
        assertThat(sendEvery(Duration.ofMillis(10), StreamPolicy.WINDOW, FEED_POLL))
                .isPositive();
    }

    @Test
    void pingsNeverAre() {
        assertThat(sendEvery(Duration.ofMillis(1), IDLE_TIMEOUT, PeerRequest.Ping.INSTANCE))
                .isZero();
    }

    @Test
    void oneLargeValueIs() {
        Key key = new Key(1, Bytes.utf8("k"));

        assertThat(demand.record(PeerRequest.Replicate.of(key, LargeObject.of(1 << 20), PeerRequest.Cause.HINT, 1)))
                .isTrue();
    }

    @Test
    void aLargeValueIsAlsoAfterRequestsOfLongAgo() {
        demand.record(REQUEST);
        time.pass(HOUR);

        oneLargeValueIs();
    }

    @Test
    void answersWeighAsTheirValuesDo() {
        Key key = new Key(1, Bytes.utf8("k"));
        VersionedObject large = LargeObject.of(1 << 20);
        List<PeerReply> replies = List.of(
                new PeerReply.ReadReply(large),
                new PeerReply.RangeSynced(
                        List.of(new Compared.KeyedObject(key, large)), List.of(), HASH, null, false, Strain.NONE),
                new PeerReply.ChangesListed(
                        List.of(new ListedChange(1, key, large, true)),
                        PeerRequest.ChangePage.AT_END,
                        true,
                        1,
                        1,
                        false));

        assertThat(replies).allMatch(reply -> demand.record(StreamPolicy.weightOf(reply)));
        assertThat(StreamPolicy.weightOf(new PeerReply.ReadReply(LargeObject.of(1000))))
                .isZero();
    }

    @Test
    void aLoopOpensOnlySoManyStreamsASecond() {
        for (int second = 0; second < 3; second++) {
            assertThat(IntStream.range(0, 300)
                            .filter(peer -> policy.tryOpening())
                            .count())
                    .isEqualTo(MAX_OPENINGS_PER_SECOND);
            time.pass(Duration.ofMillis(999));
            assertThat(policy.tryOpening()).isFalse();
            time.pass(Duration.ofMillis(1));
        }
    }

    /** Returns after how many of the requests a stream was needed. */
    private long sendEvery(Duration interval, Duration during, PeerRequest request) {
        long needed = 0;
        for (long left = during.dividedBy(interval); left > 0; left--) {
            demand.record(request);
            needed += demand.needsStream() ? 1 : 0;
            time.pass(interval);
        }
        return needed;
    }
}
