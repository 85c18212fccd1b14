package dev.quorate.core.gc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ManualCluster;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.world.SimMetrics;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The polled member is the node itself, whose answers the test gives. */
class SpanPollTest {
    private static final NodeId SELF = new NodeId(1);
    private static final long RING_TO_PASS = 7;
    private static final Span LEFT = new Span(0, 63);
    private static final Span RIGHT = new Span(64, 127);

    private final ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.OVERWRITE_SEEN);
    private final List<PeerRequest.VouchForSpans> requests = new ArrayList<>();
    private final ArrayDeque<Consumer<PeerReply>> open = new ArrayDeque<>();
    private final Outsiders first = new Outsiders();
    private final Outsiders confirmed = new Outsiders();
    private final List<Boolean> ends = new ArrayList<>();

    @Test
    void eachSpanKeepsTheMomentOfItsOwnEventLoop() {
        voted(LEFT, 3);
        voted(RIGHT, 900);
        confirm();
        answer(loop(4, RING_TO_PASS + 1, 0), loop(950, RING_TO_PASS + 1, 1));

        assertThat(requests.get(0).spans())
                .extracting(PeerRequest.SpanAsked::since)
                .containsExactly(moment(3), moment(900));
        assertThat(confirmed.of(LEFT).get(SELF).moment()).isEqualTo(moment(4));
        assertThat(confirmed.of(RIGHT).get(SELF).moment()).isEqualTo(moment(950));
        assertThat(ends).containsExactly(true);
    }

    @Test
    void aMemberIsAHolderOfTheSpansThatItDoesNotConfirm() {
        voted(LEFT, 0);
        voted(RIGHT, 0);
        confirm();
        answer(loop(1, RING_TO_PASS + 1, 1));

        assertThat(confirmed.of(LEFT)).isEmpty();
        assertThat(confirmed.of(RIGHT)).containsOnlyKeys(SELF);
    }

    @Test
    void aMemberIsAskedAgainWhileItStartsOrOneOfItsLoopsLacksTheLowWatermark() {
        voted(LEFT, 0);
        voted(RIGHT, 0);
        confirm();
        answer();
        cluster.pass(Duration.ofSeconds(6));
        answer(loop(0, RING_TO_PASS + 1, 0), loop(0, RING_TO_PASS, 1));
        cluster.pass(Duration.ofSeconds(6));
        assertThat(ends).isEmpty();

        answer(loop(0, RING_TO_PASS + 1, 0), loop(0, RING_TO_PASS + 1, 1));
        assertThat(ends).containsExactly(true);
    }

    @Test
    void aPollOfManySpansHasSeveralMessagesAndWaitsForAll() {
        IntStream.range(0, 1500).forEach(leaf -> voted(new Span(leaf, leaf), 0));
        confirm();
        answer(loop(0, RING_TO_PASS + 1, 0));
        assertThat(ends).isEmpty();
        answer(loop(0, RING_TO_PASS + 1, 0));

        assertThat(requests).extracting(request -> request.spans().size()).containsExactly(1024, 476);
        assertThat(first.spans())
                .filteredOn(span -> !confirmed.of(span).isEmpty())
                .containsExactly(new Span(0, 0), new Span(1024, 1024));
        assertThat(ends).containsExactly(true);
    }

    private void voted(Span span, long removals) {
        first.open(span);
        first.add(span, SELF, new Outsiders.EmptyVote(moment(removals), 0));
    }

    private void confirm() {
        LocalReplica local = cluster.node(SELF).core().shard().replica();
        MemberPoll members = new MemberPoll(local, (from, request, timeout, answer) -> {
            requests.add((PeerRequest.VouchForSpans) request);
            open.add(answer);
        });
        SpanPoll.toConfirm(members, first.spans(), first, RING_TO_PASS, confirmed)
                .askUntilAnswered(CollectionCounters.of(new SimMetrics()), ends::add);
    }

    private void answer(PeerReply.EmptySpans... loops) {
        open.remove().accept(new PeerReply.SpansVouched(List.of(loops)));
    }

    private static PeerReply.EmptySpans loop(long removals, long watermark, int emptyPosition) {
        return new PeerReply.EmptySpans(moment(removals), watermark, BitSet.valueOf(new long[] {1L << emptyPosition}));
    }

    private static Testimony.Moment moment(long removals) {
        return new Testimony.Moment(SELF, 1, removals);
    }
}
