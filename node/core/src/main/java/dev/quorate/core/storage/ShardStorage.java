package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.storage.Storage.WriteKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node's storage as one of several shards sees it: the records of its range with their leaves and index entries, and entries of its own in {@link Table#META}. So a shard
 * works as if it had the storage for itself. A node with one loop does not use this class.
 */
public final class ShardStorage implements Storage {
    private final Storage shared;
    private final ShardRange range;
    private final EventLoop loop;
    private final KeyRange hashes;
    private final KeyRange leaves;

    public ShardStorage(Storage shared, ShardRange range, EventLoop loop) {
        this.shared = shared;
        this.range = range;
        this.loop = loop;
        int firstLeaf = range.firstSlot(LeafSums.DEPTH);
        int endLeaf = range.endSlot(LeafSums.DEPTH);
        this.hashes = KeyRange.ofSlots(firstLeaf, endLeaf, LeafSums.DEPTH);
        this.leaves = new KeyRange(LeafDelta.keyOf(firstLeaf), LeafDelta.keyOf(endLeaf));
    }

    private Storage shared() {
        Check.state(loop.isCurrent(), "%s is used from another loop (rules.md C8)", range);
        return shared;
    }

    private Bytes stored(Table table, Bytes key) {
        return table == Table.META ? ShardEntries.storedKey(range, key) : key;
    }

    @Override
    public CompletionStage<@Nullable Bytes> get(Table table, Bytes key) {
        return shared().get(table, stored(table, key));
    }

    @Override
    public CompletionStage<Durable> commit(WriteBatch batch) {
        return shared().commit(batch.touches(Table.META) ? withStoredKeys(batch) : batch);
    }

    private WriteBatch withStoredKeys(WriteBatch batch) {
        WriteBatch own = new WriteBatch();
        for (WriteBatch.TableMutation change : batch.changes()) {
            own.changes()
                    .add(new WriteBatch.TableMutation(
                            change.table(), stored(change.table(), change.key()), change.value()));
        }
        return own;
    }

    @Override
    public CompletionStage<Page> scan(Table table, KeyRange keys, ScanBudget budget) {
        return switch (table) {
            case DATA, ORDER -> shared().scan(table, common(keys, hashes), budget);
            case MERKLE -> shared().scan(table, common(keys, leaves), budget);
            case HINTS, MARKS ->
                shared().scan(table, common(keys, HintTable.narrowed(keys, hashes)), budget)
                        .thenApply(this::ownEntries);
            case DUE -> shared().scan(table, keys, budget).thenApply(page -> pastOthers(ownEntries(page)));
            case CHANGES -> shared().scan(table, keys, budget).thenApply(page -> ownEntries(page, ChangeTable::hashIn));
            case META -> {
                Bytes end = Objects.requireNonNull(keys.endExclusive(), "a shard scans its entries by name");
                yield shared().scan(table, new KeyRange(stored(table, keys.from()), stored(table, end)), budget)
                        .thenApply(ShardStorage::withPlainKeys);
            }
        };
    }

    @Override
    public CompletionStage<Page> scanOrderDescending(KeyRange keys, ScanBudget budget) {
        return shared().scanOrderDescending(common(keys, hashes), budget);
    }

    @Override
    public CompletionStage<Page> scanBuckets(Set<Integer> bucketIds, KeyRange keys, ScanBudget budget) {
        return shared().scanBuckets(bucketIds, common(keys, hashes), budget);
    }

    private static KeyRange common(KeyRange one, KeyRange other) {
        Bytes end = one.endExclusive();
        Bytes otherEnd = other.endExclusive();
        return new KeyRange(
                one.from().compareTo(other.from()) > 0 ? one.from() : other.from(),
                end == null || otherEnd != null && otherEnd.compareTo(end) < 0 ? otherEnd : end);
    }

    private Page ownEntries(Page page) {
        return ownEntries(page, HintTable::hashIn);
    }

    private Page ownEntries(Page page, Function<Bytes, KeyHash> hashIn) {
        List<Entry> own = new ArrayList<>(page.entries());
        own.removeIf(entry -> !range.contains(hashIn.apply(entry.key())));
        return new Page(own, page.resumeAfter());
    }

    /**
     * For keys that end with a second and a hash. If a page ends among the hashes of other shards, the next one begins behind them. Otherwise each loop
     * would read the reminders of all loops, and more cores would not collect more keys.
     */
    private Page pastOthers(Page page) {
        Bytes last = page.resumeAfter();
        if (last == null) {
            return page;
        }
        byte[] next = last.unsafeArray().clone();
        ByteBuffer fields = ByteBuffer.wrap(next);
        int hashAt = next.length - 2 * Long.BYTES;
        int itsLoop = range.loopOf(new KeyHash(fields.getLong(hashAt), 0));
        if (itsLoop == range.loop()) {
            return page;
        }
        if (itsLoop > range.loop() && range.loop() > 0) {
            fields.putInt(hashAt - Integer.BYTES, fields.getInt(hashAt - Integer.BYTES) + 1);
        }
        // The hash before this shard's first. For the first shard, that is the highest of the same second.
        fields.putLong(hashAt, KeyHash.fromBytes(hashes.from()).high() - 1).putLong(hashAt + Long.BYTES, -1);
        return new Page(page.entries(), Bytes.owning(next));
    }

    private static Page withPlainKeys(Page page) {
        List<Entry> entries = new ArrayList<>(page.entries());
        entries.replaceAll(entry -> new Entry(ShardEntries.plainKey(entry.key()), entry.value()));
        Bytes last = page.resumeAfter();
        return new Page(entries, last == null ? null : ShardEntries.plainKey(last));
    }

    @Override
    public long syncedLsn() {
        return shared.syncedLsn();
    }

    @Override
    public CompletionStage<Durable> barrier() {
        return shared().barrier();
    }

    @Override
    public @Nullable Pressure refusal(WriteKind kind) {
        return shared().refusal(kind);
    }

    @Override
    public long largestBatchBytes() {
        return shared.largestBatchBytes();
    }

    @Override
    public void removed(KeyRange keys, long bytes) {
        shared().removed(common(keys, hashes), bytes);
    }

    @Override
    public Scratch newScratch() {
        return shared().newScratch();
    }

    @Override
    public Space space() {
        return shared.space();
    }

    @Override
    public int load() {
        return shared.load();
    }

    @Override
    public boolean isFlushing() {
        return shared.isFlushing();
    }
}
