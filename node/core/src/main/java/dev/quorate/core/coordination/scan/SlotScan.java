package dev.quorate.core.coordination.scan;

import dev.quorate.core.coordination.linearizable.RegisterCoordinator;
import dev.quorate.core.coordination.linearizable.RegisterScan;
import dev.quorate.core.coordination.quorum.LocalDatacenter;
import dev.quorate.core.coordination.read.PageMerge;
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
import dev.quorate.core.version.Ballots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the start of a range within one slot from R owners, and merges their records up to the hash that all have covered. Ended objects take part:
 * they keep an owner that missed a delete from showing the value. Confined to the event loop.
 */
final class SlotScan {
    /** The records up to {@code coveredTo}, by hash. */
    record SlotPage(List<PageMerge.Merged<KeyHash>> records, KeyHash coveredTo, long bytes) {}

    /** So many of the first {@code n} owners of a row have to answer. */
    record ScanQuorum(int n, int r) {}

    private final LocalReplica local;
    private final NodeContext node;
    private final RegisterCoordinator registers;
    private final OwnNode own;
    private final PeerRequest.ScanPage request;
    private final List<ScanQuorum> quorums;
    private final long deadlineNanos;
    private final Consumer<Result<SlotPage>> done;
    private final List<NodeId> row;
    private final List<NodeId> spare;
    // Those that have answered or still may.
    private final List<NodeId> counted = new ArrayList<>();
    private final Map<NodeId, PeerReply.PageScanned> pages = new LinkedHashMap<>();
    private boolean overloaded;
    private boolean firstOwnerIsDamaged;
    private boolean finished;

    /** @param quorums ascending by n, so that the owners of a narrow bucket count for the wide ones too */
    SlotScan(
            LocalReplica local,
            RegisterCoordinator registers,
            LocalDatacenter datacenter,
            OwnNode own,
            PeerRequest.ScanPage request,
            List<ScanQuorum> quorums,
            long deadlineNanos,
            Consumer<Result<SlotPage>> done) {
        this.local = local;
        this.node = local.node();
        this.registers = registers;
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
        if (quorum.n == 1 && firstOwnerIsDamaged) {
            return Failure.of(Failure.Kind.RECORD_CORRUPT)
                    .with("nodes", owners)
                    .with("cause", "the scan would miss keys that have no other replica");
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
            pages.put(owner, page);
        } else {
            counted.remove(owner);
            firstOwnerIsDamaged |=
                    reply != null && reply.refusal() == PeerReply.Refusal.CORRUPT && owner.equals(row.get(0));
            overloaded |= reply != null && reply.refusal() == PeerReply.Refusal.OVERLOADED;
            if (reply != null && reply.refusal() == PeerReply.Refusal.STALE_RING && !owner.equals(node.self())) {
                local.whole().fetchRing(owner, () -> {});
            }
        }
        ask();
        if (finished || pages.size() < counted.size()) {
            return;
        }
        if (!spare.isEmpty() && pages.values().stream().anyMatch(SlotScan::hasRegisters)) {
            askTheRest();
        } else {
            merge();
        }
    }

    private static boolean hasRegisters(PeerReply.PageScanned page) {
        return page.records().stream().anyMatch(record -> Ballots.areIn(record.object()));
    }

    /** A linearizable key needs no read of its own if all owners confirm it. Most of the time is left for the reads of the others. */
    private void askTheRest() {
        List<NodeId> rest = List.copyOf(spare);
        spare.clear();
        counted.addAll(rest);
        Duration patience = node.timeUntil(deadlineNanos).dividedBy(4);
        rest.forEach(owner -> node.ask(owner, own, request, patience, reply -> answered(owner, reply)));
    }

    private void merge() {
        finished = true;
        KeyHash coveredTo = pages.values().stream()
                .map(PeerReply.PageScanned::coveredTo)
                .reduce(request.last(), BinaryOperator.minBy(KeyHash::compareTo));
        PageMerge<KeyHash> merge = new PageMerge<>(local.versions(), KeyHash::compareTo, new RegisterScan(local));
        long bytes = 0;
        for (Map.Entry<NodeId, PeerReply.PageScanned> page : pages.entrySet()) {
            int position = row.indexOf(page.getKey());
            merge.beginPage();
            for (KeyedObject record : page.getValue().records()) {
                if (!local.keyspace().knowsBucketOf(record.key())) {
                    // A scan of all buckets gives those that its coordinator knows. Other keys have no hash here
                    // (groups.md Q9).
                    continue;
                }
                KeyHash hash = local.keyspace().hash(record.key());
                if (hash.compareTo(coveredTo) <= 0) {
                    merge.add(position, hash, record);
                    bytes += record.object().valueBytes();
                }
            }
        }
        long allBytes = bytes;
        merge.settle(
                coveredTo,
                (key, then) -> registers.getForScan(key, own, node.timeUntil(deadlineNanos), then),
                settled -> done.accept(settled.match(
                        last -> Result.of(new SlotPage(merge.records(), last, allBytes)), Result::<SlotPage>failed)));
    }

    private void finish(Result<SlotPage> result) {
        if (!finished) {
            finished = true;
            done.accept(result);
        }
    }
}
