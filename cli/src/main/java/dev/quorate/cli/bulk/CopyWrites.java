package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.KeptExpiry;
import dev.quorate.proto.kv.v1.MultiWriteRequest.Write;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The writes that give a key the values of its row, in a bucket of one type.
 *
 * @param permanent whether a value without an expiry stays without one; otherwise it gets the bucket's default TTL
 * @param backfills whether puts lose against all concurrent writes, and are refused if the key has a value (rules.md T6)
 * @param allowsOversize whether the rows are keys that a cluster has held, which concurrent writes may have taken beyond the limits of siblings and sets
 */
record CopyWrites(BulkBucket bucket, LongLife longLife, boolean permanent, boolean backfills, boolean allowsOversize) {
    /** Of each list in the change of a set. */
    private static final int MAX_ITEMS = 1000;

    /** What nodes do with a value that would exceed the bucket's longest life. */
    enum LongLife {
        /** They cut its life without an error. */
        CUT,
        /** They refuse it. */
        REFUSED
    }

    /**
     * They may take effect in any order.
     *
     * @param wanted by their bytes; none deletes the key
     * @param held what the read before has found
     */
    List<Write> of(ByteString key, Map<ByteString, Sibling> wanted, GetResponse held) {
        if (wanted.isEmpty()) {
            return List.of(Write.newBuilder()
                    .setDelete(DeleteRequest.newBuilder()
                            .setBucket(bucket.name())
                            .setKey(key)
                            .setContext(held.getContext())
                            .setOptions(bucket.writeOptions()))
                    .build());
        }
        if (bucket.type() == TypeName.set) {
            return setUpdates(key, wanted, held);
        }
        return wanted.values().stream()
                .map(value -> Write.newBuilder().setPut(put(key, value, held)).build())
                .toList();
    }

    /** Whether {@link #creation} can write a key with so many values. */
    boolean canCreate(int values) {
        return values == 1 && (bucket.type() == TypeName.siblings || bucket.type() == TypeName.linearizable);
    }

    /** A put that needs no read, because the owners refuse it if the key has a value. */
    Write creation(ByteString key, Sibling value) {
        PutRequest.Builder put = put(key, value, GetResponse.getDefaultInstance());
        put.getOptionsBuilder().setIfAbsent(true);
        return Write.newBuilder().setPut(put).build();
    }

    private PutRequest.Builder put(ByteString key, Sibling value, GetResponse held) {
        // A compare-and-set with a kept expiry would leave such a key its later one.
        boolean shortens = bucket.type() == TypeName.linearizable
                && held.getSiblingsList().stream()
                        .anyMatch(present -> present.hasExpireTime() && Comparison.endsLater(present, value));
        WriteOptions.Builder options = options(value, shortens).setBackfill(backfills);
        return PutRequest.newBuilder()
                .setBucket(bucket.name())
                .setKey(key)
                .setValue(value.getValue())
                .setContext(held.getContext())
                .setOptions(options);
    }

    /**
     * Each write logs and replicates the whole set, so there are as few as possible: one for the items that expire, and one for the others. Only a set
     * beyond the limits takes more.
     */
    private List<Write> setUpdates(ByteString key, Map<ByteString, Sibling> wanted, GetResponse held) {
        Map<ByteString, Sibling> present = Comparison.living(held.getSiblingsList(), Instant.EPOCH);
        List<ByteString> others = present.keySet().stream()
                .filter(item -> !wanted.containsKey(item))
                .toList();
        Map<Boolean, List<Sibling>> groups = new LinkedHashMap<>();
        for (Sibling item : wanted.values()) {
            groups.computeIfAbsent(item.hasExpireTime(), unused -> new ArrayList<>())
                    .add(item);
        }
        List<Write> writes = new ArrayList<>();
        int removedByAdds = 0;
        // A set that must keep the limits is not divided, so that the nodes refuse a larger one whole.
        int partSize = allowsOversize ? MAX_ITEMS : Integer.MAX_VALUE;
        for (List<Sibling> items : groups.values().stream()
                .flatMap(group -> inParts(group, partSize))
                .toList()) {
            Sibling last = Collections.max(items, Comparator.comparingLong(Comparison::endMillis));
            UpdateSetRequest.Builder update = UpdateSetRequest.newBuilder()
                    .setBucket(bucket.name())
                    .setKey(key)
                    .setOptions(options(last, false));
            for (Sibling item : items) {
                update.addAdd(item.getValue());
                if (item.hasExpireTime()) {
                    update.addAddExpireTimes(item.getExpireTime());
                }
                if (Comparison.endsLater(present.getOrDefault(item.getValue(), item), item)) {
                    // An add alone replaces only the copy that its coordinator has. A removal reads the other owners
                    // first.
                    update.addRemove(item.getValue());
                }
            }
            // Any of the writes may come first, so each makes room by removing the items that the row lacks.
            int room = Math.min(others.size(), partSize - update.getRemoveCount());
            removedByAdds = Math.max(removedByAdds, room);
            writes.add(Write.newBuilder()
                    .setUpdateSet(update.addAllRemove(others.subList(0, room)))
                    .build());
        }
        inParts(others.subList(removedByAdds, others.size()), MAX_ITEMS)
                .forEach(items -> writes.add(removal(key, items)));
        return writes;
    }

    private Write removal(ByteString key, List<ByteString> items) {
        return Write.newBuilder()
                .setUpdateSet(UpdateSetRequest.newBuilder()
                        .setBucket(bucket.name())
                        .setKey(key)
                        .addAllRemove(items)
                        .setOptions(bucket.writeOptions()))
                .build();
    }

    private static <T> Stream<List<T>> inParts(List<T> items, int size) {
        return IntStream.iterate(0, from -> from < items.size(), from -> from + size)
                .mapToObj(from -> items.subList(from, from + Math.min(size, items.size() - from)));
    }

    private WriteOptions.Builder options(Sibling value, boolean shortens) {
        WriteOptions.Builder options = bucket.writeOptions().toBuilder().setAllowOversize(allowsOversize);
        if (!value.hasExpireTime()) {
            return permanent ? options.setKeptExpiry(KeptExpiry.getDefaultInstance()) : options;
        }
        // A linearizable bucket has no longest life, and would end a life that counts from a whole second too early.
        if (!shortens && (longLife == LongLife.CUT || bucket.type() == TypeName.linearizable)) {
            Lifetimes.keep(List.of(value), options);
            return options;
        }
        return options.setExpireTime(value.getExpireTime());
    }
}
