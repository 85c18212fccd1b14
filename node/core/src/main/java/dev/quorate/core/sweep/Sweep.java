package dev.quorate.core.sweep;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.RecordWalk;
import dev.quorate.core.replica.SweepPace;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.ScanRates;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/**
 * One pass through the records of a shard, at its first start and after a bucket was dropped. It removes the records of dropped buckets. The first pass
 * also gives reminders to ended records, which lack them in a data directory that was migrated from below level 3. A restart continues it. Confined to the event loop.
 */
public final class Sweep {
    private static final Bytes KEY = Bytes.utf8("sweep");
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final LocalReplica local;
    private final NodeContext node;
    private final BackgroundThrottle throttle;
    private final Metrics.Counter removed;
    private SweepProgress progress = SweepProgress.completed(0);
    private long removedBytes;
    // Also until the stored position is read.
    private boolean running = true;

    public Sweep(LocalReplica local, BackgroundThrottle throttle, ScanRates rates) {
        this.local = local;
        this.node = local.node();
        this.throttle = throttle;
        throttle.limit(
                BackgroundActivity.SWEEP,
                SweepPace.upTo(local.range().share(rates.sweepKeysPerSecond())),
                SweepPace.upTo(local.range().share(rates.sweepBytesPerSecond())));
        this.removed = node.metrics().counter("sweep_records_removed_total", "Records of dropped buckets removed");
        node.ring().onChange((before, now) -> wake());
        node.metrics()
                .gauge(
                        "sweep_running",
                        "1 while records of dropped buckets are being removed",
                        () -> progress.isComplete() ? 0 : 1);
    }

    /** The new shards keep what all former ones have completed, and begin a pass that was under way again. */
    public static void divide(ShardEntries entries) {
        List<Bytes> former = entries.take(KEY);
        if (former.size() == entries.formerLoops()) {
            int reached = former.stream()
                    .mapToInt(stored -> SweepProgress.decode(stored).reached())
                    .min()
                    .orElseThrow();
            for (ShardRange range : entries.ranges()) {
                entries.put(range, KEY, SweepProgress.completed(reached).encode());
            }
        }
    }

    public void start() {
        Watched.whenComplete(node.storage().get(Table.META, KEY), node.loop(), (stored, failure) -> {
            if (stored != null) {
                progress = SweepProgress.decode(stored);
            }
            nextPage();
        });
    }

    private void wake() {
        if (!running) {
            running = true;
            nextPage();
        }
    }

    private void nextPage() {
        List<Integer> dropped = node.ring().state().buckets().dropped();
        int wanted = 1 + dropped.size();
        running = progress.reached() < wanted;
        if (!running) {
            return;
        }
        progress = progress.towards(wanted);
        CompletionStage<Storage.Page> read = givesReminders()
                ? node.storage().scan(Table.DATA, progress.rest(), SweepPace.PAGE)
                : node.storage().scanBuckets(new TreeSet<>(dropped), progress.rest(), SweepPace.PAGE);
        Watched.whenComplete(read, node.loop(), (page, failure) -> {
            if (page == null) {
                node.timers().after(RETRY, this::nextPage);
            } else {
                sweep(page);
            }
        });
    }

    private boolean givesReminders() {
        return progress.reached() == 0;
    }

    private void sweep(Storage.Page page) {
        WriteBatch batch = new WriteBatch();
        List<KeyHash> dropped = new ArrayList<>();
        for (Storage.Entry entry : page.entries()) {
            KeyHash hash = KeyHash.fromBytes(entry.key());
            StoredRecord record = local.records().decode(entry);
            if (record != null && local.keyspace().isDropped(record.key())) {
                dropped.add(hash);
                removedBytes += entry.value().length();
            } else if (record != null && givesReminders()) {
                local.records().due().index(batch, hash, null, record);
            }
        }
        BitSet left = new BitSet();
        RecordWalk.over(
                local,
                dropped,
                (index, lookup) -> left.set(
                        index, lookup instanceof Lookup.Found found && !erase(dropped.get(index), found.record())),
                () -> {
                    if (!left.isEmpty() || node.storage().refusal(Storage.WriteKind.BACKGROUND_DELETE) != null) {
                        node.timers().after(RETRY, this::nextPage);
                    } else {
                        passed(page, batch);
                    }
                });
    }

    private boolean erase(KeyHash hash, StoredRecord record) {
        boolean erased = local.erase(hash, record, DueTable.NEVER);
        if (erased) {
            removed.increment();
        }
        return erased;
    }

    private void passed(Storage.Page page, WriteBatch batch) {
        progress = progress.after(page.resumeAfter());
        node.commitWithoutWaiting(batch.andPut(Table.META, KEY, progress.encode()));
        if (page.resumeAfter() == null && removedBytes > 0) {
            node.storage().removed(Storage.KeyRange.ALL, removedBytes);
            removedBytes = 0;
        }
        SweepPace.after(page, throttle, this::nextPage);
    }
}
