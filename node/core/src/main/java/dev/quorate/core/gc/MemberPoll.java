package dev.quorate.core.gc;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.ClusterLink;
import dev.quorate.core.ring.RingState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Takes a step of a collection for this whole cluster, for a leader here or in a linked cluster. It keeps no state. Confined to the event loop. */
public record MemberPoll(LocalReplica local, OwnNode own) {
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /** For a leader in a linked cluster, which sends one batch at a time. All members must answer at once. {@code answer} is called once. */
    public void take(PeerRequest.OfCollection step, Duration timeout, Consumer<PeerReply> answer) {
        if (step instanceof PeerRequest.Vouch probe) {
            pollAndTake(step, Span.of(probe.keys()), probe.since(), timeout, answer);
        } else if (step instanceof PeerRequest.Collect purge) {
            pollAndTake(step, Span.of(purge.keys()), List.of(), timeout, answer);
        } else {
            take(step, new TreeMap<>(), timeout, silent -> {}, answer);
        }
    }

    private void pollAndTake(
            PeerRequest.OfCollection step,
            Span span,
            List<Testimony.Moment> since,
            Duration timeout,
            Consumer<PeerReply> answer) {
        NodeContext node = local.node();
        long deadlineNanos = node.clock().nanos() + timeout.toNanos();
        Outsiders outsiders = new Outsiders();
        SpanPoll.ofNonOwners(this, List.of(span), since, outsiders)
                .askOnce(
                        timeout.dividedBy(2),
                        () -> take(step, outsiders.of(span), node.timeUntil(deadlineNanos), silent -> {}, answer));
    }

    /**
     * {@code answer} is called once. If one holder does not answer a probe, that is refused.
     *
     * @param outsiders of the keys' span, which are not asked again
     * @param onSilence receives each holder that has not answered a probe
     */
    void take(
            PeerRequest.OfCollection step,
            Map<NodeId, Outsiders.EmptyVote> outsiders,
            Duration timeout,
            Consumer<NodeId> onSilence,
            Consumer<PeerReply> answer) {
        RingState ring = local.node().ring().state();
        if (step instanceof PeerRequest.Vouch probe) {
            askAll(
                    ring,
                    outsiders,
                    member -> onlyFor(member, probe),
                    timeout,
                    replies -> answer.accept(joined(ring, replies, onSilence)));
        } else if (step instanceof PeerRequest.Collect purge) {
            askAll(ring, outsiders, member -> purge, timeout, replies -> answer.accept(PeerReply.Pong.INSTANCE));
        } else if (step instanceof PeerRequest.VouchForSpans) {
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.MALFORMED));
        } else if (step instanceof PeerRequest.RaiseFloor raise && raise.above() != 0) {
            answer.accept(raiseWatermark(raise.above()));
        } else {
            local.whole()
                    .readRing(
                            timeout,
                            latest ->
                                    answer.accept(latest == 0 ? PeerReply.Refused.NOT_READY : raiseWatermark(latest)));
        }
    }

    private static PeerRequest onlyFor(NodeId member, PeerRequest.Vouch probe) {
        return new PeerRequest.Vouch(
                probe.keys(),
                probe.since().stream()
                        .filter(moment -> moment.node().equals(member))
                        .toList());
    }

    /** Reported each time, since the leading voter may have changed. */
    private PeerReply raiseWatermark(long above) {
        long watermark = local.node().ring().state().floor();
        if (watermark <= above) {
            local.whole().report(new MoveReport.FloorWanted(above), outcome -> {});
        }
        return new PeerReply.FloorWatched(above, watermark);
    }

    private void askAll(
            RingState ring,
            Map<NodeId, Outsiders.EmptyVote> outsiders,
            Function<NodeId, PeerRequest> request,
            Duration timeout,
            Consumer<SortedMap<NodeId, PeerReply>> then) {
        // All members, since any of them may keep an old value as a fallback (rules.md G1).
        List<NodeId> members = ring.withDisks();
        SortedMap<NodeId, PeerReply> replies = new TreeMap<>();
        for (NodeId member : members) {
            Consumer<@Nullable PeerReply> note = reply -> {
                replies.put(member, reply == null ? PeerReply.Refused.NOT_READY : reply);
                if (replies.size() == members.size()) {
                    then.accept(replies);
                }
            };
            Outsiders.EmptyVote empty = outsiders.get(member);
            if (empty == null) {
                local.node().ask(member, own, request.apply(member), timeout, note);
            } else {
                Testimony nothing = new Testimony(empty.moment(), new BitSet(0), new BitSet(0));
                // What the ring says counts only in the answer for the whole cluster.
                note.accept(new PeerReply.Vouched(List.of(nothing), empty.watermark(), 0, List.of()));
            }
        }
    }

    /** The low watermark of {@code ring} counts too: only a ring that has it names all members and links of the time before it. */
    private static PeerReply joined(RingState ring, SortedMap<NodeId, PeerReply> replies, Consumer<NodeId> onSilence) {
        List<Testimony> votes = new ArrayList<>();
        long watermark = ring.floor();
        for (Map.Entry<NodeId, PeerReply> reply : replies.entrySet()) {
            if (reply.getValue() instanceof PeerReply.Vouched answer
                    && answer.testimonies().size() == 1) {
                votes.addAll(answer.testimonies());
                // A low watermark protects only as far as every member enforces it (rules.md G7).
                watermark = Math.min(watermark, answer.floor());
            } else {
                onSilence.accept(reply.getKey());
            }
        }
        return votes.size() == replies.size() ? answerOf(votes, watermark, ring) : PeerReply.Refused.NOT_READY;
    }

    static PeerReply answerOf(List<Testimony> votes, long watermark, RingState ring) {
        return new PeerReply.Vouched(votes, watermark, ring.admitted(), linksOf(ring));
    }

    static List<Integer> linksOf(RingState ring) {
        return ring.links().stream().map(ClusterLink::number).toList();
    }
}
