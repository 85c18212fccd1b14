package dev.quorate.core.replica;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.ring.TransactionBuckets;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.HashSpans;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.SoleCopies;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The damage that no other replica can repair, because a bucket has N=1 (rules.md R7). The keys of an erased span are unknown, so each key of such a
 * bucket that has no record there reads as damaged, and the slot is neither scanned nor copied, until an operator accepts the loss. Confined to the event
 * loop.
 */
public final class LostKeys implements SoleCopies {
    private static final Bytes KEY = Bytes.utf8("lost-spans");

    /** Beyond this, neighbouring spans are joined. */
    private static final int MOST_SPANS = 256;

    /** Further damaged records are noted when they are read after the next acceptance. */
    private static final int MOST_RECORDS = 4096;

    /**
     * What waits for an operator.
     *
     * @param slots those with an erased span
     * @param buckets the names of the buckets that may have lost keys in these slots
     * @param records single records with a wrong checksum that this process has met
     */
    public record LossReport(int slots, List<String> buckets, int records) {
        /** The bucket of a damaged record is unknown. */
        public boolean concerns(Bucket bucket) {
            return buckets.contains(bucket.name()) || records > 0 && bucket.n() == 1;
        }

        public boolean isEmpty() {
            return slots == 0 && records == 0;
        }

        /** That of a node, from those of its shards. */
        public static LossReport sum(List<LossReport> shards) {
            return new LossReport(
                    shards.stream().mapToInt(LossReport::slots).sum(),
                    shards.stream()
                            .flatMap(shard -> shard.buckets.stream())
                            .distinct()
                            .sorted()
                            .toList(),
                    shards.stream().mapToInt(LossReport::records).sum());
        }
    }

    private final LocalReplica local;
    private final NodeContext node;
    // The buckets that had N=1 at an erasure. One that is created later has lost nothing.
    private final SortedSet<Integer> bucketIds = new TreeSet<>();
    private final SortedSet<KeyHash> records = new TreeSet<>();
    private HashSpans spans = HashSpans.NONE;

    LostKeys(LocalReplica local) {
        this.local = local;
        this.node = local.node();
        node.metrics()
                .gauge(
                        "lost_slots",
                        "Slots in which a damaged block held the only copy of keys",
                        () -> report().slots());
        node.metrics().gauge("lost_records", "Damaged records without another replica", records::size);
    }

