package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The buckets of a ring. An id that is neither here nor dropped is not known yet, so its records are left alone. The dictionaries of
 * founding files stay in the configuration.
 *
 * @param buckets ascending by id
 * @param dropped ascending; these ids are never used again
 * @param droppedFirstVersion the highest first version of a dropped bucket; 0 if there was none. It is kept from level 8 on
 */
public record BucketCatalog(List<Bucket> buckets, List<Integer> dropped, long droppedFirstVersion) {
    /** Of a ring that has not taken over the buckets of the configuration yet. */
    public static final BucketCatalog NONE = new BucketCatalog(List.of(), List.of());

    /** Above the ids that people write into a configuration: a bucket that was taken out of one may have left records. */
    private static final int FIRST_CREATED_ID = 1000;

    public BucketCatalog {
        buckets = buckets.stream().sorted(Comparator.comparingInt(Bucket::id)).toList();

        dropped = dropped.stream().sorted().toList();
        Check.argument(
                Stream.concat(buckets.stream().map(Bucket::id), dropped.stream())
                                        .distinct()
                                        .count()
                                == buckets.size() + dropped.size()
                        && buckets.stream().map(Bucket::name).distinct().count() == buckets.size(),
                "two buckets have the same id or name");
    }

    public BucketCatalog(List<Bucket> buckets, List<Integer> dropped) {
        this(buckets, dropped, 0);
    }

    /** Other buckets, and the same memory of the dropped ones. */
    public BucketCatalog withBuckets(List<Bucket> others) {
        return new BucketCatalog(others, dropped, droppedFirstVersion);
    }

    public BucketCatalog withDroppedFirstVersion(long first) {
        return new BucketCatalog(buckets, dropped, first);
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
        return new BucketCatalog(
                except(id).toList(),
                Stream.concat(dropped.stream(), Stream.of(id)).toList(),
                droppedFirstVersion);
    }

    private Stream<Bucket> except(int id) {
        return buckets.stream().filter(bucket -> bucket.id() != id);
    }
}
