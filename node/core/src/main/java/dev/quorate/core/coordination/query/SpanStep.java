package dev.quorate.core.coordination.query;

import dev.quorate.core.coordination.linearizable.RegisterScan;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.DeadlineWheel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A step of a query that compares the owners' summaries in place of their records, and passes the range for which they are equal. It never fails: an
 * ordinary step deals with a difference, a refusal or a late answer (queries.md Q11). Confined to the event loop.
 */
final class SpanStep {
    private static final Duration MAX_WAIT = Duration.ofMillis(500);

    /** After the first answer of a peer. Another owner may have to look up what that one has kept, for at most 50 ms. */
    private static final Duration MAX_LAG = Duration.ofMillis(100);

    /** What the query needs behind the passed range. */
    enum NextStep {
        FOLDED_SUMMARIES,
        /** The owners part within a fold. */
        ALL_SUMMARIES,
        RECORDS
    }

    /** @param agreed null if nothing was passed */
    record PassedSpans(PeerReply.@Nullable RangeSummary agreed, NextStep next) {}

    private final QueryCoordinator coordinator;
    private final LocalReplica local;
    private final NodeContext node;
    private final CheckedQuery query;
    private final QueryQuorum quorum;
    private final Consumer<PassedSpans> done;
    private final List<NodeId> awaited = new ArrayList<>();
    private final List<PeerReply.GroupSummarized> answers = new ArrayList<>();
    private DeadlineWheel.Handle timer = DeadlineWheel.Handle.NONE;
    private DeadlineWheel.Handle lag = DeadlineWheel.Handle.NONE;
    private boolean finished;

    /** The bucket must exist. */
    SpanStep(QueryCoordinator coordinator, CheckedQuery query, Consumer<PassedSpans> done) {
        this.coordinator = coordinator;
        this.local = coordinator.local;
        this.node = local.node();
        this.query = query;
        this.quorum = QueryQuorum.of(coordinator, query);
        this.done = done;
    }

    /** @param counts whether keys with a value are passed too */
    void begin(boolean counts, boolean folds, OwnNode own, Duration left) {
        int needed = quorum.confirms()
                ? Math.max(
                        quorum.owners().size(),
                        quorum.isLinearizable() ? quorum.bucket().n() : 0)
                : quorum.required();
        if (!node.ring().state().allows(Feature.SPAN_SUMMARIES)
                || quorum.targets().size() < Math.max(needed, quorum.required())
                || isGrowing()) {
            giveUp();
            return;
        }
        coordinator.metrics.spanSteps().increment();
        PeerRequest request = new PeerRequest.QuerySpans(
                query.group(),
                quorum.rowEpoch(),
                query.sortKeys().from(),
                query.sortKeys().endExclusive(),
                query.reverse(),
                quorum.confirms(),
                counts,
                folds,
                local.lifetimes().nowMillis(),
                quorum.isLinearizable() ? RegisterScan.marginMillis(local, quorum.bucket()) : 0);
        Duration timeout = Collections.min(List.of(MAX_WAIT, left.dividedBy(4)));
        awaited.addAll(quorum.targets().subList(0, needed));
        timer = node.timers().after(local.config().hedgeAfter(), this::watch);
        for (NodeId owner : List.copyOf(awaited)) {
            node.ask(owner, own, request, timeout, reply -> answered(owner, reply));
        }
    }

    private boolean isGrowing() {
        return quorum.confirms() && quorum.isGrowing(local, query.group());
    }

    /** An ordinary step can go around an owner that has stopped answering. */
    private void watch() {
        if (awaited.stream()
                .anyMatch(owner -> !owner.equals(node.self()) && node.peers().isQuiet(owner))) {
            giveUp();
        } else {
            timer = node.timers().after(local.config().hedgeAfter(), this::watch);
        }
    }

    private void answered(NodeId owner, @Nullable PeerReply reply) {
        if (!(reply instanceof PeerReply.GroupSummarized summarized) || isGrowing()) {
            giveUp();
            return;
        }
        awaited.remove(owner);
        answers.add(summarized);
        if (awaited.isEmpty()) {
            compare();
        } else if (!finished && !owner.equals(node.self()) && lag == DeadlineWheel.Handle.NONE) {
            lag = node.timers().after(MAX_LAG, this::giveUp);
        }
    }

    private void compare() {
        List<PeerReply.RangeSummary> common = new ArrayList<>(answers.get(0).summaries());
        // The set is only used for look-ups: its order is never visible.
        answers.subList(1, answers.size()).forEach(answer -> common.retainAll(new HashSet<>(answer.summaries())));
        PeerReply.RangeSummary agreed = common.isEmpty() ? null : common.get(common.size() - 1);
        finish(new PassedSpans(agreed, nextBehind(agreed)));
    }

    private NextStep nextBehind(PeerReply.@Nullable RangeSummary agreed) {
        boolean partsInFold = false;
        for (PeerReply.GroupSummarized answer : answers) {
            int next = agreed == null ? 0 : answer.summaries().indexOf(agreed) + 1;
            if (next == answer.summaries().size()) {
                // Unless it is blocked, this owner has only spent its budget.
                return answer.blocked() || agreed == null ? NextStep.RECORDS : NextStep.FOLDED_SUMMARIES;
            }
            partsInFold |= next < answer.folds();
        }
        coordinator.metrics.spanStepsDiffering().increment();
        return partsInFold ? NextStep.ALL_SUMMARIES : NextStep.RECORDS;
    }

    private void giveUp() {
        finish(new PassedSpans(null, NextStep.RECORDS));
    }

    private void finish(PassedSpans passed) {
        if (!finished) {
            finished = true;
            timer.cancel();
            lag.cancel();
            done.accept(passed);
        }
    }
}
