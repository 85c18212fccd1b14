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
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Takes a step of a collection for this whole cluster, for a leader here or in a linked cluster. It keeps no state. Confined to the event loop. */
public record MemberPoll(LocalReplica local, OwnNode own) {
    /** For a leader in a linked cluster, which sends one batch at a time. {@code answer} is called once. */
    public void take(PeerRequest.OfCollection step, Duration timeout, Consumer<PeerReply> answer) {
        SpanPoll.Question question;
        if (step instanceof PeerRequest.Vouch vouch) {
            question = SpanPoll.Question.about(vouch.keys(), vouch.since());
        } else if (step instanceof PeerRequest.Collect collect) {
            question = SpanPoll.Question.about(collect.keys(), List.of());
        } else {
            take(step, new TreeMap<>(), timeout, answer);
            return;
        }
        NodeContext node = local.node();
        long deadlineNanos = node.clock().nanos() + timeout.toNanos();
        SpanPoll.ask(
                node,
                own,
                List.of(question),
                timeout.dividedBy(2),
                empty -> take(step, empty.get(0), node.timeUntil(deadlineNanos), answer));
    }

    /**
     * {@code answer} is called once. If one member does not answer a question, it is refused.
     *
     * @param empty the answers of the members that hold nothing in the span of the keys, and are not asked again
     */
    void take(
            PeerRequest.OfCollection step, Map<NodeId, PeerReply> empty, Duration timeout, Consumer<PeerReply> answer) {
        RingState ring = local.node().ring().state();
        if (!ring.allows(Feature.COLLECTING)) {
            answer.accept(PeerReply.Refused.NOT_READY);
        } else if (step instanceof PeerRequest.Vouch vouch) {
            askAll(
                    ring,
                    empty,
                    member -> onlyFor(member, vouch),
                    timeout,
                    replies -> answer.accept(joined(ring, replies)));
        } else if (step instanceof PeerRequest.Collect collect) {
            askAll(ring, empty, member -> collect, timeout, replies -> answer.accept(PeerReply.Pong.INSTANCE));
        } else if (step instanceof PeerRequest.VouchForSpans) {
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.MALFORMED));
        } else if (step instanceof PeerRequest.RaiseFloor raise && raise.above() != 0) {
            answer.accept(watchFloor(raise.above()));
        } else {
            local.whole()
                    .readRing(
                            timeout,
                            latest -> answer.accept(latest == 0 ? PeerReply.Refused.NOT_READY : watchFloor(latest)));
        }
    }

    private static PeerRequest onlyFor(NodeId member, PeerRequest.Vouch vouch) {
        return new PeerRequest.Vouch(
                vouch.keys(),
                vouch.since().stream()
                        .filter(moment -> moment.node().equals(member))
                        .toList());
    }

    /** Reported each time, since the leading voter may have changed. */
    private PeerReply watchFloor(long above) {
        long floor = local.node().ring().state().floor();
        if (floor <= above) {
            local.whole().report(new MoveReport.FloorWanted(above), outcome -> {});
        }
        return new PeerReply.FloorWatched(above, floor);
    }

    private void askAll(
            RingState ring,
            Map<NodeId, PeerReply> empty,
            Function<NodeId, PeerRequest> request,
            Duration timeout,
            Consumer<Collection<PeerReply>> then) {
        // All members, since any of them may keep an old value as a fallback (rules.md G1).
        List<NodeId> members = ring.withDisks();
        SortedMap<NodeId, PeerReply> replies = new TreeMap<>();
        for (NodeId member : members) {
            Consumer<@Nullable PeerReply> note = reply -> {
                replies.put(member, reply == null ? PeerReply.Refused.NOT_READY : reply);
                if (replies.size() == members.size()) {
                    then.accept(replies.values());
                }
            };
            if (empty.containsKey(member)) {
                note.accept(empty.get(member));
            } else {
                local.node().ask(member, own, request.apply(member), timeout, note);
            }
        }
    }

    /** The floor of {@code ring} counts too: only a ring that has it names all members and links of the time before it. */
    private PeerReply joined(RingState ring, Collection<PeerReply> replies) {
        List<Testimony> testimonies = new ArrayList<>();
        long floor = ring.floor();
        for (PeerReply reply : replies) {
            if (!(reply instanceof PeerReply.Vouched vouched)
                    || vouched.testimonies().size() != 1) {
                return PeerReply.Refused.NOT_READY;
            }
            testimonies.addAll(vouched.testimonies());
            // A floor protects only as far as every member enforces it (rules.md G7).
            floor = Math.min(floor, vouched.floor());
        }
        return vouched(testimonies, floor, ring);
    }

    static PeerReply vouched(List<Testimony> testimonies, long floor, RingState ring) {
        return new PeerReply.Vouched(testimonies, floor, ring.admitted(), linksOf(ring));
    }

    static List<Integer> linksOf(RingState ring) {
        return ring.links().stream().map(ClusterLink::number).toList();
    }
}
