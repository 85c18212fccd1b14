package dev.quorate.core.coordination.query;

import dev.quorate.core.coordination.read.PageMerge;
import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.request.PageEntries;
import dev.quorate.core.coordination.request.PageRetries;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientQuery.QueryAnswer;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Fills one page of a query, step by step. It does bounded work, and every answer moves the client forward, even through a million deleted keys
 * (queries.md Q6). Confined to the event loop.
 */
final class QueryAttempt {
    /** A page ends when its steps have asked for so many entries, so that a run of deleted keys cannot occupy the owners for long. */
    private static final int MAX_ENTRIES = 10_000;

    private final QueryCoordinator coordinator;
    private final LocalReplica local;
    private final NodeContext node;
    private final QueryMetrics metrics;
    private final String bucketName;
    private final OwnNode own;
    private final Consumer<Result<QueryAnswer>> done;
    private final PageEntries page;
    private final boolean counts;
    private final long beganNanos;

    private final long deadlineNanos;

    /** What no step has covered yet. */
    private CheckedQuery rest;

    /** The last key that the page covers; empty until a step has succeeded. */
    private Bytes passed = Bytes.EMPTY;

    private int entriesOfAStep;
    private int entriesLeft = MAX_ENTRIES;
    private long heldBytes;
    private long endNanos;
    private long summariesAskedNanos;
    private long count;
    /** Ordinary steps before the next request for summaries, and their number after another one that passes nothing (queries.md Q11). */
    private int stepsToSummaries;

    private int stepsAfterMiss = 1;

    QueryAttempt(
            QueryCoordinator coordinator,
            ClientQuery query,
            CheckedQuery checked,
            OwnNode own,
            Duration timeout,
            Consumer<Result<QueryAnswer>> done) {
        this.coordinator = coordinator;
        this.local = coordinator.local;
        this.node = local.node();
        this.metrics = coordinator.metrics;
        this.bucketName = query.bucket();
        this.own = own;
        this.done = done;
        this.rest = checked;
        this.counts = query.countOnly();
        this.page = new PageEntries(
                local,
                coordinator.gate,
                query.keysOnly() ? ClientScan.Detail.KEY : ClientScan.Detail.ALL_VALUES,
                counts ? 0 : query.limit());
        this.entriesOfAStep = Math.min(page.limit(), PeerRequest.QueryPage.MAX_ENTRIES);
        this.beganNanos = node.clock().nanos();
        this.endNanos = beganNanos + PageEntries.fillingNanos(timeout);
        this.deadlineNanos = beganNanos + timeout.toNanos();
    }

    void begin() {
        if (counts) {
            summarize(true);
        } else {
            step();
        }
    }

    private void summarize(boolean folds) {
        if (rest.sortKeys().isEmpty()) {
            answer(Bytes.EMPTY);
        } else if (!failsAsDropped()) {
            summariesAskedNanos = node.clock().nanos();
            new SpanStep(coordinator, rest, this::summarized).begin(counts, folds, own, node.timeUntil(deadlineNanos));
        }
    }

    private void summarized(SpanStep.PassedSpans spans) {
        if (failsAsDropped()) {
            return;
        }
        PeerReply.RangeSummary agreed = spans.agreed();
        if (agreed != null) {
            count += agreed.count();
            if (agreed.lastSortKey() == null) {
                answer(Bytes.EMPTY);
                return;
            }
            passed = rest.group().bytes().concat(agreed.lastSortKey());
            rest = rest.after(passed);
            stepsAfterMiss = 1;
            entriesOfAStep = Math.min(entriesOfAStep, page.room());
        } else {
            // A slow owner must not take the time of the ordinary steps, which go around it.
            endNanos = Math.min(
                    endNanos + node.clock().nanos() - summariesAskedNanos,
                    beganNanos + (deadlineNanos - beganNanos) / 2);
        }
        if (!passed.isEmpty() && node.clock().nanos() >= endNanos) {
            endEarly(metrics.endedByTime());
        } else if (spans.next() == SpanStep.NextStep.RECORDS) {
            stepsToSummaries = stepsAfterMiss;
            stepsAfterMiss *= 2;
            node.loop().execute(this::step);
        } else {
            summarize(spans.next() == SpanStep.NextStep.FOLDED_SUMMARIES);
        }
    }

