package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.EventLoop;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Divides the shards' entries in {@link Table#META} anew at a start, since the former process may have had another number of loops. Each class that keeps such
 * entries takes those of the former shards and puts those of the new ones; one batch makes all of it durable.
 *
 * <p>With several loops, keys begin with the loop and the number of loops. Shared keys would not do: loops learn of a split at different times, so one slot
 * number may mean two ranges. The only loop of a node uses plain keys.
 */
public final class ShardEntries {
    /** The keys that only a node with several loops writes. */
    public static final Storage.KeyRange OF_LOOPS = Storage.KeyRange.below("loop");

    /** The notes of lone writes, by loop. They are stored without the prefix. */
    public static final Storage.KeyRange LONE_NOTES = Storage.KeyRange.below("lone-writes");

    /** The slots that each loop refills while it also repairs damage. They get no prefix either. */
    public static final Storage.KeyRange REFILLS = Storage.KeyRange.below("refills");

    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(4096, 1 << 20);

    private final List<Storage.Entry> former;
    private final List<ShardRange> ranges;
    private final RingState ring;
    private final WriteBatch batch = new WriteBatch();

    private ShardEntries(List<Storage.Entry> former, List<ShardRange> ranges, RingState ring) {
        this.former = former;
        this.ranges = ranges;
        this.ring = ring;
    }

    /** Call when the stored ring is known, and before any shard loads. */
    public static CompletionStage<Void> divide(
            Storage storage,
            EventLoop loop,
            CurrentRing ring,
            List<ShardRange> ranges,
            Consumer<ShardEntries> division) {
        if (ranges.size() == 1 && !storage.hadSeveralLoops()) {
            return CompletableFuture.completedFuture(null);
        }
        List<Storage.Entry> former = new ArrayList<>();
        CompletionStage<Void> done = CompletableFuture.completedFuture(null);
        return (ranges.size() == 1 ? done : storage.expectSeveralLoops())
                .thenCompose(marked -> new WholeTable(storage, loop, Table.META, PAGE, former::add).read())
                .thenCompose(read -> {
                    WriteBatch batch = changes(former, ranges, ring.state(), division);
                    return batch.changes().isEmpty() ? storage.barrier() : storage.commit(batch);
                })
                .thenCompose(durable -> ranges.size() == 1 ? done : storage.shareWithAllLoops());
    }

    /** What turns the {@code former} entries of the table into those of the shards with these ranges. */
    public static WriteBatch changes(
            List<Storage.Entry> former, List<ShardRange> ranges, RingState ring, Consumer<ShardEntries> division) {
        ShardEntries entries = new ShardEntries(former, ranges, ring);
        division.accept(entries);
        return entries.batch;
    }

    /** For a reader of a copied table, which takes entries and puts none. */
    public static ShardEntries toRead(List<Storage.Entry> stored, RingState ring) {
        return new ShardEntries(stored, List.of(ShardRange.ALL), ring);
    }

    static Bytes storedKey(ShardRange range, Bytes key) {
        return range.isAll() || LONE_NOTES.contains(key) || REFILLS.contains(key)
                ? key
                : OF_LOOPS.key(range.loops() << Short.SIZE | range.loop()).concat(key);
    }

    /** The key as its shard knows it. */
    public static Bytes plainKey(Bytes stored) {
        int prefix = OF_LOOPS.contains(stored) ? OF_LOOPS.key(0).length() : 0;
        return Bytes.owning(Arrays.copyOfRange(stored.unsafeArray(), prefix, stored.length()));
    }

    public List<ShardRange> ranges() {
        return ranges;
    }

    public RingState ring() {
        return ring;
    }

    /** Removes the entries of all former shards with these keys, and returns them with plain keys. */
    public List<Storage.Entry> take(Storage.KeyRange keys) {
        List<Storage.Entry> taken = new ArrayList<>();
        for (Storage.Entry entry : former) {
            Bytes key = plainKey(entry.key());
            if (keys.contains(key)) {
                taken.add(new Storage.Entry(key, entry.value()));
                batch.andDelete(Table.META, entry.key());
            }
        }
        return taken;
    }

    /** The same for one key: its values, in the order of the loops. */
    public List<Bytes> take(Bytes key) {
        Storage.KeyRange only =
                new Storage.KeyRange(key, Storage.KeyRange.ALL.after(key).from());
        return take(only).stream().map(Storage.Entry::value).toList();
    }

    /** If fewer shards than this have an entry that each writes as it loads, the former process ended before it served. */
    public int formerLoops() {
        for (Storage.Entry entry : former) {
            if (OF_LOOPS.contains(entry.key())) {
                return OF_LOOPS.numberIn(entry.key()) >> Short.SIZE;
            }
        }
        return 1;
    }

    public void put(ShardRange range, Bytes key, Bytes value) {
        batch.andPut(Table.META, storedKey(range, key), value);
    }

    /** Gives the entry to the shard of a slot or leaf. */
    public void put(int slot, int log2Slots, Bytes key, Bytes value) {
        put(ranges.get(ranges.get(0).loopOf(KeyHash.firstOf(slot, log2Slots))), key, value);
    }
}
