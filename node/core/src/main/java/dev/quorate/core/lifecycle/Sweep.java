package dev.quorate.core.lifecycle;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Watched;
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

/**
 * One pass through all records of a shard, after a bucket was dropped and when the ring reaches level 3. It removes the records of dropped buckets, and
 * the first time gives reminders to those that ended before there were any. A restart continues it. Confined to the event loop.
 */
final class Sweep {
    private static final Bytes KEY = Bytes.utf8("sweep");
    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(512, 256 << 10);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final LocalReplica local;
    private final NodeContext node;
    private final Vouching vouching;
    private final BackgroundThrottle throttle;
    // Goals number what a pass has to know: 1 for level 3, and one more for each dropped bucket.
    private int reached;
    private int goal;
    // Empty at the start of a pass.
    private Bytes position = Bytes.EMPTY;
    // Also until the stored position is read.
    private boolean running = true;

    Sweep(LocalReplica local, Vouching vouching, BackgroundThrottle throttle) {
        this.local = local;
        this.node = local.node();
        this.vouching = vouching;
        this.throttle = throttle;
        node.ring().onChange((before, now) -> wake());
        node.metrics()
                .gauge(
                        "sweep_running",
                        "1 while records of dropped buckets are being removed",
                        () -> reached < goal ? 1 : 0);
    }

    /** The new shards keep what all former ones have completed, and begin a pass that was under way again. */
    static void divide(ShardEntries entries) {
        List<Bytes> former = entries.take(KEY);
        if (former.size() == entries.formerLoops()) {
            int reached = former.stream()
                    .mapToInt(stored -> (int) new ByteReader(stored).varint())
                    .min()
                    .orElseThrow();
            for (ShardRange range : entries.ranges()) {
                entries.put(range, KEY, encode(reached, reached, Bytes.EMPTY));
            }
        }
    }

    private static Bytes encode(int reached, int goal, Bytes position) {
        ByteWriter out = new ByteWriter(32);
        out.varint(reached);
        out.varint(goal);
        out.sized(position);
        return out.bytes();
    }

    /** Call once the ring allows collecting. */
    void start() {
        Watched.whenComplete(node.storage().get(Table.META, KEY), node.loop(), (stored, failure) -> {
            if (stored != null) {
                ByteReader in = new ByteReader(stored);
                reached = (int) in.varint();
                goal = (int) in.varint();
                position = in.sized("position");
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
        int wanted = 1 + node.ring().state().buckets().dropped().size();
        running = reached < wanted;
        if (!running) {
            return;
        }
        if (goal < wanted) {
            goal = wanted;
            position = Bytes.EMPTY;
        }
        Storage.KeyRange rest = position.isEmpty() ? Storage.KeyRange.ALL : Storage.KeyRange.ALL.after(position);
        Watched.whenComplete(node.storage().scan(Table.DATA, rest, PAGE), node.loop(), (page, failure) -> {
            if (page == null) {
                node.timers().after(RETRY, this::nextPage);
            } else {
                sweep(page);
            }
        });
    }

    private void sweep(Storage.Page page) {
        WriteBatch batch = new WriteBatch();
        List<KeyHash> dropped = new ArrayList<>();
        for (Storage.Entry entry : page.entries()) {
            KeyHash hash = KeyHash.fromBytes(entry.key());
            StoredRecord record = local.records().decode(entry);
            if (record != null && local.keyspace().isDropped(record.key())) {
                dropped.add(hash);
            } else if (record != null && reached == 0) {
                local.records().due().index(batch, hash, null, record);
            }
        }
        BitSet left = new BitSet();
        RecordWalk.over(
                local,
                dropped,
                (index, lookup) -> left.set(
                        index,
                        lookup instanceof Lookup.Found found && !vouching.erase(dropped.get(index), found.record())),
                () -> {
                    if (!left.isEmpty() || node.storage().refusal(Storage.WriteKind.BACKGROUND_DELETE) != null) {
                        node.timers().after(RETRY, this::nextPage);
                    } else {
                        passed(page, batch);
                    }
                });
    }

    private void passed(Storage.Page page, WriteBatch batch) {
        Bytes last = page.resumeAfter();
        position = last == null ? Bytes.EMPTY : last;
        reached = last == null ? goal : reached;
        node.commitWithoutWaiting(batch.andPut(Table.META, KEY, encode(reached, goal, position)));
        throttle.after(
                BackgroundActivity.SWEEP,
                page.entries().size(),
                page.entries().stream()
                        .mapToLong(entry -> entry.value().length())
                        .sum(),
                this::nextPage);
    }
}
