package dev.quorate.core.gc;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.DeadlineWheel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One poll for {@link Outsiders}: asks members whether they hold anything in some spans, with one message for up to 1024 of them. Each member may answer
 * at another time. Confined to the event loop.
 */
final class SpanPoll {
    /** What one message asks of one member. */
    private static final class Inquiry {
        final NodeId member;
        final List<PeerRequest.SpanAsked> spans = new ArrayList<>();

        Inquiry(NodeId member) {
            this.member = member;
        }
    }

    private final MemberPoll members;
    private final NodeContext node;
    private final Outsiders result;
    private final long minWatermark;
    private final Map<NodeId, Inquiry> latestByMember = new TreeMap<>();
    private final Set<Inquiry> unanswered = new LinkedHashSet<>();
    private DeadlineWheel.Handle deadline = DeadlineWheel.Handle.NONE;
    // Null unless the poll is under way.
    private @Nullable Consumer<Boolean> then;

    private SpanPoll(MemberPoll members, Outsiders result, long minWatermark) {
        this.members = members;
        this.node = members.local().node();
        this.result = result;
        this.minWatermark = minWatermark;
    }

    /**
     * Asks the members that do not own the spans, since owners nearly always hold something.
     *
     * @param since the moments of the members' first votes, if a leader in a linked cluster wants them confirmed
     */
    static SpanPoll ofNonOwners(
            MemberPoll members, Collection<Span> spans, List<Testimony.Moment> since, Outsiders result) {
        SpanPoll poll = new SpanPoll(members, result, 0);
        RingState ring = poll.node.ring().state();
        List<NodeId> polled = ring.withDisks();
        Map<NodeId, Testimony.Moment> moments = new TreeMap<>();
        since.forEach(moment -> moments.put(moment.node(), moment));
        for (Span span : spans) {
            result.open(span);
            int slot = span.firstHash().slot(ring.table().log2Slots());
            for (NodeId member : polled) {
                if (!ring.table().owns(member, slot)) {
                    poll.add(member, span, moments.get(member));
                }
            }
        }
        return poll;
    }

    /** Asks the outsiders of a first poll whether they have held nothing since. An answer counts only with a low watermark above that ring (rules.md G7). */
    static SpanPoll toConfirm(
            MemberPoll members, Collection<Span> spans, Outsiders first, long ringToPass, Outsiders result) {
        SpanPoll poll = new SpanPoll(members, result, ringToPass + 1);
        for (Span span : spans) {
            result.open(span);
            // Each span has its own moment, since each event loop of a member counts its own removals (rules.md G18).
            first.of(span).forEach((member, vote) -> poll.add(member, span, vote.moment()));
        }
        return poll;
    }

    private void add(NodeId member, Span span, Testimony.@Nullable Moment since) {
        Inquiry inquiry = latestByMember.get(member);
        if (inquiry == null || inquiry.spans.size() == PeerRequest.VouchForSpans.MAX_SPANS) {
            inquiry = new Inquiry(member);
            latestByMember.put(member, inquiry);
            unanswered.add(inquiry);
        }
        inquiry.spans.add(new PeerRequest.SpanAsked(span.firstLeaf(), span.lastLeaf(), since));
    }

    /** Asks each member once. */
    void askOnce(Duration timeout, Runnable done) {
        begin(complete -> done.run(), inquiry -> send(inquiry, timeout, () -> close(inquiry)));
    }

    /**
     * Repeats each call until it is answered, for as long as a member may take to restart.
     *
     * @param done receives whether all have answered
     */
    void askUntilAnswered(CollectionCounters counters, Consumer<Boolean> done) {
        if (!unanswered.isEmpty()) {
            deadline = node.timers().after(config().maxWaitForMember(), () -> {
                counters.expiredPolls().increment();
                end(false);
            });
        }
        begin(done, inquiry -> sendUntilAnswered(inquiry, counters));
    }

    private void begin(Consumer<Boolean> done, Consumer<Inquiry> ask) {
        then = done;
        if (unanswered.isEmpty()) {
            end(true);
        } else {
            List.copyOf(unanswered).forEach(ask);
        }
    }

    private void sendUntilAnswered(Inquiry inquiry, CollectionCounters counters) {
        Runnable repeat = () -> {
            if (hasEnded()) {
                return;
            }
            if (node.ring().state().withDisks().contains(inquiry.member)) {
                counters.repeated().increment();
                sendUntilAnswered(inquiry, counters);
            } else {
                close(inquiry);
            }
        };
        send(inquiry, MemberPoll.CALL_TIMEOUT, () -> node.timers().after(config().pollRetry(), repeat));
    }

    private void send(Inquiry inquiry, Duration timeout, Runnable failed) {
        PeerRequest request = new PeerRequest.VouchForSpans(List.copyOf(inquiry.spans));
        node.ask(inquiry.member, members.own(), request, timeout, reply -> {
            // A first answer that comes now may be later than the ring which the low watermark has to pass (rules.md
            // G21).
            if (hasEnded()) {
                return;
            }
            if (reply instanceof PeerReply.SpansVouched answer && counts(answer)) {
                answer.shards().forEach(shard -> note(inquiry, shard));
                close(inquiry);
            } else {
                failed.run();
            }
        });
    }

    /** While a node starts, its answer has no part of any event loop. After that it may lack the latest ring for a moment. */
    private boolean counts(PeerReply.SpansVouched answer) {
        return !answer.shards().isEmpty() && answer.shards().stream().allMatch(shard -> shard.floor() >= minWatermark);
    }

    private void note(Inquiry inquiry, PeerReply.EmptySpans shard) {
        Outsiders.EmptyVote vote = new Outsiders.EmptyVote(shard.moment(), shard.floor());
        shard.positions().get(0, inquiry.spans.size()).stream()
                .mapToObj(inquiry.spans::get)
                .forEach(asked -> result.add(new Span(asked.firstLeaf(), asked.lastLeaf()), inquiry.member, vote));
    }

    private void close(Inquiry inquiry) {
        unanswered.remove(inquiry);
        if (unanswered.isEmpty()) {
            end(true);
        }
    }

    private void end(boolean complete) {
        Consumer<Boolean> done = then;
        then = null;
        deadline.cancel();
        if (done != null) {
            done.accept(complete);
        }
    }

    private boolean hasEnded() {
        return then == null;
    }

    private LifecycleConfig config() {
        return members.local().lifetimes().config();
    }
}