    CompletionStage<Void> load() {
        if (soleBuckets().findAny().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return node.storage().get(Table.META, KEY).thenAccept(stored -> {
            if (stored != null) {
                spans = decode(stored, bucketIds);
            }
        });
    }

    /** Each new shard gets the spans of its range. */
    public static void divide(ShardEntries entries) {
        SortedSet<Integer> bucketIds = new TreeSet<>();
        HashSpans all = HashSpans.NONE;
        for (Bytes stored : entries.take(KEY)) {
            all = all.plus(decode(stored, bucketIds));
        }
        for (ShardRange range : entries.ranges()) {
            HashSpans own = all.within(range);
            if (!own.isEmpty()) {
                entries.put(range, KEY, encode(own, bucketIds));
            }
        }
    }

    /** These spans are about to be erased. They count in the slots whose first owner this node is, or becomes without a new copy. */
    public void note(HashSpans erased) {
        if (affectedBuckets().findAny().isEmpty()) {
            spans = HashSpans.NONE;
        }
        bucketIds.clear();
        soleBuckets().forEach(bucket -> bucketIds.add(bucket.id()));
        if (!bucketIds.isEmpty()) {
            spans = spans.plus(erased).widenedTo(MOST_SPANS);
            node.commitWithoutWaiting(store(new WriteBatch()));
        }
    }

    /** The old owner begins a copy of the slot, which brings back what was erased here. */
    public void copyBegins(int slot, WriteBatch batch) {
        HashRange range = HashRange.ofSlot(slot, node.table().log2Slots());
        if (spans.meets(range)) {
            spans = spans.minus(HashSpans.of(range));
            store(batch);
        }
    }

    @Override
    public boolean mayBeLost(Key key, KeyHash hash) {
        return !spans.isEmpty() && affects(key.bucketId(), HashRange.of(hash));
    }

    /** Whether keys of the bucket, or with 0 of any bucket, may be lost in this part of one slot. */
    public boolean affects(int bucketId, HashRange range) {
        return spans.meets(range)
                && isFirstOwner(local.ownership().slot(range.first()))
                && affectedBuckets().anyMatch(bucket -> bucketId == 0 || bucketId == bucket.id());
    }

    public boolean affects(int slot) {
        return !spans.isEmpty()
                && affects(0, HashRange.ofSlot(slot, node.table().log2Slots()));
    }

    @Override
    public void foundDamaged(@Nullable Key key, KeyHash hash) {
        List<NodeId> owners = key == null
                ? node.table().owners(local.ownership().slot(hash))
                : local.ownership().owners(key, hash);
        if (owners.equals(List.of(node.self())) && records.size() < MOST_RECORDS) {
            records.add(hash);
        }
    }

    public LossReport report() {
        int slots = (int) spans.slots(node.table().log2Slots()).stream()
                .filter(this::affects)
                .count();
        return new LossReport(
                slots,
                slots == 0
                        ? List.of()
                        : affectedBuckets()
                                .filter(local.keyspace().buckets()::contains)
                                .map(Bucket::name)
                                .toList(),
                records.size());
    }

    /** From now on the lost keys are absent. Completes with what was given up when that is durable. */
    public CompletionStage<LossReport> accept() {
        LossReport accepted = report();
        if (!spans.isEmpty()) {
            spans = HashSpans.NONE;
            node.commitWithoutWaiting(store(new WriteBatch()));
        }
        CompletableFuture<LossReport> done = new CompletableFuture<>();
        removeRecords(
                new ArrayDeque<>(records),
                () -> Watched.whenComplete(node.storage().barrier(), node.loop(), (durable, failure) -> {
                    if (failure == null) {
                        done.complete(accepted);
                    }
                }));
        return done;
    }

    private void removeRecords(Deque<KeyHash> left, Runnable then) {
        KeyHash hash = left.poll();
        if (hash == null) {
            then.run();
            return;
        }
        Runnable next = () -> node.loop().execute(() -> removeRecords(left, then));
        boolean taken = local.records().update(hash, lookup -> {
            if (!(lookup instanceof Lookup.Damaged)) {
                records.remove(hash);
            } else if (node.storage().refusal(Storage.WriteKind.CLIENT_DELETE) == null) {
                records.remove(hash);
                // The caller's barrier waits for it.
                var unused = local.records().replaceDamaged(hash, null);
            }
            next.run();
        });
        if (!taken) {
            next.run();
        }
    }

    private boolean isFirstOwner(int slot) {
        return node.table().owners(slot).get(0).equals(node.self());
    }

    /** A lost record of a transaction must not count as absent either, or its locks would be dropped. A lost entry of an index would hide its key. */
    private Stream<Bucket> soleBuckets() {
        return Stream.of(
                        local.keyspace().buckets(),
                        local.keyspace().entryBuckets(),
                        TransactionBuckets.inUse(node.ring().state()))
                .flatMap(List::stream)
                .filter(bucket -> bucket.n() == 1);
    }

    private Stream<Bucket> affectedBuckets() {
        return soleBuckets().filter(bucket -> bucketIds.contains(bucket.id()));
    }

    private WriteBatch store(WriteBatch batch) {
        return spans.isEmpty()
                ? batch.andDelete(Table.META, KEY)
                : batch.andPut(Table.META, KEY, encode(spans, bucketIds));
    }

    private static Bytes encode(HashSpans spans, SortedSet<Integer> bucketIds) {
        ByteWriter out = new ByteWriter(64);
        out.varint(bucketIds.size());
        bucketIds.forEach(out::varint);
        for (HashRange span : spans.ranges()) {
            out.sized(span.first().toBytes());
            out.sized(span.last().toBytes());
        }
        return out.bytes();
    }

    private static HashSpans decode(Bytes stored, Set<Integer> bucketIds) {
        ByteReader in = new ByteReader(stored);
        for (long left = in.varint(); left > 0; left--) {
            bucketIds.add((int) in.varint());
        }
        List<HashRange> spans = new ArrayList<>();
        while (in.left() > 0) {
            spans.add(new HashRange(KeyHash.fromBytes(in.sized("first")), KeyHash.fromBytes(in.sized("last"))));
        }
        return new HashSpans(spans);
    }
}
