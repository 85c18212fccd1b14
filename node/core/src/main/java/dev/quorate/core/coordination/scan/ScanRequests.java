package dev.quorate.core.coordination.scan;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerReply.RangeAnswer;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerRequest.ScanPage;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Metrics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries the questions of one step's {@link SlotScan}s to the owners. It sends them in waves, with one request for each owner, and the questions that
 * follow from the answers of one wave form the next. Below level 12 each question is a request of its own, and leaves at once. Confined to the event loop.
 */
final class ScanRequests {
    /** An owner may take that part of the time that is left. */
    enum OwnerWait {
        HALF(2),
        QUARTER(4);

        private final int divisor;

        OwnerWait(int divisor) {
            this.divisor = divisor;
        }
    }

    /** @param then receives null if the owner gives no answer */
    record SlotQuestion(ScanPage page, OwnerWait patience, Consumer<@Nullable RangeAnswer> then) {
        KeyHash first() {
            return page.first();
        }
    }

    private static final RangeAnswer STALE_RING = new PeerReply.Refused(PeerReply.Refusal.STALE_RING);

    private final LocalReplica local;
    private final NodeContext node;
    private final OwnNode own;
    private final long deadlineNanos;
    private final Metrics.Counter sent;
    private final boolean byOwner;
    private final long indexesSince;
    private SortedMap<NodeId, List<SlotQuestion>> nextWave = new TreeMap<>();
    private int underWay;

    /**
     * @param byOwner whether the level of the ring allows one request for several slots
     * @param indexesSince see {@link PeerRequest.ScanSlots}
     */
    ScanRequests(
            LocalReplica local,
            OwnNode own,
            boolean byOwner,
            long indexesSince,
            long deadlineNanos,
            Metrics.Counter sent) {
        this.indexesSince = indexesSince;
        this.local = local;
        this.node = local.node();
        this.own = own;
        this.deadlineNanos = deadlineNanos;
        this.sent = sent;
        this.byOwner = byOwner;
    }

    /** All questions of a step have the same filters. */
    void ask(NodeId owner, SlotQuestion question) {
        if (byOwner) {
            nextWave.computeIfAbsent(owner, none -> new ArrayList<>()).add(question);
        } else {
            send(owner, question.page, List.of(question), () -> {});
        }
    }

    /** Call once, after the first questions of all slots. */
    void sendWave() {
        SortedMap<NodeId, List<SlotQuestion>> wave = nextWave;
        nextWave = new TreeMap<>();
        underWay = wave.size();
        wave.forEach((owner, questions) -> {
            questions.sort(Comparator.comparing(SlotQuestion::first));
            PeerRequest request = questions
                    .get(0)
                    .page
                    .over(questions.stream().map(each -> each.page.range()).toList())
                    .knowingIndexesOf(indexesSince);
            send(owner, request, questions, () -> {
                if (--underWay == 0) {
                    sendWave();
                }
            });
        });
    }

    private void send(NodeId owner, PeerRequest request, List<SlotQuestion> questions, Runnable afterwards) {
        OwnerWait longest = questions.stream().anyMatch(each -> each.patience == OwnerWait.HALF)
                ? OwnerWait.HALF
                : OwnerWait.QUARTER;
        sent.increment();
        node.ask(owner, own, request, node.timeUntil(deadlineNanos).dividedBy(longest.divisor), reply -> {
            List<@Nullable RangeAnswer> answers = answersIn(reply, questions.size());
            if (answers.contains(STALE_RING) && !owner.equals(node.self())) {
                local.whole().fetchRing(owner, () -> {});
            }
            for (int index = 0; index < questions.size(); index++) {
                questions.get(index).then.accept(answers.get(index));
            }
            afterwards.run();
        });
    }

    private static List<@Nullable RangeAnswer> answersIn(@Nullable PeerReply reply, int ranges) {
        if (reply instanceof PeerReply.SlotsScanned scanned && scanned.ranges().size() == ranges) {
            return Collections.unmodifiableList(scanned.ranges());
        }
        // A refusal holds for all ranges, and a page for one.
        boolean holdsForAll = reply instanceof PeerReply.Refused || ranges == 1;
        return Collections.nCopies(ranges, holdsForAll && reply instanceof RangeAnswer answer ? answer : null);
    }
}
