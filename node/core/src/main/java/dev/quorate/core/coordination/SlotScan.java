package dev.quorate.core.coordination;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the start of a range within one slot from R owners, and merges their records up to the hash that all have covered. Ended objects take part:
 * they keep an owner that missed a delete from showing the value. Confined to the event loop.
 */
final class SlotScan {
    /** The records up to {@code coveredTo}, by hash. */
    record SlotPage(SortedMap<KeyHash, KeyedObject> records, KeyHash coveredTo, long bytes) {}

    /** So many of the first {@code n} owners of a row have to answer. */
    record ScanQuorum(int n, int r) {}

    private final LocalReplica local;
    private final NodeContext node;
    private final OwnNode own;
    private final PeerRequest.ScanPage request;
    private final List<ScanQuorum> quorums;
    private final long deadlineNanos;
    private final Consumer<Result<SlotPage>> done;
    private final List<NodeId> row;
    private final List<NodeId> spare;
    // Those that have answered or still may.
    private final List<NodeId> counted = new ArrayList<>();
    private final List<PeerReply.PageScanned> pages = new ArrayList<>();
    private boolean overloaded;
    private boolean finished;

    /** @param quorums ascending by n, so that the owners of a narrow bucket count for the wide ones too */
    SlotScan(
            LocalReplica local,
            LocalDatacenter datacenter,
            OwnNode own,
            PeerRequest.ScanPage request,
            List<ScanQuorum> quorums,
            long deadlineNanos,
            Consumer<Result<SlotPage>> done) {
        this.local = local;
        this.node = local.node();
        this.own = own;
        this.request = request;
        this.quorums = quorums;
        this.deadlineNanos = deadlineNanos;
        this.done = done;
        this.row = node.table().owners(local.ownership().slot(request.first()));
        this.spare = new ArrayList<>(row.stream().filter(node::reachable).toList());
        // Every owner takes its share: reading the records limits a scan, not the network.
        Collections.rotate(spare, node.random().nextInt(row.size()));
        datacenter.sortNearFirst(spare);
    }

    /** Asks owners until the answers that may come meet every quorum. */
    void ask() {
        for (ScanQuorum quorum : quorums) {
            List<NodeId> owners = row.subList(0, quorum.n);
            while (!finished && counted.stream().filter(owners::contains).count() < quorum.r) {
                NodeId next =
                        spare.stream().filter(owners::contains).findFirst().orElse(null);
                if (next == null) {
                    finish(Result.failed(shortOf(quorum, owners)));
                    return;
                }
                spare.remove(next);
                counted.add(next);
                node.ask(
                        next, own, request, node.timeUntil(deadlineNanos).dividedBy(2), reply -> answered(next, reply));
            }
        }
    }

    private Failure shortOf(ScanQuorum quorum, List<NodeId> owners) {
        long alive = owners.stream().filter(node::reachable).count();
        if (alive < quorum.r) {
            return Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                    .with("required", quorum.r)
                    .with("alive", alive)
                    .with("replicas", owners);
        }
        return overloaded
                ? Failure.of(Failure.Kind.OVERLOADED)
                        .with("cause", "the replicas " + owners + " are too busy for a scan")
                : Failure.of(Failure.Kind.QUORUM_NOT_MET)
                        .with("required", quorum.r)
                        .with("replicas", owners)
                        .with("cause", "the others are slow, recovering, or have a damaged record");
    }

    private void answered(NodeId owner, @Nullable PeerReply reply) {
        if (finished) {
            return;
        }
        if (reply instanceof PeerReply.PageScanned page && page.coveredTo().compareTo(request.first()) >= 0) {
            pages.add(page);
        } else {
            counted.remove(owner);
            overloaded |= reply != null && reply.refusal() == PeerReply.Refusal.OVERLOADED;
            if (reply != null && reply.refusal() == PeerReply.Refusal.STALE_RING && !owner.equals(node.self())) {
                local.whole().fetchRing(owner, () -> {});
            }
        }
        ask();
        if (!finished && pages.size() == counted.size()) {
            finish(Result.of(merged()));
        }
    }

    private SlotPage merged() {
        KeyHash coveredTo = pages.stream()
                .map(PeerReply.PageScanned::coveredTo)
                .reduce(request.last(), BinaryOperator.minBy(KeyHash::compareTo));
        SortedMap<KeyHash, KeyedObject> records = new TreeMap<>();
        long bytes = 0;
        for (PeerReply.PageScanned page : pages) {
            for (KeyedObject record : page.records()) {
                KeyHash hash = local.keyspace().hash(record.key());
                if (hash.compareTo(coveredTo) <= 0) {
                    records.merge(
                            hash,
                            record,
                            (a, b) -> new KeyedObject(
                                    a.key(), local.rules().versions().merge(a.object(), b.object())));
                    bytes += record.object().valueBytes();
                }
            }
        }
        return new SlotPage(records, coveredTo, bytes);
    }

    private void finish(Result<SlotPage> result) {
        if (!finished) {
            finished = true;
            done.accept(result);
        }
    }
}
