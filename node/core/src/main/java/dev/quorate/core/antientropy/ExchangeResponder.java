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
 * Answers the exchanges that peers lead, without state between two messages. Every answer waits for the barrier, since
 * the peer may count what it says, and not ask again (rules.md A4). For the same reason it answers only for slots that
 * this node owns. Confined to the event loop.
 */
final class ExchangeResponder {
    /** Limit for the records read for one message, and approximately for the bytes in its answer. */
    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(512, 256 << 10);

    /**
     * One of the two nodes does not know yet that the slot has other owners. Data that is left here after a transfer
     * must not be compared: a recovering node would count the exchange as one with an owner.
     */
    private static final PeerReply STALE_RING = new PeerReply.Refused(PeerReply.Refusal.STALE_RING);

    private final LocalReplica local;
    private final NodeContext node;
    private final Ownership ownership;
    private final SharedTree tree;

    ExchangeResponder(LocalReplica local, SharedTree tree) {
        this.tree = tree;
        this.local = local;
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
        afterBarrier(answer, new PeerReply.LeavesCompared(differing));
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
        Watched.whenComplete(node.storage().scan(Table.DATA, range.keys(), PAGE), node.loop(), (page, failure) -> {
            int slot = ownership.slot(range.first());
            // A new owner would take the lost keys for absent (rules.md H2).
            if (page == null
                    || local.lost().affects(slot) && node.ring().state().growMove(slot, from) != null) {
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.CORRUPT));
            } else {
                afterBarrier(answer, compare(from, request, range, page));
            }
        });
    }

    private PeerReply compare(NodeId from, PeerRequest.SyncRange request, HashRange range, Storage.Page page) {
        KeyHash coveredTo = page.resumeAfter() == null ? range.last() : KeyHash.fromBytes(page.resumeAfter());
        List<KeyedObject> records = new ArrayList<>();
        List<KeyHash> wanted = new ArrayList<>();
        List<KeyDigest> theirs = request.held();
        int next = 0;
        long bytes = 0;
        @Nullable KeyHash before = null;
        for (Storage.Entry entry : page.entries()) {
            KeyHash hash = KeyHash.fromBytes(entry.key());
            if (before != null && !records.isEmpty() && bytes + entry.value().length() > PAGE.maxBytes()) {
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
                } else if (ownership.mayHold(from, record.key(), hash)) {
                    records.add(local.changes().toExchange(record));
                    bytes += entry.value().length();
                }
            }
        }
        while (next < theirs.size() && theirs.get(next).hash().compareTo(coveredTo) <= 0) {
            wanted.add(theirs.get(next++).hash());
        }
        return new PeerReply.RangeSynced(records, wanted, coveredTo);
    }

    private void afterBarrier(Consumer<PeerReply> answer, PeerReply reply) {
        Watched.whenComplete(node.storage().barrier(), node.loop(), (durable, failure) -> {
            if (failure == null) {
                answer.accept(reply);
            }
        });
    }
}
