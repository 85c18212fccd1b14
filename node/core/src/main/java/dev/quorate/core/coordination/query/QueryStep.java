package dev.quorate.core.coordination.query;

import dev.quorate.core.coordination.linearizable.RegisterScan;
import dev.quorate.core.coordination.read.PageMerge;
import dev.quorate.core.coordination.read.ReadCoordinator;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.DeadlineWheel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One round of a query: asks R owners for the start of a range, as a strict get asks them for a key, and merges what all their pages cover. It takes
 * its owners and its quorum from the present ring, so a page may go on after a move or a raise of the replicas. Confined to the event loop.
 */
final class QueryStep {
    /** @param coveredTo the last key up to which the merge is complete; empty if that is the end of the range */
    record Covered(PageMerge<Bytes> merge, Bytes coveredTo) {}

    private record OwnerPage(NodeId owner, PeerReply.GroupListed page) {}

    private final QueryCoordinator coordinator;
    private final LocalReplica local;
    private final NodeContext node;
    private final CheckedQuery query;
    private final OwnNode own;
    private final long deadlineNanos;
    private final Consumer<Result<Covered>> done;
    private final PeerRequest.QueryPage request;
    private final QueryQuorum quorum;
    private final boolean confirms;
    private final List<NodeId> owners;
    private final int required;
    // The first so many were asked.
    private final List<NodeId> targets;
    private int asked;
    private final List<NodeId> awaited = new ArrayList<>(2);
    private final List<OwnerPage> pages = new ArrayList<>(2);
    private final List<NodeId> damaged = new ArrayList<>(0);
    private int overloaded;
    private long heldBytes;
    private DeadlineWheel.Handle timer = DeadlineWheel.Handle.NONE;
    private boolean collecting = true;

    /** The bucket must exist. */
    QueryStep(
            QueryCoordinator coordinator,
            CheckedQuery query,
            int entries,
            OwnNode own,
            long deadlineNanos,
            Consumer<Result<Covered>> done) {
        this.coordinator = coordinator;
        this.local = coordinator.local;
        this.node = local.node();
        this.query = query;
        this.own = own;
        this.deadlineNanos = deadlineNanos;
        this.done = done;
        this.quorum = QueryQuorum.of(coordinator, query);
        this.confirms = quorum.confirms();
        this.owners = quorum.owners();
        this.required = quorum.required();
        this.targets = quorum.targets();
        this.request = new PeerRequest.QueryPage(
                query.group(),
                quorum.rowEpoch(),
                query.sortKeys().from(),
                query.sortKeys().endExclusive(),
                query.reverse(),
                query.keysOnly(),
                confirms,
                entries);
    }

    void begin() {
        coordinator.metrics.steps().increment();
        coordinator.hedges.accrue(local.config().hedgeBudget());
        if (targets.size() < required) {
            failAsUnreachable(targets.size());
            return;
        }
        int first = confirms ? targets.size() : required;
        // All are marked before any of them can fail and call for the next one.
        asked = first;
        awaited.addAll(targets.subList(0, first));
        if (targets.size() > 1 || !targets.contains(node.self())) {
            timer = node.timers().after(local.config().hedgeAfter(), this::hedge);
        }
        // Peers first: their round trip overlaps with the local look-ups.
        for (int i = first - 1; i >= 0 && collecting; i--) {
            ask(targets.get(i));
        }
    }

    private void ask(NodeId owner) {
        node.ask(owner, own, request, node.timeUntil(deadlineNanos), reply -> answered(owner, reply));
    }

    private void askNext() {
        NodeId next = targets.get(asked++);
        awaited.add(next);
        ask(next);
    }

    private void hedge() {
        timer = node.timers().after(ReadCoordinator.WATCH_INTERVAL, this::watch);
        if (asked == targets.size()) {
            return;
        }
        if (coordinator.hedges.take()) {
            coordinator.metrics.hedges().increment();
            askNext();
        } else {
            coordinator.metrics.hedgesRefused().increment();
        }
    }

    /** As for a get, a coordinator that is cut off says so early, and an owner that has stopped answering is replaced outside the budget for hedges. */
    private void watch() {
        int alive = (int) targets.stream().filter(node::reachable).count();
        if (alive < required && coordinator.ranking.limps()) {
            failAsUnreachable(alive);
            return;
        }
        timer = node.timers().after(ReadCoordinator.WATCH_INTERVAL, this::watch);
        long answering = awaited.stream()
                .filter(owner -> owner.equals(node.self()) || !node.peers().isQuiet(owner))
                .count();
        if (pages.size() + answering < required
                && asked < targets.size()
                && local.config().hedgeBudget() > 0) {
            coordinator.metrics.hedges().increment();
            askNext();
        }
    }

    /** Called once for each owner that was asked, with null if it gave no answer. */
    private void answered(NodeId owner, @Nullable PeerReply reply) {
        if (!collecting) {
            return;
        }
        awaited.remove(owner);
        if (reply instanceof PeerReply.GroupListed page) {
            if (!holds(page.valueBytes())) {
                return;
            }
            pages.add(new OwnerPage(owner, page));
            if (confirms && pages.size() == required && !awaited.isEmpty()) {
                // Each further page saves gets, but an owner that limps must not set the pace (queries.md Q7).
                timer.cancel();
                timer = node.timers().after(local.config().hedgeAfter(), this::merge);
            }
        } else if (reply != null) {
            noteRefusal(owner, reply.refusal());
        }
        decide();
    }