    private void step() {
        if (rest.sortKeys().isEmpty()) {
            answer(Bytes.EMPTY);
        } else if (!failsAsDropped()) {
            // With keys to return, a silent owner must not keep the answer until the client has given up.
            long untilNanos = passed.isEmpty() ? deadlineNanos : beganNanos + (deadlineNanos - beganNanos) / 4 * 3;
            new QueryStep(coordinator, rest, entriesOfAStep, own, untilNanos, this::stepped).begin();
        }
    }

    /** Otherwise the keys of a dropped bucket would look absent, or its owners unreachable. */
    private boolean failsAsDropped() {
        boolean dropped = local.keyspace().bucketOf(rest.group()) == null;
        if (dropped) {
            finish(Result.failed(coordinator.gate.notFound(bucketName)));
        }
        return dropped;
    }

    private void stepped(Result<QueryStep.Covered> result) {
        if (failsAsDropped()) {
            return;
        }
        if (result instanceof Result.Failed<QueryStep.Covered> failed) {
            failed(failed.failure());
        } else if (result instanceof Result.Answered<QueryStep.Covered> covered) {
            try {
                take(covered.answer());
            } catch (ClientGate.RefusedException unreadable) {
                finish(Result.failed(unreadable.failure()));
            }
        }
    }

    private void take(QueryStep.Covered step) throws ClientGate.RefusedException {
        int roomBefore = page.room();
        for (PageMerge.Merged<Bytes> each : step.merge().records()) {
            KeyedObject record = each.record();
            if (counts) {
                count += local.lifetimes().shown(record.object()).isEmpty() ? 0 : 1;
            } else if (page.room() == 0
                    || !page.add(local.keyspace().hashIn(rest.groupHash(), record.key()), record, each.partial())) {
                // The next page reads the rest of this step again.
                endEarly(page.room() == 0 ? metrics.endedByLimit() : metrics.endedByBytes());
                return;
            }
            passed = each.place();
        }
        if (step.coveredTo().isEmpty()) {
            answer(Bytes.EMPTY);
            return;
        }
        // It may be a deleted key. Resuming after the last key shown would never get past a long run of those.
        passed = step.coveredTo();
        entriesLeft -= entriesOfAStep;
        if (page.room() == 0) {
            endEarly(metrics.endedByLimit());
        } else if (entriesLeft == 0) {
            endEarly(metrics.endedByEntries());
        } else if (node.clock().nanos() >= endNanos) {
            endEarly(metrics.endedByTime());
        } else {
            goOn(page.room() == roomBefore);
        }
    }

    /** @param hasShownNothing a query that meets few deleted keys asks for no summaries */
    private void goOn(boolean hasShownNothing) {
        rest = rest.after(passed);
        entriesOfAStep = Math.min(entriesLeft, Math.min(2 * entriesOfAStep, PeerRequest.QueryPage.MAX_ENTRIES));
        coordinator.capacity.hold(page.bytes() - heldBytes);
        heldBytes = page.bytes();
        // As a task, since a step that reads only this node's memory ends at once, and other clients need their turn.
        boolean summarizes = --stepsToSummaries <= 0 && hasShownNothing;
        node.loop().execute(summarizes ? () -> summarize(true) : this::step);
    }

    private void failed(Failure failure) {
        if (!passed.isEmpty()) {
            endEarly(metrics.endedByFailure());
        } else if (failure.kind() != Failure.Kind.OVERLOADED
                && PageRetries.allow(failure, node.clock().nanos() - beganNanos, node.timeUntil(deadlineNanos))) {
            metrics.retries().increment();
            node.timers().after(PageRetries.PAUSE, this::step);
        } else {
            finish(Result.failed(failure));
        }
    }

    private void endEarly(Metrics.Counter bound) {
        bound.increment();
        answer(passed);
    }

    private void answer(Bytes resumeAfter) {
        metrics.keysReturned().add(page.keys().size());
        finish(Result.of(new QueryAnswer(page.keys(), resumeAfter, count)));
    }

    private void finish(Result<QueryAnswer> result) {
        coordinator.capacity.hold(-heldBytes);
        done.accept(result);
    }
}
