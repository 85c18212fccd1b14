package dev.quorate.core.transfer;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Deletes the records of a slot that this node no longer owns, page by page, except those with hints. Sends nothing to
 * other nodes: the new owner received everything before. Confined to the event loop.
 */
final class Purge {
    private static final Duration WHILE_REFUSED = Duration.ofSeconds(1);

    private final LocalReplica local;
    private final NodeContext node;
    private final TransferConfig config;
    private final BackgroundThrottle throttle;
    private final int slot;
    private final boolean toReceive;
    private final Metrics.Counter purged;
    private final Consumer<Purge> over;
    private Storage.KeyRange keys;
    private BiPredicate<KeyHash, Lookup> selected = (hash, lookup) -> true;
    private boolean stopped;
    private boolean missed;
    private boolean ended;
    private boolean inTaskOfScan;
    private int underWay;
    private long pageBeganNanos;
    private long removedBytes;

    /**
     * @param toReceive whether the slot is cleared to be received afterwards
     * @param over called once, when nothing is under way any more
     */
    Purge(
            LocalReplica local,
            TransferConfig config,
            BackgroundThrottle throttle,
            int slot,
            boolean toReceive,
            Metrics.Counter purged,
            Consumer<Purge> over) {
        this.local = local;
        this.node = local.node();
        this.config = config;
        this.throttle = throttle;
        this.slot = slot;
        this.toReceive = toReceive;
        this.purged = purged;
        this.over = over;
        this.keys = Storage.KeyRange.ofSlots(slot, slot + 1, node.table().log2Slots());
    }

    /** Goes through all slots of the shard, and deletes only the selected records. */
    static Purge ofShard(
            LocalReplica local,
            TransferConfig config,
            BackgroundThrottle throttle,
            BiPredicate<KeyHash, Lookup> selected,
            Metrics.Counter purged,
            Consumer<Purge> over) {
        int log2Slots = local.node().table().log2Slots();
        Purge purge = new Purge(local, config, throttle, local.range().firstSlot(log2Slots), false, purged, over);
        purge.keys = Storage.KeyRange.ofSlots(purge.slot, local.range().endSlot(log2Slots), log2Slots);
        purge.selected = selected;
        return purge;
    }

    int slot() {
        return slot;
    }

    boolean isToReceive() {
        return toReceive;
    }

    /** Whether it has gone through the whole slot. */
    boolean isComplete() {
        return ended && !stopped && !missed;
    }

    void start() {
        page(keys);
    }

    /** Deletes nothing from now on: the slot comes back. */
    void stop() {
        stopped = true;
    }

    private void page(Storage.KeyRange range) {
        if (stopped) {
            end();
            return;
        }
        if (node.storage().refusal(Storage.WriteKind.CLIENT_DELETE) != null
                || local.loneWrites().awaitRescue()) {
            node.timers().after(WHILE_REFUSED, () -> page(range));
            return;
        }
        pageBeganNanos = node.clock().nanos();
        int records = throttle.wantsShortPages()
                ? Math.min(config.purgePage(), BackgroundThrottle.SHORT_PAGE_KEYS)
                : config.purgePage();
        Storage.ScanBudget budget = new Storage.ScanBudget(records, 1 << 20);
        // A scan that reports later may have been overtaken by a write.
        inTaskOfScan = true;
        Watched.whenComplete(node.storage().scan(Table.DATA, range, budget), node.loop(), (page, failure) -> {
            if (page == null) {
                missed = true;
                end();
                return;
            }
            underWay = 1;
            local.records().together(() -> page.entries().forEach(entry -> purge(entry, range, page)));
            passed(range, page);
        });
        inTaskOfScan = false;
    }

    private void purge(Storage.Entry entry, Storage.KeyRange range, Storage.Page page) {
        underWay++;
        KeyHash hash = KeyHash.fromBytes(entry.key());
        Consumer<Lookup> removal = lookup -> {
            remove(hash, lookup, entry.value().length());
            passed(range, page);
        };
        boolean accepted = inTaskOfScan
                ? local.records().update(entry, removal)
                : local.records().update(hash, removal);
        if (!accepted) {
            missed = true;
            passed(range, page);
        }
    }

    private void passed(Storage.KeyRange range, Storage.Page page) {
        Check.state(underWay > 0, "more records were purged than read");
        underWay--;
        if (underWay > 0) {
            return;
        }
        Bytes last = page.resumeAfter();
        if (last == null) {
            end();
        } else {
            long restNanos = throttle.restNanos(
                    BackgroundActivity.TRANSFER, page.entries().size(), throttle.strainSince(pageBeganNanos));
            node.timers()
                    .after(
                            Duration.ofNanos(
                                    Math.max(restNanos, config.purgePause().toNanos())),
                            () -> page(range.after(last)));
        }
    }

    private void remove(KeyHash hash, Lookup lookup, int bytes) {
        // Checked again: the slot may have come back while this waited for its turn.
        if (stopped || !selected.test(hash, lookup)) {
            return;
        }
        // A record with hints stays, since it may be the only copy of a write (rules.md A8).
        if (lookup instanceof Lookup.Found found && found.record().hints().isEmpty()) {
            removedBytes += bytes;
            count(local.records().remove(hash, found.record()));
        } else if (lookup instanceof Lookup.Damaged) {
            count(local.records().replaceDamaged(hash, null));
        }
    }

    private void count(CompletionStage<Storage.Durable> durable) {
        // A failed log ends the process.
        Watched.whenComplete(durable, node.loop(), (done, failure) -> {
            if (failure == null) {
                purged.increment();
            }
        });
    }

    private void end() {
        ended = true;
        node.storage().removed(keys, removedBytes);
        over.accept(this);
    }
}
