package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.RandomSource;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.LeafTally.Digest;
import dev.quorate.core.version.CorruptRecordException;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes leaves from their records again. This is necessary after a damaged record was replaced, since its share in
 * the leaf is unknown. The batch that replaces it also marks the leaf, so that the mark survives a crash. A record with
 * a wrong checksum is not hashed. Confined to the event loop.
 */
public final class LeafRebuild {
    /** The result of scanning a leaf. */
    public enum LeafState {
        /** The leaf matched its records. */
        SOUND,
        /** The leaf was wrong and has been corrected. */
        CORRECTED,
        /** Damage changed the leaf each time, or storage takes no writes now. */
        POSTPONED
    }

    /** @param damaged records that cannot be read, which the leaf leaves out */
    public record Rebuilt(LeafState outcome, int records, int damaged) {}

    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(512, 1 << 20);
    private static final int DELTAS_PER_BATCH = 1024;
    private static final int ATTEMPTS = 5;

    /** Only a large group makes a leaf so long. Reading it without a pause would take most of the loop's time for seconds. */
    private static final int RECORDS_WITHOUT_PAUSE = 1 << 16;

    private static final Duration PAUSE = Duration.ofMillis(2);
    private static final Storage.KeyRange SUSPECTS = Storage.KeyRange.below("suspect-leaf");

    /** Marks all leaves of erased spans in one bit set: an entry for each could exceed the batch that divides them among the loops. */
    private static final Bytes ERASED = SUSPECTS.key(LeafSums.LEAVES);

    private final ErasureFence fence = new ErasureFence();
    private final BitSet erased = new BitSet();
    private final Storage storage;
    private final MerkleTree tree;
    private final RecordCodec codec;
    private final EventLoop loop;
    private final SortedSet<Integer> suspects = new TreeSet<>();
    // Only used for look-ups: its order is never visible.
    private final Set<Integer> underWay = new HashSet<>();
    private final Metrics.Counter corrected;

    public LeafRebuild(Storage storage, MerkleTree tree, RecordCodec codec, EventLoop loop, Metrics metrics) {
        this.storage = storage;
        this.tree = tree;
        this.codec = codec;
        this.loop = loop;
        this.corrected = metrics.counter("merkle_leaves_corrected_total", "Wrong leaves corrected");
        metrics.gauge("merkle_leaves_suspect", "Leaves to recompute", suspects::size);
    }

    /** Reads the leaves that an earlier process marked. */
    public CompletionStage<Void> load() {
        return storage.scan(Table.META, SUSPECTS, new Storage.ScanBudget(LeafSums.LEAVES + 1, Integer.MAX_VALUE))
                .thenAccept(page -> page.entries().forEach(entry -> {
                    markedBy(entry).stream().forEach(suspects::add);
                    if (entry.key().equals(ERASED)) {
                        erased.or(markedBy(entry));
                    }
                }));
    }

    /** No leaf behind it is corrected. */
    public ErasureFence fence() {
        return fence;
    }

    /**
     * Marks some of these leaves, whose records are about to be erased, and takes them out of the set. Each gets the digest of a record that does not
     * exist. It then differs from every peer's until it is computed again, so exchanges compare its keys without waiting for that (rules.md R7).
     */
    public CompletionStage<Storage.Durable> invalidateSome(BitSet leaves, RandomSource random) {
        WriteBatch batch = new WriteBatch();
        for (int leaf = leaves.nextSetBit(0);
                leaf >= 0 && batch.changes().size() < DELTAS_PER_BATCH;
                leaf = leaves.nextSetBit(leaf)) {
            leaves.clear(leaf);
            if (tree.count(leaf) != 0 || tree.xor(leaf) != 0) {
                LeafDelta delta = new LeafDelta(leaf, random.nextLong(), 1);
                batch.andAdd(delta);
                tree.add(delta);
                suspects.add(leaf);
                erased.set(leaf);
            }
        }
        return batch.changes().isEmpty()
                ? storage.barrier()
                : storage.commit(batch.andPut(Table.META, ERASED, Bytes.owning(erased.toByteArray())));
    }

