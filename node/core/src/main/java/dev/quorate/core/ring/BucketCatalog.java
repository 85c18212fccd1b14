package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The buckets of a ring. An id that is neither here nor dropped is not known yet, so its records are left alone. The dictionaries of
 * founding files stay in the configuration.
 *
 * @param buckets ascending by id
 * @param dropped ascending; these ids are never used again
 * @param droppedFirstVersion the highest first version of a dropped bucket; 0 if there was none. A ring of an early release may lack it
 * @param droppedSeparators by id, of the dropped buckets that had one. Their records stay until the sweep, which needs their hashes (groups.md Q9)
 * @param alwaysLocal the ids of the buckets that were created local and have never been anything else. Those that early releases created are missing
 */
public record BucketCatalog(
        List<Bucket> buckets,
        List<Integer> dropped,
        long droppedFirstVersion,
        SortedMap<Integer, Bytes> droppedSeparators,
        SortedSet<Integer> alwaysLocal) {
    /** Of a ring that has not taken over the buckets of the configuration yet. */
    public static final BucketCatalog NONE = new BucketCatalog(List.of(), List.of());

    /** Above the ids that people write into a configuration: a bucket that was taken out of one may have left records. */
    private static final int FIRST_CREATED_ID = 1000;

    public BucketCatalog {
        buckets = buckets.stream().sorted(Comparator.comparingInt(Bucket::id)).toList();

        dropped = dropped.stream().sorted().toList();
        droppedSeparators = Collections.unmodifiableSortedMap(new TreeMap<>(droppedSeparators));
        // A bucket that is opened to links loses the note for good, whichever change does that (rules.md G16).
        alwaysLocal = Collections.unmodifiableSortedSet(new TreeSet<>(buckets.stream()
                .filter(Bucket::local)
                .map(Bucket::id)
                .filter(alwaysLocal::contains)
                .toList()));
        Check.argument(
                Stream.concat(buckets.stream().map(Bucket::id), dropped.stream())
                                        .distinct()
                                        .count()
                                == buckets.size() + dropped.size()
                        && buckets.stream().map(Bucket::name).distinct().count() == buckets.size(),
                "two buckets have the same id or name");
    }

    public BucketCatalog(List<Bucket> buckets, List<Integer> dropped) {
        this(buckets, dropped, 0, new TreeMap<>(), new TreeSet<>());
    }

    /** Other buckets, and the same memory of the dropped ones. */
    public BucketCatalog withBuckets(List<Bucket> others) {
        return new BucketCatalog(others, dropped, droppedFirstVersion, droppedSeparators, alwaysLocal);
    }

    public BucketCatalog withDroppedFirstVersion(long first) {
        return new BucketCatalog(buckets, dropped, first, droppedSeparators, alwaysLocal);
    }

    BucketCatalog withDroppedSeparators(SortedMap<Integer, Bytes> separators) {
        return new BucketCatalog(buckets, dropped, droppedFirstVersion, separators, alwaysLocal);
    }

    /** Adds those of the ids to {@link #alwaysLocal} whose buckets are local. */
    public BucketCatalog notingAlwaysLocal(List<Integer> ids) {
        SortedSet<Integer> all = new TreeSet<>(alwaysLocal);
        all.addAll(ids);
        return new BucketCatalog(buckets, dropped, droppedFirstVersion, droppedSeparators, all);
    }

    BucketCatalog withNoneAlwaysLocal() {
        return new BucketCatalog(buckets, dropped, droppedFirstVersion, droppedSeparators, new TreeSet<>());
    }

    /** By id, of the present and the dropped buckets that have one. */
    public SortedMap<Integer, Bytes> separators() {
        SortedMap<Integer, Bytes> all = new TreeMap<>(droppedSeparators);
        buckets.stream().filter(Bucket::isGrouped).forEach(bucket -> all.put(bucket.id(), bucket.separator()));
        return all;
    }

    /** This catalog, or one of the configured buckets if the ring has none. */
    public BucketCatalog or(List<Bucket> configured) {
        return buckets.isEmpty()
                ? withBuckets(configured.stream()
                        .map(bucket -> bucket.withDictionary(Bytes.EMPTY))
                        .toList())
                : this;
    }

    public @Nullable Bucket named(String name) {
        return buckets.stream()
                .filter(bucket -> bucket.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    public boolean isDropped(int id) {
        return Collections.binarySearch(dropped, id) >= 0;
    }

    public boolean wasUsed(int id) {
        return isDropped(id) || buckets.stream().anyMatch(bucket -> bucket.id() == id);
    }

    public int nextId() {
        int id = FIRST_CREATED_ID;
        while (wasUsed(id)) {
            id++;
        }
        return id;
    }

    /** Adds the bucket, or replaces the one with its id. */
    public BucketCatalog with(Bucket bucket) {
        return withBuckets(Stream.concat(except(bucket.id()), Stream.of(bucket)).toList());
    }

    public BucketCatalog without(int id) {
        SortedMap<Integer, Bytes> kept = separators();
        kept.keySet().removeIf(other -> other != id && !isDropped(other));
        return new BucketCatalog(
                except(id).toList(),
                Stream.concat(dropped.stream(), Stream.of(id)).toList(),
                droppedFirstVersion,
                kept,
                alwaysLocal);
    }

    private Stream<Bucket> except(int id) {
        return buckets.stream().filter(bucket -> bucket.id() != id);
    }
}
