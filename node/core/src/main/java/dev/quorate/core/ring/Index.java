package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A secondary index of a linearizable bucket.
 *
 * @param partition the fields that a query has to name; without any, the whole index is one partition
 * @param id of the internal bucket that holds the entries; 0 until a ring has the index. A rebuild takes a new one
 * @param buildsFrom the lowest hash of the keys whose entries may be missing; null if the index is ready
 * @param skippedKeys the keys below that hash which had a value and got no entry from the build
 */
public record Index(
        String name,
        List<IndexField> partition,
        List<IndexField> sort,
        int id,
        @Nullable KeyHash buildsFrom,
        long skippedKeys) {
    /** Of the partition fields, and of the sort fields. */
    public static final int MAX_FIELDS = 4;

    /** Ends the partition key of an entry, which consists of hexadecimal digits. */
    public static final Bytes SEPARATOR = Bytes.utf8("/");

    public Index {
        Check.argument(Names.isValid(name), "index name '%s' is not 1 to 64 of A-Z a-z 0-9 . _ -", name);
        Check.argument(
                partition.size() <= MAX_FIELDS && sort.size() <= MAX_FIELDS,
                "index '%s': it may have %d partition fields and as many sort fields, not %d and %d",
                name,
                MAX_FIELDS,
                partition.size(),
                sort.size());
        Check.argument(
                !partition.isEmpty() || !sort.isEmpty(),
                "index '%s': it needs a partition field or a sort field",
                name);
        Check.argument(id >= 0 && skippedKeys >= 0, "index '%s': id %d, %d skipped keys", name, id, skippedKeys);
        partition = List.copyOf(partition);
        sort = List.copyOf(sort);
    }

    /** An index as an operator asks for it. */
    public Index(String name, List<IndexField> partition, List<IndexField> sort) {
        this(name, partition, sort, 0, KeyHash.LOWEST, 0);
    }

    /** Without the id and the progress. */
    public Index definition() {
        return new Index(name, partition, sort);
    }

    public boolean isReady() {
        return buildsFrom == null;
    }

    /** The partition fields, and then the sort fields. */
    public List<IndexField> fields() {
        return Stream.concat(partition.stream(), sort.stream()).toList();
    }

    /** The same index in that internal bucket, with all of its build ahead. */
    public Index unbuilt(int otherId) {
        return new Index(name, partition, sort, otherId, KeyHash.LOWEST, 0);
    }

    /** @param from null makes the index ready */
    public Index withProgress(@Nullable KeyHash from, long skipped) {
        return new Index(name, partition, sort, id, from, skipped);
    }

    /** The internal bucket. It is local, or a link could hide an entry by a tombstone with a ballot of another cluster. */
    public Bucket entryBucket(Bucket indexed) {
        return new Bucket(
                        "index-" + id,
                        id,
                        indexed.n(),
                        indexed.r(),
                        indexed.w(),
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withLocal(true)
                .withSeparator(SEPARATOR);
    }
}