    /** Marks a leaf, in the batch that makes it wrong. */
    void mark(WriteBatch batch, int leaf) {
        batch.andPut(Table.META, SUSPECTS.key(leaf), Bytes.EMPTY);
        suspects.add(leaf);
        // This batch may remove records that a scan under way has counted.
        tree.changed(leaf);
    }

    /** Marked leaves, ascending; a copy. */
    public List<Integer> suspects() {
        return List.copyOf(suspects);
    }

    /** The leaves that an entry of {@link Table#META} marks. */
    public static BitSet markedBy(Storage.Entry entry) {
        Bytes key = ShardEntries.plainKey(entry.key());
        if (key.equals(ERASED)) {
            return BitSet.valueOf(entry.value().unsafeArray());
        }
        BitSet leaves = new BitSet();
        if (SUSPECTS.contains(key)) {
            leaves.set(SUSPECTS.numberIn(key));
        }
        return leaves;
    }

    /** A mark goes to the new shard of its leaf. */
    public static void divide(ShardEntries entries) {
        List<SlotSet> erased = new ArrayList<>();
        for (Storage.Entry mark : entries.take(SUSPECTS)) {
            if (mark.key().equals(ERASED)) {
                erased.add(new SlotSet(markedBy(mark), LeafSums.DEPTH));
            } else {
                entries.put(SUSPECTS.numberIn(mark.key()), LeafSums.DEPTH, mark.key(), mark.value());
            }
        }
        for (ShardRange range : entries.ranges()) {
            BitSet own = SlotSet.within(range, LeafSums.DEPTH, erased).slots();
            if (!own.isEmpty()) {
                entries.put(range, ERASED, Bytes.owning(own.toByteArray()));
            }
        }
    }

    /** The keys of a leaf in the table of records. */
    public static Storage.KeyRange rangeOf(int leaf) {
        return Storage.KeyRange.ofSlots(leaf, leaf + 1, LeafSums.DEPTH);
    }

    /** Compares one leaf with its records, and corrects it. */
    public void rebuild(int leaf, Consumer<Rebuilt> done) {
        count(leaf, null, done);
    }

    /** Computes only the leaf's {@link NarrowSums}, for which storage may skip the records of other buckets. */
    public void countNarrow(int leaf, Consumer<Rebuilt> done) {
        count(leaf, tree.narrow().buckets(), done);
    }

    private void count(int leaf, @Nullable Set<Integer> onlyBuckets, Consumer<Rebuilt> done) {
        if (underWay.add(leaf)) {
            new LeafScan(leaf, onlyBuckets, done).begin();
        } else {
            done.accept(new Rebuilt(LeafState.POSTPONED, 0, 0));
        }
    }

    /** Computes all leaves from the records, before anything changes them. */
    public CompletionStage<Void> rebuildAll() {
        LeafSums found = new LeafSums();
        return new WholeTable(storage, loop, Table.DATA, PAGE, entry -> {
                    Digest digest = digestOf(entry);
                    if (digest != null) {
                        found.add(MerkleTree.leafOf(KeyHash.fromBytes(entry.key())), digest.value(), 1);
                    }
                })
                .read()
                .thenCompose(scanned -> correctAll(found));
    }

    /** Makes the leaves equal to these sums. No record may change between their count and this call. */
    public CompletionStage<Void> correctAll(LeafSums found) {
        List<LeafDelta> deltas = new ArrayList<>();
        for (int leaf = 0; leaf < LeafSums.LEAVES; leaf++) {
            long xor = found.xor(leaf) ^ tree.xor(leaf);
            int count = found.count(leaf) - tree.count(leaf);
            if (xor != 0 || count != 0) {
                deltas.add(new LeafDelta(leaf, xor, count));
            }
        }
        CompletionStage<Storage.Durable> durable = storage.barrier();
        for (int from = 0; from < deltas.size(); from += DELTAS_PER_BATCH) {
            WriteBatch batch = new WriteBatch();
            for (LeafDelta delta : deltas.subList(from, Math.min(deltas.size(), from + DELTAS_PER_BATCH))) {
                batch.andAdd(delta);
                tree.add(delta);
            }
            durable = storage.commit(batch);
        }
        return durable.thenAccept(done -> {});
    }

