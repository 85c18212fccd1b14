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

    /** Far from the ids of buckets, so an index never takes one that a linked cluster would choose. */
    private static final int FIRST_INDEX_ID = 0x7000_0000;

    /** Each generation of the ring has its own ids of indexes, since the lost voters may have given out others, whose entries remain. */
    private static final int INDEX_IDS_OF_A_GENERATION = 1 << 16;

    private static final int GENERATIONS = 1 << 11;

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
        List<Integer> ids = Stream.concat(idsOf(buckets), dropped.stream()).toList();
        Check.argument(
                ids.stream().distinct().count() == ids.size()
                        && buckets.stream().map(Bucket::name).distinct().count() == buckets.size(),
                "two buckets have the same id or name");
    }

    /** Of these buckets and their indexes. */
    private static Stream<Integer> idsOf(List<Bucket> buckets) {
        return buckets.stream()
                .flatMap(bucket -> Stream.concat(
                        Stream.of(bucket.id()), bucket.indexes().all().stream().map(Index::id)));
    }

    /** Counts each index as a bucket. */
    public int size() {
        return (int) idsOf(buckets).count();
    }

    /** The internal buckets of all indexes. */
    public List<Bucket> entryBuckets() {
        return buckets.stream().flatMap(Bucket::entryBuckets).toList();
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

    /** By id, of the present and the dropped buckets that have one, with the internal ones. */
    public SortedMap<Integer, Bytes> separators() {
        SortedMap<Integer, Bytes> all = storedSeparators();
        buckets.forEach(bucket -> bucket.indexes().all().forEach(index -> all.put(index.id(), Index.SEPARATOR)));
        return all;
    }

    /** Without those that follow from the present indexes. */
    SortedMap<Integer, Bytes> storedSeparators() {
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
        return isDropped(id) || idsOf(buckets).anyMatch(present -> present == id);
    }

    /** The lowest id for an index in that generation of the ring that is at least {@code from}, and was never used. */
    public int nextIndexId(int generation, int from) {
        int id = Math.max(from, FIRST_INDEX_ID + generation % GENERATIONS * INDEX_IDS_OF_A_GENERATION);
        SortedSet<Integer> present = new TreeSet<>(idsOf(buckets).toList());
        while (isDropped(id) || present.contains(id)) {
            id++;
        }
        return id;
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

    /** Drops the bucket with its indexes. */
    public BucketCatalog without(int id) {
        List<Bucket> gone = buckets.stream().filter(bucket -> bucket.id() == id).toList();
        return dropping(
                Stream.concat(Stream.of(id), idsOf(gone)).distinct().toList(),
                except(id).toList());
    }

    /** @param bucket as this catalog has it */
    public BucketCatalog withoutIndex(Bucket bucket, int indexId) {
        return dropping(
                List.of(indexId), with(bucket.withIndexes(bucket.indexes().without(indexId))).buckets);
    }

    private BucketCatalog dropping(List<Integer> ids, List<Bucket> remaining) {
        SortedMap<Integer, Bytes> kept = separators();
        kept.keySet().removeIf(other -> !ids.contains(other) && !isDropped(other));
        return new BucketCatalog(
                remaining,
                Stream.concat(dropped.stream(), ids.stream()).toList(),
                droppedFirstVersion,
                kept,
                alwaysLocal);
    }

    private Stream<Bucket> except(int id) {
        return buckets.stream().filter(bucket -> bucket.id() != id);
    }
}
