package dev.quorate.core.antientropy;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.Compared.LeafHash;
import dev.quorate.core.peer.Compared.SlotRoot;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.Ownership;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.StoredRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the exchanges that peers lead, without state between two messages but the {@link SlotTurns}. Every answer waits for the barrier, since
 * the peer may count what it says, and not ask again (rules.md A4). For the same reason it answers only for slots that
 * this node owns. Confined to the event loop.
 */
final class ExchangeResponder {
    /** Only the first record matters, but deletion markers before it count too. */
    private static final Storage.ScanBudget TO_NEXT_RECORD = new Storage.ScanBudget(512, 4096);

    /**
     * One of the two nodes does not know yet that the slot has other owners. Data that is left here after a transfer
     * must not be compared: a recovering node would count the exchange as one with an owner.
     */
    private static final PeerReply STALE_RING = new PeerReply.Refused(PeerReply.Refusal.STALE_RING);

    private final ExchangeSide side;
    private final LocalReplica local;
    private final NodeContext node;
    private final Ownership ownership;
    private final SharedTree tree;

    ExchangeResponder(ExchangeSide side) {
        this.side = side;
        this.tree = side.tree();
        this.local = side.local();
        this.node = local.node();
        this.ownership = local.ownership();
    }

    void compareRoots(NodeId from, PeerRequest.CompareRoots request, Consumer<PeerReply> answer) {
        if (request.log2Slots() != node.table().log2Slots()) {
            // The same slot number is another part of the ring here: one of the two nodes does not know yet that the
            // slots were split.
            answer.accept(STALE_RING);
            return;
        }
        for (SlotRoot theirs : request.roots()) {
            if (!ownership.mayOwn(theirs.slot())) {
                answer.accept(STALE_RING);
                return;
            }
            if (local.moving().isVoided(theirs.slot()) && !ownership.owns(theirs.slot())) {
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.NO_MOVE));
                return;
            }
        }
        List<Integer> differing = new ArrayList<>();
        for (SlotRoot theirs : request.roots()) {
            MerkleTree.Root mine = tree.root(from, theirs.slot());
            if (mine.xor() != theirs.xor() || mine.count() != theirs.count()) {
                differing.add(theirs.slot());
            }
        }
        afterBarrier(answer, new PeerReply.RootsCompared(differing));
    }

    void compareLeaves(NodeId from, PeerRequest.CompareLeaves request, Consumer<PeerReply> answer) {
        List<LeafHash> mine = tree.leaves(from, request.firstLeaf(), request.endLeaf());
        List<LeafHash> differing = new ArrayList<>();
        List<LeafHash> theirs = request.leaves();
        int i = 0;
        int j = 0;
        while (i < mine.size() || j < theirs.size()) {
            int left = i < mine.size() ? mine.get(i).leaf() : Integer.MAX_VALUE;
            int right = j < theirs.size() ? theirs.get(j).leaf() : Integer.MAX_VALUE;
            if (left < right) {
                differing.add(mine.get(i++));
            } else if (right < left) {
                differing.add(new LeafHash(right, 0, 0));
                j++;
            } else {
                if (!mine.get(i).equals(theirs.get(j))) {
                    differing.add(mine.get(i));
                }
                i++;
                j++;
            }
        }
        if (!differing.isEmpty()) {
            // The peer may pass on the leaves of a linked cluster, which include the keys of every bucket.
            Set<LeafHash> listed = new HashSet<>(theirs);
            MerkleTree whole = local.tree();
            differing.removeIf(
                    own -> listed.contains(new LeafHash(own.leaf(), whole.xor(own.leaf()), whole.count(own.leaf()))));
        }
        if (request.takesTurn() && !differing.isEmpty() && !side.turns().grant(slotOf(differing.get(0)), from)) {
            answer.accept(PeerReply.Refused.NOT_READY);
            return;
        }
        afterBarrier(answer, new PeerReply.LeavesCompared(differing));
    }

    private int slotOf(LeafHash leaf) {
        return ownership.slot(KeyHash.firstOf(leaf.leaf(), LeafSums.DEPTH));
    }

    void storeRecords(NodeId from, PeerRequest.StoreRecords page, Consumer<PeerReply> answer) {
        side.turns().renew(ownership.slot(page.place()), from, node.self());
        PageIntake intake = new PageIntake(side, page, answer::accept);
        if (!knowsNoFloorFor(page)
                && page.records().stream().allMatch(record -> local.keyspace().knowsBucketOf(record.key()))) {
            intake.begin();
            return;
        }
        local.whole().fetchRing(from, () -> {
            if (knowsNoFloorFor(page)) {
                answer.accept(PeerReply.Refused.NOT_READY);
            } else {
                intake.begin();
            }
        });
    }

    /** After the loss of its disk, a node has the first ring, and cannot tell whether the records were read too long ago (rules.md G6). */
    private boolean knowsNoFloorFor(PeerRequest.StoreRecords page) {
        return page.asOf() > node.asOf() && node.ring().state().version().isFirst();
    }

    void syncRange(NodeId from, PeerRequest.SyncRange request, Consumer<PeerReply> answer) {
        if (node.storage().refusal(Storage.WriteKind.BACKGROUND) == Storage.Pressure.OVERLOADED) {
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.OVERLOADED));
            return;
        }
        HashRange range = new HashRange(request.first(), request.last());
        if (!ownership.mayOwn(ownership.slot(range.first())) || !ownership.mayOwn(ownership.slot(range.last()))) {
            answer.accept(STALE_RING);
            return;
        }
        side.turns().renew(ownership.slot(range.first()), from, node.self());
        long beganNanos = node.clock().nanos();
        Storage.ScanBudget budget = side.page(request.shortPage());
        Watched.whenComplete(node.storage().scan(Table.DATA, range.keys(), budget), node.loop(), (page, failure) -> {
            int slot = ownership.slot(range.first());
            // A new owner would take the lost keys for absent (rules.md H2).
            if (page == null
                    || local.lost().affects(slot) && node.ring().state().growMove(slot, from) != null) {
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.CORRUPT));
            } else if (page.entries().isEmpty()
                    && page.resumeAfter() == null
                    && !request.held().isEmpty()) {
                lookAhead(request, beganNanos, answer);
            } else {
                afterBarrier(answer, compare(from, request, range, page, beganNanos));
            }
        });
    }

    /** This node holds nothing of the range, and tells how far that goes on in the slot. The peer sends its records up to there without comparing them. */
    private void lookAhead(PeerRequest.SyncRange request, long beganNanos, Consumer<PeerReply> answer) {
        HashRange rest = new HashRange(
                request.last(), request.last().lastOfSlot(node.table().log2Slots()));
        Watched.whenComplete(
                node.storage().scan(Table.DATA, rest.keys(), TO_NEXT_RECORD), node.loop(), (page, failure) -> {
                    KeyHash emptyTo =
                            page == null || !ownership.mayOwn(ownership.slot(rest.last())) ? null : emptyTo(page, rest);
                    List<KeyHash> all =
                            request.held().stream().map(KeyDigest::hash).toList();
                    afterBarrier(
                            answer,
                            new PeerReply.RangeSynced(
                                    List.of(),
                                    all,
                                    request.last(),
                                    emptyTo,
                                    false,
                                    side.throttle().strainSince(beganNanos)));
                });
    }

    private static @Nullable KeyHash emptyTo(Storage.Page page, HashRange range) {
        if (page.entries().isEmpty()) {
            return page.resumeAfter() == null ? range.last() : KeyHash.fromBytes(page.resumeAfter());
        }
        KeyHash next = KeyHash.fromBytes(page.entries().get(0).key());
        return next.equals(range.first()) ? null : next.previous();
    }

    private PeerReply compare(
            NodeId from, PeerRequest.SyncRange request, HashRange range, Storage.Page page, long beganNanos) {
        KeyHash coveredTo = page.resumeAfter() == null ? range.last() : KeyHash.fromBytes(page.resumeAfter());
        List<KeyedObject> records = new ArrayList<>();
        List<KeyHash> wanted = new ArrayList<>();
        List<KeyDigest> theirs = request.held();
        int next = 0;
        long bytes = 0;
        boolean keptBack = false;
        @Nullable KeyHash before = null;
        for (Storage.Entry entry : page.entries()) {
            KeyHash hash = KeyHash.fromBytes(entry.key());
            if (before != null && !records.isEmpty() && bytes + entry.value().length() > ExchangeSide.PAGE.maxBytes()) {
                // A page may end with a record of any size. Such a record is sent alone; otherwise no record of the
                // range would fit.
                coveredTo = before;
                break;
            }
            before = hash;
            while (next < theirs.size() && theirs.get(next).hash().compareTo(hash) < 0) {
                wanted.add(theirs.get(next++).hash());
            }
            @Nullable KeyDigest held = null;
            if (next < theirs.size() && theirs.get(next).hash().equals(hash)) {
                held = theirs.get(next++);
            }
            StoredRecord record = local.records().decode(entry);
            if (record == null) {
                // This node's record is damaged, and will be replaced by the peer's.
                if (held != null) {
                    wanted.add(hash);
                } else if (node.ring().state().growMove(ownership.slot(hash), from) != null) {
                    // A new owner would take the key for absent (rules.md H2).
                    return new PeerReply.Refused(PeerReply.Refusal.CORRUPT);
                }
            } else if (held == null || held.digest() != local.tree().digest(hash, record.object())) {
                if (local.lifetimes().isWithheld(record.key(), record.object())) {
                    // It is as good as absent.
                    if (held != null) {
                        wanted.add(hash);
                    }
                } else if (held != null && seemsLater(request, next - 1, record)) {
                    wanted.add(hash);
                    keptBack = true;
                } else if (ownership.mayHold(from, record.key(), hash)) {
                    records.add(local.changes().toExchange(record));
                    bytes += entry.value().length();
                }
            }
        }
        while (next < theirs.size() && theirs.get(next).hash().compareTo(coveredTo) <= 0) {
            wanted.add(theirs.get(next++).hash());
        }
        return new PeerReply.RangeSynced(
                records, wanted, coveredTo, null, keptBack, side.throttle().strainSince(beganNanos));
    }

    /** Whether the peer's record at that position has probably replaced this node's. If not, the peer finds that out when it has sent it. */
    private static boolean seemsLater(PeerRequest.SyncRange request, int position, StoredRecord own) {
        return !request.writtenSeconds().isEmpty()
                && request.writtenSeconds().get(position)
                        > own.object().context().latestSeconds();
    }

    private void afterBarrier(Consumer<PeerReply> answer, PeerReply reply) {
        Watched.whenComplete(node.storage().barrier(), node.loop(), (durable, failure) -> {
            if (failure == null) {
                answer.accept(reply);
            }
        });
    }
}
