package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import dev.quorate.proto.kv.v1.QueryIndexRequest;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys of a linearizable bucket by fields of their JSON values. A query returns no stale match, and misses no acknowledged write, unless that key's
 * indexed fields change again meanwhile. Thread-safe; cheap to make and to drop.
 *
 * <p>{@code equal} has an operand for each partition field, and then for any leading sort fields. One text needs no list. Calls fail with
 * {@code INDEX_NOT_FOUND} if the bucket has no such index, and with {@code INDEX_NOT_READY} while it is being built.
 *
 * <pre>{@code
 * // kvctl index create by-city --bucket users --partition city --sort age:number
 * for (ScanEntry<User> entry : users.index("by-city").query("Oslo", IndexOptions.DEFAULT.withStart(30).withEnd(40))) {
 *     System.out.println(entry.key() + " " + entry.value());
 * }
 * }</pre>
 */
public final class Index<T> {
    private final Engine engine;
    private final ValueShape<T> shape;
    private final String name;

    Index(Engine engine, ValueShape<T> shape, String name) {
        this.engine = engine;
        this.shape = shape;
        this.name = name;
    }

    public String name() {
        return name;
    }

    public IndexQuery<T> query(String equal) {
        return query(equal, IndexOptions.DEFAULT);
    }

    public IndexQuery<T> query(String equal, IndexOptions options) {
        return query(one(equal), options);
    }

    public IndexQuery<T> query(List<Operand> equal, IndexOptions options) {
        QueryIndexRequest request = request(equal, options);
        return new IndexQuery<>(() -> open(request, options.paging()));
    }

    public IndexPage<T> page(String equal, IndexOptions options, @Nullable String cursor) {
        return page(one(equal), options, cursor);
    }

    /**
     * As many entries as the limit allows, and the cursor for the next ones.
     *
     * @param cursor of the page before; null or empty for the first page
     * @throws QuorateException with {@code REQUEST_INVALID} if the cursor is damaged, or belongs to another query
     */
    public IndexPage<T> page(List<Operand> equal, IndexOptions options, @Nullable String cursor) {
        Query<T> query = pageQuery(equal, options, cursor);
        return pageOf(query.stream().toList(), query);
    }

    public long count(String equal) {
        return count(equal, IndexOptions.DEFAULT);
    }

    public long count(String equal, IndexOptions options) {
        return count(one(equal), options);
    }

    /** Has the nodes count the keys, for which they read each. Like a query, the count is no snapshot. */
    public long count(List<Operand> equal, IndexOptions options) {
        return open(request(equal, options), options.paging().counting()).count();
    }

    /** @param options must have a limit, since the result is held in memory */
    public CompletableFuture<List<ScanEntry<T>>> queryAsync(List<Operand> equal, IndexOptions options) {
        return open(request(equal, options), options.paging()).collect();
    }

    public CompletableFuture<IndexPage<T>> pageAsync(
            List<Operand> equal, IndexOptions options, @Nullable String cursor) {
        Query<T> query;
        try {
            query = pageQuery(equal, options, cursor);
        } catch (QuorateException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
        return query.collect(entries -> pageOf(entries, query));
    }

    public CompletableFuture<Long> countAsync(List<Operand> equal, IndexOptions options) {
        return open(request(equal, options), options.paging().counting()).countAsync();
    }

    private static List<Operand> one(String equal) {
        return List.of(Operand.of(requireNonNull(equal, "equal")));
    }

    private QueryIndexRequest request(List<Operand> equal, IndexOptions options) {
        QueryIndexRequest.Builder request = requireNonNull(options, "options").range().toBuilder()
                .setBucket(shape.bucket())
                .setIndex(name);
        for (Operand operand : requireNonNull(equal, "equal")) {
            request.addEqual(requireNonNull(operand, "an operand of equal").bytes());
        }
        return request.build();
    }

    private Query<T> open(QueryIndexRequest request, QueryOptions paging) {
        return new Query<>(
                engine,
                shape,
                paging,
                (token, wanted, startNanos, deadlineNanos) ->
                        new IndexCall(engine, paging.request(request, token, wanted), startNanos, deadlineNanos));
    }

    private Query<T> pageQuery(List<Operand> equal, IndexOptions options, @Nullable String cursor) {
        QueryIndexRequest request = request(equal, options);
        QueryOptions paging = options.paging().withLimit(options.paging().pageLimit());
        return open(request, cursor == null || cursor.isEmpty() ? paging : paging.withAfter(tokenIn(cursor)));
    }

    private IndexPage<T> pageOf(List<ScanEntry<T>> entries, Query<T> ended) {
        byte[] token = ended.rest().toByteArray();
        return new IndexPage<>(
                entries,
                token.length == 0
                        ? null
                        : Base64.getUrlEncoder().withoutPadding().encodeToString(token));
    }

    /** The node checks whether it belongs to the query. */
    private static byte[] tokenIn(String cursor) {
        try {
            return Base64.getUrlDecoder().decode(cursor);
        } catch (IllegalArgumentException damaged) {
            throw PartitionKeys.invalid(
                    "the cursor is damaged; nothing was sent; pass that of the page before, or none for the first page");
        }
    }
}
