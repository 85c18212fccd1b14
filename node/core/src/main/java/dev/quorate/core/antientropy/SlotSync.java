package dev.quorate.core.antientropy;

import dev.quorate.core.antientropy.Exchange.Completeness;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.LeafRebuild;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.StoredRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The part of an {@link Exchange} that goes through the differing ranges of one slot, page by page. */
final class SlotSync {
    /** Limit for this node's records in one message. */
    static final Storage.ScanBudget PAGE = new Storage.ScanBudget(512, 256 << 10);

    /** Reading and correcting a leaf costs about as much as comparing that many consecutive keys. */
    static final int KEYS_OF_A_LEAF = 32;

    private final Exchange exchange;
    private final LocalReplica local;
    private final NodeContext node;
    private final @Nullable SlotCopy copy;
    private final int slot;
    private final SortedMap<Integer, Integer> leaves;
    private final Runnable done;
    private final Deque<HashRange> ranges;
    private final Set<Integer> explained = new HashSet<>();
    private final List<HashRange> lacking = new ArrayList<>();
    private boolean incomplete;

    SlotSync(Exchange exchange, int slot, SortedMap<Integer, Integer> leaves, Runnable done) {
        this.exchange = exchange;
        this.local = exchange.side.local();
        this.node = local.node();
        this.copy = exchange.copy;
        this.slot = slot;
        this.leaves = leaves;
        this.done = done;
        this.ranges = new ArrayDeque<>(
                copy != null && copy.everyKey()
                        ? List.of(HashRange.ofLeaves(exchange.side.firstLeaf(slot), exchange.side.endLeaf(slot) - 1))
                        : HashRange.ofLeaves(new ArrayList<>(leaves.keySet()), local.tree()));
    }

    void nextRange() {
        HashRange next = ranges.poll();
        if (next != null) {
            page(next);
            return;
        }
        List<Integer> unexplained = new ArrayList<>();
        for (int leaf : leaves.keySet()) {
            if (!explained.contains(leaf)) {
                unexplained.add(leaf);
            }
        }
        if (unexplained.isEmpty()) {
            rebuild(unexplained, 0);
            return;
        }
        // Most are explained by records that another exchange, a hint or a write has brought meanwhile.
        exchange.compareLeaves(slot, exchange.side.firstLeaf(slot), new TreeMap<>(), found -> {
            unexplained.retainAll(found.keySet());
            rebuild(unexplained, 0);
        });
    }

    /** These leaves differ although no record does: this node's leaf or the peer's does not match its records, or its share of narrow buckets is not known yet. */
    private void rebuild(List<Integer> unexplained, int index) {
        if (exchange.hasEnded()) {
            return;
        }
        if (index == unexplained.size()) {
            if (incomplete) {
                exchange.slotIncomplete();
            } else {
                exchange.slotDone(slot, lacking);
            }
            done.run();
            return;
        }
        local.rebuild().rebuild(unexplained.get(index), result -> {
            if (result.outcome() == LeafRebuild.LeafState.CORRECTED) {
                exchange.progress().leafCorrected();
            }
            // The records that were read count for the rate like compared ones; there are thousands of leaves if a
            // whole slot is wrong.
            exchange.pauseAfter(KEYS_OF_A_LEAF + result.records(), 0, () -> rebuild(unexplained, index + 1));
        });
    }

    private void page(HashRange range) {
        long asOf = node.asOf();
        Watched.whenComplete(node.storage().scan(Table.DATA, range.keys(), PAGE), node.loop(), (page, failure) -> {
            if (failure != null || page == null) {
                exchange.end(Completeness.INCOMPLETE, "this node's records cannot be read");
            } else if (!exchange.hasEnded()) {
                exchange.window.enter(() -> ask(range, page, asOf));
            }
        });
    }

    private void ask(HashRange range, Storage.Page page, long asOf) {
        KeyHash last = page.resumeAfter() == null ? range.last() : KeyHash.fromBytes(page.resumeAfter());
        List<KeyDigest> held = new ArrayList<>(page.entries().size());
        Map<KeyHash, StoredRecord> records = new HashMap<>();
        for (Storage.Entry entry : page.entries()) {
            KeyHash hash = KeyHash.fromBytes(entry.key());
            StoredRecord record = local.records().decode(entry);
            // A damaged record is left out, so that the peer sends its own. The receiver of a slot has none, so the
            // record has to be replaced first.
            if (record == null && copy != null) {
                incomplete("a damaged record is being replaced");
                copy.damaged(MerkleTree.leafOf(hash));
            }
            if (record != null && local.lifetimes().isWithheld(record.key(), record.object())) {
                explained(hash);
            } else if (record != null && local.ownership().mayHold(exchange.peer(), record.key(), hash)) {
                held.add(new KeyDigest(hash, local.tree().digest(hash, record.object())));
                records.put(hash, record);
            }
        }
        exchange.call(new PeerRequest.SyncRange(range.first(), last, held), reply -> {
            if (reply instanceof PeerReply.RangeSynced synced) {
                exchange.notBusy();
                new PageSync(exchange, this, range, records, synced, asOf).begin();
            } else if (reply.refusal() == PeerReply.Refusal.OVERLOADED) {
                exchange.whenLessBusy("the peer's storage is overloaded", () -> ask(range, page, asOf));
            } else if (reply.refusal() == PeerReply.Refusal.RECORD_TOO_LARGE) {
                exchange.window.leave(0);
                narrow(range);
            } else {
                exchange.incomplete(reply);
            }
        });
    }

    /**
     * The answer does not fit into one message. Answers for halves of the range do, except for the record that is
     * too large by itself.
     */
    private void narrow(HashRange range) {
        KeyHash middle = range.middle(!local.keyspace().groupedIds().isEmpty());
        if (middle == null) {
            lacks(range);
        } else {
            ranges.addFirst(range.after(middle));
            ranges.addFirst(range.until(middle));
        }
        // The peer has read a page for nothing.
        exchange.pauseAfter(0, PAGE.maxBytes(), this::nextRange);
    }

    /** The peer has a record in this range that this node cannot store. */
    void lacks(HashRange range) {
        explained(range.first());
        exchange.problems.tooLarge();
        lacking.add(range);
    }

    /** The slot has to be compared again before it counts as complete. */
    void incomplete(String why) {
        exchange.problems.notTaken(why);
        incomplete = true;
    }

    void explained(KeyHash hash) {
        explained.add(MerkleTree.leafOf(hash));
    }

    void covered(HashRange range, KeyHash coveredTo, int keys, long bytes) {
        exchange.progress().compared(keys);
        KeyHash end = coveredTo.compareTo(range.last()) >= 0 ? range.last() : coveredTo;
        boolean whole = end.equals(range.last());
        if (copy != null && copy.everyKey()) {
            exchange.progress().passed(keys);
        } else {
            leavesPassed(range.first(), end, whole);
        }
        exchange.pauseAfter(keys, bytes, () -> {
            if (whole) {
                nextRange();
            } else {
                page(range.after(end));
            }
        });
    }

    private void leavesPassed(KeyHash from, KeyHash to, boolean whole) {
        int first = MerkleTree.leafOf(from);
        int end = MerkleTree.leafOf(to) + (whole ? 1 : 0);
        leaves.subMap(first, Math.max(first, end)).values().forEach(exchange.progress()::passed);
    }
}
