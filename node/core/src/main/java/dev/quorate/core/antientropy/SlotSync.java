package dev.quorate.core.antientropy;

import dev.quorate.core.antientropy.Exchange.Completeness;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Strain;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.LeafRebuild;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Table;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The part of an {@link Exchange} that goes through the differing ranges of one slot, page by page. */
final class SlotSync {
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
    private @Nullable KeyHash emptyAtPeerTo;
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
            page(next, exchange.mayKeepBack());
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
        exchange.compareLeaves(slot, exchange.side.firstLeaf(slot), new TreeMap<>(), null, found -> {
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
        long beganNanos = node.clock().nanos();
        local.rebuild().rebuild(unexplained.get(index), result -> {
            if (result.outcome() == LeafRebuild.LeafState.CORRECTED) {
                exchange.progress().leafCorrected();
            }
            // The records that were read count for the rate like compared ones; there are thousands of leaves if a
            // whole slot is wrong.
            exchange.pauseAfterLeaf(result.records(), beganNanos, () -> rebuild(unexplained, index + 1));
        });
    }

    private void page(HashRange range, boolean mayKeepBack) {
        exchange.side.turns().renew(slot, node.self(), exchange.peer());
        PageSync sync = new PageSync(exchange, this, range, node.asOf());
        long beganNanos = node.clock().nanos();
        Watched.whenComplete(
                node.storage().scan(Table.DATA, range.keys(), exchange.page()), node.loop(), (page, failure) -> {
                    if (failure != null || page == null) {
                        exchange.end(Completeness.INCOMPLETE, "this node's records cannot be read");
                    } else if (!exchange.hasEnded()) {
                        Strain reading = exchange.side.throttle().strainSince(beganNanos);
                        exchange.window.enter(() -> sync.begin(page, reading, mayKeepBack));
                    }
                });
    }

    /** This time the peer sends each of its versions that differs. */
    void compareAgain(HashRange range) {
        emptyAtPeerTo = null;
        page(range, false);
    }

    /** @param last up to which the peer has said that it holds nothing, from the page that it has just answered on; null if it has not */
    void emptyAtPeerTo(@Nullable KeyHash last) {
        emptyAtPeerTo = last;
    }

    /** Whether the next page, which ends with that hash, needs no comparison. What the peer has stored meanwhile came after the exchange began. */
    boolean isEmptyAtPeer(KeyHash last) {
        return emptyAtPeerTo != null && last.compareTo(emptyAtPeerTo) <= 0;
    }

    /**
     * The answer does not fit into one message. Answers for halves of the range do, except for the record that is
     * too large by itself.
     */
    void narrow(HashRange range) {
        KeyHash middle = range.middle(!local.keyspace().groupedIds().isEmpty());
        if (middle == null) {
            lacks(range);
        } else {
            ranges.addFirst(range.after(middle));
            ranges.addFirst(range.until(middle));
        }
        // The peer has read a page for nothing.
        exchange.pauseAfter(0, ExchangeSide.PAGE.maxBytes(), Strain.NONE, this::nextRange);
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

    void covered(HashRange range, KeyHash coveredTo, int keys) {
        KeyHash end = coveredTo.compareTo(range.last()) >= 0 ? range.last() : coveredTo;
        boolean whole = end.equals(range.last());
        if (copy != null && copy.everyKey()) {
            exchange.progress().passed(keys);
        } else {
            leavesPassed(range.first(), end, whole);
        }
        if (whole) {
            nextRange();
        } else {
            page(range.after(end), exchange.mayKeepBack());
        }
    }

    private void leavesPassed(KeyHash from, KeyHash to, boolean whole) {
        int first = MerkleTree.leafOf(from);
        int end = MerkleTree.leafOf(to) + (whole ? 1 : 0);
        leaves.subMap(first, Math.max(first, end)).values().forEach(exchange.progress()::passed);
    }
}