    private void noteRefusal(NodeId owner, PeerReply.@Nullable Refusal refusal) {
        if (refusal == PeerReply.Refusal.CORRUPT) {
            damaged.add(owner);
        } else if (refusal == PeerReply.Refusal.OVERLOADED) {
            overloaded++;
        } else if (refusal == PeerReply.Refusal.STALE_RING && !owner.equals(node.self())) {
            local.whole().fetchRing(owner, () -> {});
        }
    }

    private void decide() {
        if (pages.size() >= required) {
            if (!confirms || awaited.isEmpty()) {
                merge();
            }
        } else if (pages.size() + awaited.size() + targets.size() - asked < required) {
            finish(Result.failed(notMet()));
        } else if (pages.size() + awaited.size() < required) {
            askNext();
        }
    }

    /** Counts the values of a page. Returns false if there is no memory for them, and has then failed. */
    private boolean holds(long bytes) {
        // Else the first pages of many queries could take all the memory, and none of them would get its second.
        long expectedBytes = pages.isEmpty() ? bytes * required : bytes;
        if (bytes > 0 && !coordinator.capacity.hasRoomFor(expectedBytes, heldBytes)) {
            coordinator.metrics.refusedForSize().increment();
            finish(Result.failed(Failure.of(Failure.Kind.OVERLOADED)
                    .with("node", node.self())
                    .with("cause", coordinator.capacity.account())
                    .with(Failure.VALUE_BYTES, bytes)));
            return false;
        }
        heldBytes += bytes;
        coordinator.capacity.hold(bytes);
        return true;
    }

    private void merge() {
        collecting = false;
        timer.cancel();
        Comparator<Bytes> order = query.order();
        Bytes border = border(order);
        PageMerge<Bytes> merge = new PageMerge<>(local.versions(), order, confirmation());
        for (OwnerPage each : pages) {
            int position = owners.indexOf(each.owner);
            boolean whole = border.isEmpty() || border.equals(each.page.coveredTo());
            merge.beginPage();
            for (KeyedObject record : each.page.records()) {
                Bytes key = record.key().bytes();
                if (whole || order.compare(key, border) <= 0) {
                    merge.add(position, key, record);
                }
            }
        }
        merge.settle(
                border,
                (key, then) -> coordinator.get(query.read(), key, own, node.timeUntil(deadlineNanos), then),
                settled -> finish(settled.match(
                        coveredTo -> {
                            if (!coveredTo.equals(border)) {
                                coordinator.metrics.stepsEndedByGets().increment();
                            }
                            return Result.of(new Covered(merge, coveredTo));
                        },
                        Result::<Covered>failed)));
    }

    /** The end of the shortest page. Beyond it, its owner may hold the tombstone of a value that the others have sent (queries.md Q5). */
    private Bytes border(Comparator<Bytes> order) {
        Bytes border = Bytes.EMPTY;
        for (OwnerPage each : pages) {
            Bytes theirs = each.page.coveredTo();
            if (!theirs.isEmpty() && (border.isEmpty() || order.compare(theirs, border) < 0)) {
                border = theirs;
            }
        }
        return border;
    }

    private PageMerge.Confirmation confirmation() {
        if (!confirms) {
            return PageMerge.Confirmation.NONE;
        }
        return quorum.isLinearizable()
                ? new RegisterScan(local)
                : new BlockingConfirmation(local.versions(), owners.size(), quorum.isGrowing(local, query.group()));
    }

    private void failAsUnreachable(int alive) {
        finish(Result.failed(Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                .with("required", required)
                .with("alive", alive)
                .with("replicas", owners)));
    }

    private Failure notMet() {
        if (overloaded > 0 && pages.size() + awaited.size() + overloaded >= required) {
            return Failure.of(Failure.Kind.OVERLOADED)
                    .with("cause", overloaded + " of the replicas " + owners + " are too busy for a query");
        }
        // The step ends as soon as its quorum is out of reach, so the last owners may not have answered.
        if (pages.isEmpty() && owners.size() - damaged.size() < required) {
            return Failure.of(Failure.Kind.RECORD_CORRUPT)
                    .with("nodes", damaged)
                    .with("cause", "the query could miss keys");
        }
        return Failure.of(Failure.Kind.QUORUM_NOT_MET)
                .with("required", required)
                .with("acknowledged", pages.size())
                .with("nodes", pages.stream().map(OwnerPage::owner).toList())
                .with("replicas", owners)
                .with("cause", "the others are slow, recovering, or have a damaged record");
    }

    private void finish(Result<Covered> result) {
        collecting = false;
        timer.cancel();
        // A call that is still unanswered would keep them in memory until its timeout.
        pages.clear();
        coordinator.capacity.hold(-heldBytes);
        done.accept(result);
    }
}
