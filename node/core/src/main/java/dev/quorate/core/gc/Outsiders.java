package dev.quorate.core.gc;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Testimony;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * For each span, the members that have answered a {@link SpanPoll} that they hold nothing in it. That is their vote on every key of the span (rules.md
 * G12). All other members are holders, also those that were silent or have joined since (G19).
 */
final class Outsiders {
    /** @param watermark the member's low watermark when it answered */
    record EmptyVote(Testimony.Moment moment, long watermark) {}

    private final SortedMap<Span, SortedMap<NodeId, EmptyVote>> bySpan = new TreeMap<>();

    /** Notes that a poll asks about the span, which has no outsider yet. */
    void open(Span span) {
        Check.state(!bySpan.containsKey(span), "%s is polled twice", span);
        bySpan.put(span, new TreeMap<>());
    }

    void add(Span span, NodeId member, EmptyVote vote) {
        of(span).put(member, vote);
    }

    Set<Span> spans() {
        return bySpan.keySet();
    }

    SortedMap<NodeId, EmptyVote> of(Span span) {
        return Objects.requireNonNull(bySpan.get(span), () -> span + " was not polled");
    }
}
