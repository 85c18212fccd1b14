package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.LeafRebuild;
import dev.quorate.core.storage.OrderTable;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.UnlistedLeaves;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Restores the entries of the table {@code order} from the records, for one of the {@link UnlistedLeaves} after the other. Meanwhile the other owners answer
 * the queries of those groups. Confined to the event loop.
 *
 * <p>A damaged entry is dropped only after every record of its leaf has a sound one. Until then it is the only sign that a key is missing (groups.md Q2).
 */
public final class OrderRepair {
    /** Before the leaves that stay are tried again: their damaged records wait for anti-entropy, or the disk takes no writes. */
    private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(1);

    /** A round stops collecting damaged entries of a leaf at so many, which keeps their removal one small batch. */
    private static final int MOST_DROPPED = 128;

    private final LocalReplica local;
    private final NodeContext node;
    private final OrderTable order;
    private final UnlistedLeaves unlisted;
    private final Metrics.Counter restored;
    private boolean serving;
    private boolean running;

    OrderRepair(LocalReplica local) {
        this.local = local;
        this.node = local.node();
        this.order = local.records().order();
        this.unlisted = order.unlisted();
        this.restored = node.metrics()
                .counter("order_entries_restored_total", "Entries of the table order restored from their records");
        node.metrics()
                .gauge(
                        "order_leaves_unlisted",
                        "Leaves whose queries wait for the repair of the table order",
                        unlisted::count);
        unlisted.onAdded(this::wake);
    }

    CompletionStage<Void> load() {
        return hasGroups() ? unlisted.load() : CompletableFuture.completedFuture(null);
    }

    public void start() {
        serving = true;
        if (unlisted.count() > 0) {
            wake();
        }
    }

    private boolean hasGroups() {
        return !local.keyspace().groupedIds().isEmpty();
    }

    /** Looks for records of the leaf that have lost their entries, which no query can notice, and begins a repair if there is one. */
    public void scrub(int leaf, Runnable done) {
        if (!hasGroups() || unlisted.contains(leaf)) {
            done.run();
            return;
        }
        new OrderWalk(local, leaf, record -> noteGapIn(leaf), complete -> done.run()).begin();
    }

    private boolean noteGapIn(int leaf) {
        if (!unlisted.contains(leaf)) {
            unlisted.add(leaf);
        }
        return true;
    }

    private void wake() {
        if (serving && !running) {
            running = true;
            node.loop().after(Duration.ZERO, this::beginRound);
        }
    }

    private void beginRound() {
        storeLeaves();
        repairFrom(0);
    }

    private void repairFrom(int lowest) {
        int leaf = unlisted.next(lowest);
        if (leaf >= 0) {
            unlisted.repairBegins(leaf);
            findDamaged(leaf, LeafRebuild.rangeOf(leaf));
            return;
        }
        storeLeaves();
        running = unlisted.count() > 0 || !unlisted.isStored();
        if (running) {
            node.loop().after(BETWEEN_ROUNDS, this::beginRound);
        }
    }

    private void storeLeaves() {
        if (!unlisted.isStored() && takesWrites()) {
            ignoreOutcome(unlisted.store());
        }
    }

    /** The damaged entries are collected first. One that was damaged after the walk had passed its record must not be dropped. */
    private void findDamaged(int leaf, Storage.KeyRange range) {
        Watched.whenComplete(node.storage().scan(Table.ORDER, range, OrderWalk.PAGE), node.loop(), (page, failure) -> {
            if (page == null) {
                end(leaf);
                return;
            }
            Bytes last = page.resumeAfter();
            if (order.condemnDamaged(page) >= MOST_DROPPED || last == null) {
                restore(leaf, last == null);
            } else {
                node.loop().after(OrderWalk.PAUSE, () -> findDamaged(leaf, range.after(last)));
            }
        });
    }

    /** @param foundAllDamaged false if the leaf needs another round for the rest of its damaged entries */
    private void restore(int leaf, boolean foundAllDamaged) {
        new OrderWalk(local, leaf, this::restore, complete -> {
                    if (complete && dropDamaged() && foundAllDamaged) {
                        unlisted.repaired(leaf);
                    }
                    if (complete || !takesWrites()) {
                        end(leaf);
                    } else {
                        // Without its damaged records the leaf differs from those of the peers, and anti-entropy
                        // replaces them.
                        local.rebuild().rebuild(leaf, rebuilt -> end(leaf));
                    }
                })
                .begin();
    }

    private boolean restore(StoredRecord record) {
        if (!takesWrites()) {
            return false;
        }
        WriteBatch batch = new WriteBatch();
        order.add(batch, record);
        restored.increment();
        ignoreOutcome(node.storage().commit(batch));
        return true;
    }

    private boolean dropDamaged() {
        if (!takesWrites()) {
            return false;
        }
        WriteBatch batch = new WriteBatch();
        order.dropCondemned(batch);
        if (!batch.changes().isEmpty()) {
            ignoreOutcome(node.storage().commit(batch));
        }
        return true;
    }

    private void end(int leaf) {
        order.spareCondemned();
        node.loop().after(OrderWalk.PAUSE, () -> repairFrom(leaf + 1));
    }

    private boolean takesWrites() {
        return node.storage().refusal(Storage.WriteKind.BACKGROUND) == null;
    }

    /** The log keeps the order of these batches, so no crash keeps the end of a repair without its entries. A log that fails ends the process. */
    private void ignoreOutcome(CompletionStage<Storage.Durable> commit) {
        Watched.whenComplete(commit, node.loop(), (durable, failure) -> {});
    }
}
