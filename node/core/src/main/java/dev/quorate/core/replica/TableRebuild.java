package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.LeafRebuild;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.UnlistedLeaves;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Fills the tables that storage has dropped as damaged, in one pass through a shard's records (rules.md R9). It ends before the shard serves: without its
 * leaves or hints, a node would take itself for empty or drained. Repeating it after a crash does no harm. Confined to the event loop.
 *
 * <p>The marks for linked clusters need no pass, because each start compares the records with those clusters.
 */
final class TableRebuild {
    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(512, 1 << 20);
    private static final Duration WHILE_REFUSED = Duration.ofMillis(100);

    private final LocalReplica local;
    private final NodeContext node;
    private final Set<Table> lost;
    private final int endLeaf;
    private final boolean listsGroups;
    private final Storage.ScanBudget budget;
    private final LeafSums leaves = new LeafSums();
    // The leaves with a damaged block, which is erased only once the shard serves.
    private final BitSet unreadable = new BitSet();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    TableRebuild(LocalReplica local, Set<Table> lost) {
        this.local = local;
        this.node = local.node();
        this.lost = lost;
        this.endLeaf = local.range().endSlot(LeafSums.DEPTH);
        this.listsGroups =
                lost.contains(Table.ORDER) && !local.keyspace().groupedIds().isEmpty();
        // An entry with a long sort key is nearly as large as its record, and a page's entries must fit into one batch.
        this.budget = listsGroups
                ? new Storage.ScanBudget(PAGE.maxEntries(), (int)
                        Math.min(PAGE.maxBytes(), node.storage().largestBatchBytes() / 4))
                : PAGE;
    }

    /** Completes when all entries are durable. */
    CompletionStage<Void> run() {
        if (lost.stream().allMatch(table -> table == Table.MARKS || table == Table.ORDER && !listsGroups)) {
            return CompletableFuture.completedFuture(null);
        }
        WriteBatch batch = new WriteBatch();
        if (lost.contains(Table.CHANGES)) {
            local.changes().expireCursors(batch);
        }
        store(batch, () -> continueAt(local.range().firstSlot(LeafSums.DEPTH)));
        return done;
    }

    private void continueAt(int leaf) {
        if (leaf == endLeaf) {
            storeUnlisted();
        } else {
            scan(leaf, LeafRebuild.rangeOf(leaf).from(), endLeaf);
        }
    }

    /** Reads from a key in {@code leaf} on. After a failure it reads only the rest of that leaf, so that damage hides no more leaves than it touches. */
    private void scan(int leaf, Bytes from, int untilLeaf) {
        Storage.KeyRange range =
                new Storage.KeyRange(from, LeafRebuild.rangeOf(untilLeaf - 1).endExclusive());
        Watched.whenComplete(node.storage().scan(Table.DATA, range, budget), node.loop(), (page, failure) -> {
            if (page == null && untilLeaf > leaf + 1) {
                scan(leaf, from, leaf + 1);
            } else if (page == null) {
                unreadable.set(leaf);
                mayLackEntries(leaf);
                node.loop().after(Duration.ZERO, () -> continueAt(leaf + 1));
            } else {
                WriteBatch batch = new WriteBatch();
                page.entries().forEach(entry -> restore(batch, entry));
                Bytes last = page.resumeAfter();
                store(batch, () -> {
                    if (last == null) {
                        continueAt(untilLeaf);
                    } else {
                        scan(
                                MerkleTree.leafOf(KeyHash.fromBytes(last)),
                                range.after(last).from(),
                                untilLeaf);
                    }
                });
            }
        });
    }

    /** A damaged record stays out of its leaf, which then differs from those of the peers, and is repaired. */
    private void restore(WriteBatch batch, Storage.Entry entry) {
        StoredRecord record = local.records().decode(entry);
        KeyHash hash = KeyHash.fromBytes(entry.key());
        if (record == null) {
            mayLackEntries(MerkleTree.leafOf(hash));
            return;
        }
        if (listsGroups) {
            local.records().order().add(batch, record);
        }
        if (lost.contains(Table.MERKLE)) {
            leaves.add(MerkleTree.leafOf(hash), local.tree().digest(hash, record.object()), 1);
        }
        if (lost.contains(Table.HINTS)) {
            local.records().hints().restore(batch, hash, record);
        }
        if (lost.contains(Table.DUE)) {
            local.records().due().index(batch, hash, null, record);
        }
        if (lost.contains(Table.CHANGES) && local.changes().feedOf(record).isOn()) {
            local.changes().expiries().add(batch, ChangeLog.nextExpiry(record), hash);
        }
    }

    /** A query would take a record without an entry for absent, so the leaf's groups are not listed until {@link OrderRepair} can read it. */
    private void mayLackEntries(int leaf) {
        if (listsGroups) {
            local.records().order().unlisted().add(leaf);
        }
    }

    private void storeUnlisted() {
        UnlistedLeaves unlisted = local.records().order().unlisted();
        if (unlisted.isStored()) {
            storeLeaves();
        } else {
            write(unlisted::store, this::storeLeaves);
        }
    }

    private void storeLeaves() {
        if (!lost.contains(Table.MERKLE)) {
            countHints();
            return;
        }
        // Such a leaf must not look empty: only a leaf in use is marked, and computed again after the erasure.
        unreadable.stream().forEach(leaf -> leaves.add(leaf, 0, 1));
        write(() -> local.rebuild().correctAll(leaves), this::markUnreadable);
    }

    private void markUnreadable() {
        if (unreadable.isEmpty()) {
            countHints();
        } else {
            write(() -> local.rebuild().invalidateSome(unreadable, node.random()), this::markUnreadable);
        }
    }

    private void countHints() {
        continueAfter(local.records().hints().load(), () -> done.complete(null));
    }

    private void store(WriteBatch batch, Runnable then) {
        if (batch.changes().isEmpty()) {
            node.loop().after(Duration.ZERO, then);
        } else {
            write(() -> node.storage().commit(batch), then);
        }
    }

    private void write(Supplier<CompletionStage<?>> commit, Runnable then) {
        if (node.storage().refusal(Storage.WriteKind.REPLICA_MERGE) == null) {
            continueAfter(commit.get(), then);
        } else {
            node.loop().after(WHILE_REFUSED, () -> write(commit, then));
        }
    }

    /** The next step is a timer, so that other work gets its turn, and a long table does not become a deep stack. */
    private void continueAfter(CompletionStage<?> step, Runnable then) {
        Watched.whenComplete(step, node.loop(), (value, failure) -> {
            if (failure == null) {
                node.loop().after(Duration.ZERO, then);
            } else {
                done.completeExceptionally(failure);
            }
        });
    }
}
