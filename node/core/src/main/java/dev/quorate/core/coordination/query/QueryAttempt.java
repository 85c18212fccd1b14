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
    private final long beganNanos;
    private final long endNanos;
    private final long deadlineNanos;

    /** What no step has covered yet. */
    private CheckedQuery rest;

    /** The last key that the page covers; empty until a step has succeeded. */
    private Bytes passed = Bytes.EMPTY;

    private int entriesOfAStep;
    private int entriesLeft = MAX_ENTRIES;
    private long heldBytes;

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
        this.page = new PageEntries(
                local,
                coordinator.gate,
                query.keysOnly() ? ClientScan.Detail.KEY : ClientScan.Detail.ALL_VALUES,
                query.limit());
        this.entriesOfAStep = Math.min(page.limit(), PeerRequest.QueryPage.MAX_ENTRIES);
        this.beganNanos = node.clock().nanos();
        this.endNanos = beganNanos + PageEntries.fillingNanos(timeout);
        this.deadlineNanos = beganNanos + timeout.toNanos();
    }

    void step() {
        if (rest.sortKeys().isEmpty()) {
            answer(Bytes.EMPTY);
        } else if (!failsAsDropped()) {
            // With keys to return, a silent owner must not keep the answer until the client has given up.
            long untilNanos = passed.isEmpty() ? deadlineNanos : beganNanos + (deadlineNanos - beganNanos) / 4 * 3;
            new QueryStep(coordinator, rest, rest.groupHash(), entriesOfAStep, own, untilNanos, this::stepped).begin();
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
        for (PageMerge.Merged<Bytes> each : step.merge().records()) {
            KeyedObject record = each.record();
            if (page.room() == 0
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
            goOn();
        }
    }

    private void goOn() {
        rest = rest.after(passed);
        entriesOfAStep = Math.min(entriesLeft, Math.min(2 * entriesOfAStep, PeerRequest.QueryPage.MAX_ENTRIES));
        coordinator.capacity.hold(page.bytes() - heldBytes);
        heldBytes = page.bytes();
        // As a task, since a step that reads only this node's memory ends at once, and other clients need their turn.
        node.loop().execute(this::step);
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
        finish(Result.of(new QueryAnswer(page.keys(), resumeAfter)));
    }

    private void finish(Result<QueryAnswer> result) {
        coordinator.capacity.hold(-heldBytes);
        done.accept(result);
    }
}