    /** Null for a record with a wrong checksum. */
    private @Nullable Digest digestOf(Storage.Entry entry) {
        try {
            StoredRecord record = codec.decode(entry.value());
            return new Digest(record.key().bucketId(), tree.digest(KeyHash.fromBytes(entry.key()), record.object()));
        } catch (CorruptRecordException damaged) {
            return null;
        }
    }

    private final class LeafScan {
        private final int leaf;
        private final Consumer<Rebuilt> done;
        private final @Nullable Set<Integer> onlyBuckets;
        private LeafTally tally = new LeafTally();
        private final long stamp = fence.stamp();
        private int attempts;
        private int records;
        private int damaged;

        LeafScan(int leaf, @Nullable Set<Integer> onlyBuckets, Consumer<Rebuilt> done) {
            this.onlyBuckets = onlyBuckets;
            this.leaf = leaf;
            this.done = done;
        }

        void begin() {
            attempts++;
            records = 0;
            damaged = 0;
            tally = new LeafTally();
            tree.watch(leaf, tally);
            scan(rangeOf(leaf));
        }

        private void scan(Storage.KeyRange range) {
            CompletionStage<Storage.Page> read = onlyBuckets == null
                    ? storage.scan(Table.DATA, range, PAGE)
                    : storage.scanBuckets(onlyBuckets, range, PAGE);
            Watched.whenComplete(read, loop, (page, failure) -> {
                if (failure != null || page == null) {
                    finish(LeafState.POSTPONED);
                    return;
                }
                Map<KeyHash, Digest> digests = new TreeMap<>();
                for (Storage.Entry entry : page.entries()) {
                    Digest digest = digestOf(entry);
                    if (digest != null) {
                        digests.put(KeyHash.fromBytes(entry.key()), digest);
                        records++;
                    } else {
                        damaged++;
                    }
                }
                Bytes last = page.resumeAfter();
                tally.addPage(digests, last == null ? KeyHash.HIGHEST : KeyHash.fromBytes(last));
                if (last == null) {
                    compare();
                } else {
                    // The loop reads its sockets between timers.
                    loop.after(records > RECORDS_WITHOUT_PAUSE ? PAUSE : Duration.ZERO, () -> scan(range.after(last)));
                }
            });
        }

        private void compare() {
            if (!fence.sparedSince(stamp, leaf, LeafSums.DEPTH)) {
                finish(LeafState.POSTPONED);
                return;
            }
            if (tally.isSpoiled()) {
                if (attempts < ATTEMPTS) {
                    begin();
                } else {
                    finish(LeafState.POSTPONED);
                }
                return;
            }
            SortedMap<Integer, MerkleTree.Root> byBucket = tally.byBucket();
            if (onlyBuckets != null) {
                byBucket.keySet().retainAll(onlyBuckets);
                tree.narrow().replace(leaf, byBucket);
                finish(LeafState.SOUND);
                return;
            }
            tree.narrow().replace(leaf, byBucket);
            MerkleTree.Root sum = tally.sum();
            LeafDelta delta = new LeafDelta(leaf, sum.xor() ^ tree.xor(leaf), (int) sum.count() - tree.count(leaf));
            boolean sound = delta.xor() == 0 && delta.count() == 0;
            if (sound && !suspects.contains(leaf)) {
                finish(LeafState.SOUND);
                return;
            }
            if (storage.refusal(Storage.WriteKind.BACKGROUND) != null) {
                finish(LeafState.POSTPONED);
                return;
            }
            WriteBatch batch = new WriteBatch();
            if (suspects.remove(leaf)) {
                batch.andDelete(Table.META, SUSPECTS.key(leaf));
            }
            if (erased.get(leaf)) {
                erased.clear(leaf);
                if (erased.isEmpty()) {
                    batch.andDelete(Table.META, ERASED);
                }
            }
            if (!sound) {
                batch.andAdd(delta);
                tree.add(delta);
            }
            Watched.whenComplete(storage.commit(batch), loop, (durable, failure) -> {
                if (failure == null && !sound) {
                    corrected.increment();
                }
            });
            finish(sound ? LeafState.SOUND : LeafState.CORRECTED);
        }

        private void finish(LeafState outcome) {
            tree.unwatch(leaf);
            underWay.remove(leaf);
            done.accept(new Rebuilt(outcome, records, damaged));
        }
    }
}
