package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one partition key, by their {@link SortKey}. The calls for one sort key do what those of {@link Bucket} do. Thread-safe; cheap to make and to drop.
 *
 * <p>{@link #deleteBefore}, {@link #trim} and {@link #clear} delete key by key, and return how many. A key that is written meanwhile may stay. After a
 * failure, call them again. The consistency and the timeout of their options apply to each page and each delete.
 *
 * <pre>{@code
 * Partition<String> room = messages.partition("dev/private");
 * room.put(17, "hello");
 * PartitionPage<String> newest = room.page(PartitionOptions.DEFAULT.withReverse(true).withLimit(20), null);
 * }</pre>
 */
public final class Partition<T> {
    private final Engine engine;
    private final ValueShape<T> shape;
    private final Bucket<T> bucket;
    private final String name;
    private final PartitionLookup keys;

    Partition(Engine engine, ValueShape<T> shape, Bucket<T> bucket, String name) {
        if (name.isEmpty()) {
            throw PartitionKeys.invalid("the partition key is empty; give a text of at least one character");
        }
        this.engine = engine;
        this.shape = shape;
        this.bucket = bucket;
        this.name = name;
        this.keys = new PartitionLookup(engine, shape.bucket(), ByteString.copyFrom(Utf8.encode("name", name)));
    }

    /** The partition key, as it was given. */
    public String name() {
        return name;
    }

    /** The whole key, for the calls that only the bucket has. That of the empty text is the prefix of all keys, as a watch takes it. */
    public byte[] key(SortKey sortKey) {
        return key(sortKey, ReadOptions.DEFAULT);
    }

    /** A key of this partition, for {@link QuorateClient#transact}, {@link QuorateClient#transaction} and {@link QuorateClient#transactGet}. It blocks only while the client does not know the bucket yet. */
    public Item<T> item(long sortKey) {
        return item(SortKey.of(sortKey));
    }

    public Item<T> item(String sortKey) {
        return item(SortKey.of(sortKey));
    }

    public Item<T> item(SortKey sortKey) {
        requireNonNull(sortKey, "sortKey");
        return bucket.item(keys.knownOrAwaited().key(sortKey));
    }

    // ---- One sort key ----

    public Versioned<T> get(long sortKey) {
        return get(SortKey.of(sortKey), ReadOptions.DEFAULT);
    }

    public Versioned<T> get(String sortKey) {
        return get(SortKey.of(sortKey), ReadOptions.DEFAULT);
    }

    public Versioned<T> get(SortKey sortKey, ReadOptions options) {
        return bucket.get(key(sortKey, options), options);
    }

    public Versioned<T> put(long sortKey, T value) {
        return put(SortKey.of(sortKey), value, WriteOptions.DEFAULT);
    }

    public Versioned<T> put(String sortKey, T value) {
        return put(SortKey.of(sortKey), value, WriteOptions.DEFAULT);
    }

    public Versioned<T> put(SortKey sortKey, T value, WriteOptions options) {
        requireNonNull(value, "value");
        return bucket.put(key(sortKey, options), value, options);
    }

    /** Supersedes exactly what the answer held. In a linearizable bucket, it is a compare-and-set. */
    public Versioned<T> put(SortKey sortKey, Versioned<T> value, WriteOptions options) {
        requireNonNull(value, "value");
        return bucket.put(key(sortKey, options), value, options);
    }

    public Versioned<T> putIfAbsent(SortKey sortKey, T value, WriteOptions options) {
        requireNonNull(value, "value");
        return bucket.putIfAbsent(key(sortKey, options), value, options);
    }

    public Versioned<T> delete(long sortKey) {
        return delete(SortKey.of(sortKey), WriteOptions.DEFAULT);
    }

    public Versioned<T> delete(String sortKey) {
        return delete(SortKey.of(sortKey), WriteOptions.DEFAULT);
    }

    public Versioned<T> delete(SortKey sortKey, WriteOptions options) {
        return bucket.delete(key(sortKey, options), options);
    }

    /** It is atomic only in a linearizable bucket. */
    public Versioned<T> update(SortKey sortKey, UnaryOperator<@Nullable T> change, WriteOptions options) {
        requireNonNull(change, "change");
        return bucket.update(key(sortKey, options), change, ReadOptions.DEFAULT, options);
    }

    public long increment(SortKey sortKey, long amount, WriteOptions options) {
        return bucket.increment(key(sortKey, options), amount, options);
    }

    public Report updateSet(SortKey sortKey, Collection<T> add, Collection<T> remove, WriteOptions options) {
        requireNonNull(add, "add");
        requireNonNull(remove, "remove");
        return bucket.updateSet(key(sortKey, options), add, remove, options);
    }

    public List<T> items(SortKey sortKey, ReadOptions options) {
        return bucket.items(key(sortKey, options), options);
    }

    // ---- Ranges ----

    /** All entries, from the lowest sort key. */
    public PartitionQuery<T> query() {
        return query(PartitionOptions.DEFAULT);
    }

    public PartitionQuery<T> query(PartitionOptions options) {
        requireNonNull(options, "options");
        return new PartitionQuery<>(() -> {
            PartitionKeys found = keys.await(options.timeout());
            return options.open(bucket, found).stream().map(found::entry);
        });
    }

    /**
     * As many entries as the limit allows, and the cursor for the next ones.
     *
     * @param cursor of the page before; null or empty for the first page
     * @throws QuorateException with {@code REQUEST_INVALID} if the cursor is damaged, or belongs to another bucket, partition key or direction
     */
    public PartitionPage<T> page(PartitionOptions options, @Nullable String cursor) {
        int limit = requireNonNull(options, "options").pageLimit();
        PartitionKeys found = keys.await(options.timeout());
        return pageOf(
                found,
                options,
                pageQuery(found, options, limit, cursor).stream().toList(),
                limit);
    }

    /** Has the nodes count the keys. Like a query, the count is no snapshot. */
    public long count() {
        return count(PartitionOptions.DEFAULT);
    }

    public long count(PartitionOptions options) {
        PartitionOptions counting = requireNonNull(options, "options").counting();
        return counting.open(bucket, keys.await(options.timeout())).count();
    }

    /** Deletes the numbers below this one. */
    public long deleteBefore(long sortKey) {
        return deleteBefore(SortKey.of(sortKey), WriteOptions.DEFAULT);
    }

    /** Deletes the texts below this one, which must not be empty. */
    public long deleteBefore(String sortKey) {
        return deleteBefore(SortKey.of(sortKey), WriteOptions.DEFAULT);
    }

    public long deleteBefore(SortKey sortKey, WriteOptions options) {
        QueryOptions reading = readingLike(options);
        SortKey bound = boundOfDelete(sortKey);
        PartitionKeys found = keys.await(options.timeout());
        return new RangeDelete(engine, shape, options, ofSameKind(found, bound))
                .run(found.prefix(), reading.withEnd(found.key(bound)));
    }

    /** Finds the {@code keep} highest keys, at least 1, and deletes all below them. */
    public long trim(int keep) {
        return trim(keep, WriteOptions.DEFAULT);
    }

    public long trim(int keep, WriteOptions options) {
        QueryOptions highest = highest(keep, options);
        byte[] prefix = keys.await(options.timeout()).prefix().toByteArray();
        return bucket.query(prefix, highest).stream()
                .skip(keep - 1L)
                .findFirst()
                .map(lowest -> bucket.deleteRange(prefix, readingLike(options).withEnd(lowest.keyBytes()), options))
                .orElse(0L);
    }

    /** Deletes all keys of this partition key. */
    public long clear() {
        return clear(WriteOptions.DEFAULT);
    }

    public long clear(WriteOptions options) {
        QueryOptions reading = readingLike(options);
        return bucket.deleteRange(keys.await(options.timeout()).prefix().toByteArray(), reading, options);
    }

    // ---- With futures ----

    public CompletableFuture<byte[]> keyAsync(SortKey sortKey) {
        requireNonNull(sortKey, "sortKey");
        return keys.then(null, found -> CompletableFuture.completedFuture(found.key(sortKey)));
    }

    public CompletableFuture<Versioned<T>> getAsync(SortKey sortKey, ReadOptions options) {
        requireNonNull(sortKey, "sortKey");
        return keys.then(
                requireNonNull(options, "options").timeout(), found -> bucket.getAsync(found.key(sortKey), options));
    }

    public CompletableFuture<Versioned<T>> putAsync(SortKey sortKey, T value, WriteOptions options) {
        requireNonNull(sortKey, "sortKey");
        requireNonNull(value, "value");
        requireNonNull(options, "options");
        byte[] stored;
        try {
            // The program may change its value while the client looks for the separator.
            stored = shape.encode(value);
        } catch (QuorateException cannotBeSent) {
            return CompletableFuture.failedFuture(cannotBeSent);
        }
        Bucket<T> encoded = new Bucket<>(engine, shape.withEncoded(stored));
        return keys.then(
                options.timeout(), stored.length, found -> encoded.putAsync(found.key(sortKey), value, options));
    }

    public CompletableFuture<Versioned<T>> deleteAsync(SortKey sortKey, WriteOptions options) {
        requireNonNull(sortKey, "sortKey");
        return keys.then(
                requireNonNull(options, "options").timeout(), found -> bucket.deleteAsync(found.key(sortKey), options));
    }

    public CompletableFuture<Long> incrementAsync(SortKey sortKey, long amount, WriteOptions options) {
        requireNonNull(sortKey, "sortKey");
        return keys.then(
                requireNonNull(options, "options").timeout(),
                found -> bucket.incrementAsync(found.key(sortKey), amount, options));
    }

    /** @param options must have a limit, since the result is held in memory */
    public CompletableFuture<List<PartitionEntry<T>>> queryAsync(PartitionOptions options) {
        Query.requireLimit(requireNonNull(options, "options").limit());
        return keys.then(
                options.timeout(),
                found -> options.open(bucket, found)
                        .collect()
                        .thenApply(entries -> entries.stream().map(found::entry).toList()));
    }

    public CompletableFuture<PartitionPage<T>> pageAsync(PartitionOptions options, @Nullable String cursor) {
        int limit = requireNonNull(options, "options").pageLimit();
        return keys.then(
                options.timeout(),
                found -> pageQuery(found, options, limit, cursor)
                        .collect()
                        .thenApply(entries -> pageOf(found, options, entries, limit)));
    }

    public CompletableFuture<Long> countAsync(PartitionOptions options) {
        PartitionOptions counting = requireNonNull(options, "options").counting();
        return keys.then(
                options.timeout(), found -> counting.open(bucket, found).countAsync());
    }

    public CompletableFuture<Long> deleteBeforeAsync(SortKey sortKey, WriteOptions options) {
        QueryOptions reading = readingLike(options);
        SortKey bound = boundOfDelete(sortKey);
        return keys.then(
                options.timeout(),
                found -> new RangeDelete(engine, shape, options, ofSameKind(found, bound))
                        .runAsync(found.prefix(), reading.withEnd(found.key(bound))));
    }

    public CompletableFuture<Long> trimAsync(int keep, WriteOptions options) {
        QueryOptions highest = highest(keep, options);
        return keys.then(options.timeout(), found -> {
            AtomicLong kept = new AtomicLong();
            AtomicReference<QueryOptions> below = new AtomicReference<>();
            return bucket.query(found.prefix().toByteArray(), highest)
                    .forEachEntry(
                            entry -> {
                                if (kept.incrementAndGet() == keep) {
                                    below.set(readingLike(options).withEnd(entry.keyBytes()));
                                }
                            },
                            kept::get)
                    .thenCompose(listed -> {
                        QueryOptions range = below.get();
                        return range == null
                                ? CompletableFuture.completedFuture(0L)
                                : new RangeDelete(engine, shape, options).runAsync(found.prefix(), range);
                    });
        });
    }

    public CompletableFuture<Long> clearAsync(WriteOptions options) {
        QueryOptions reading = readingLike(options);
        return keys.then(
                options.timeout(), found -> new RangeDelete(engine, shape, options).runAsync(found.prefix(), reading));
    }

    private byte[] key(SortKey sortKey, ReadOptions options) {
        requireNonNull(sortKey, "sortKey");
        return keys.await(requireNonNull(options, "options").timeout()).key(sortKey);
    }

    private byte[] key(SortKey sortKey, WriteOptions options) {
        requireNonNull(sortKey, "sortKey");
        return keys.await(requireNonNull(options, "options").timeout()).key(sortKey);
    }

    /** The entry beyond the limit shows whether there is a next page. */
    private Query<T> pageQuery(PartitionKeys found, PartitionOptions options, int limit, @Nullable String cursor) {
        PartitionOptions rest = cursor == null || cursor.isEmpty()
                ? options
                : options.behind(found.sortKeyIn(cursor, options.reverse()));
        return rest.withLimit(limit + 1).open(bucket, found);
    }

    private PartitionPage<T> pageOf(
            PartitionKeys found, PartitionOptions options, List<ScanEntry<T>> listed, int limit) {
        List<PartitionEntry<T>> entries =
                listed.stream().limit(limit).map(found::entry).toList();
        return new PartitionPage<>(
                entries,
                listed.size() > limit ? found.cursor(entries.get(limit - 1).sortKey(), options.reverse()) : null);
    }

    private static SortKey boundOfDelete(SortKey sortKey) {
        return requireNonNull(sortKey, "sortKey").asBound("the bound of deleteBefore");
    }

    /** As bytes, the text "5" lies above all numbers. */
    private static Predicate<ScanEntry<?>> ofSameKind(PartitionKeys found, SortKey bound) {
        return entry -> found.sortKey(entry).isNumber() == bound.isNumber();
    }

    private static QueryOptions highest(int keep, WriteOptions options) {
        if (keep < 1) {
            throw PartitionKeys.invalid(
                    "keep must be at least 1, not " + keep + "; nothing was deleted; use clear to delete all keys");
        }
        return readingLike(options).withReverse(true).withKeysOnly(true).withLimit(keep);
    }

    private static QueryOptions readingLike(WriteOptions options) {
        return QueryOptions.DEFAULT
                .withConsistency(requireNonNull(options, "options").consistency())
                .withTimeout(options.timeout());
    }
}
