package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which keys a {@link Query} gives, and how it reads them. The start, the end and the key to continue after are whole keys, which begin with
 * the query's prefix and need not exist. Immutable.
 */
public final class QueryOptions {
    static final long NO_LIMIT = Long.MAX_VALUE;
    private static final int DEFAULT_PAGE_LIMIT = 100;

    /** All keys from the lowest, with their values, at the bucket's R. */
    public static final QueryOptions DEFAULT = new QueryOptions(
            QueryRequest.newBuilder().setLimit(Options.LARGEST_PAGE).build(), NO_LIMIT, null);

    /** Without bucket and prefix. Its limit is the size of a page. */
    private final QueryRequest request;

    private final long limit;
    private final @Nullable Duration timeout;

    private QueryOptions(QueryRequest request, long limit, @Nullable Duration timeout) {
        this.request = request;
        this.limit = limit;
        this.timeout = timeout;
    }

    /** The lowest key of the range, which is included. It is the lowest in a reverse query too. */
    public QueryOptions withStart(String key) {
        return withStart(Bucket.utf8(key));
    }

    public QueryOptions withStart(byte[] key) {
        return with(request.toBuilder().setStart(ByteString.copyFrom(requireNonNull(key, "key"))));
    }

    /** The first key above the range, which is not included. */
    public QueryOptions withEnd(String key) {
        return withEnd(Bucket.utf8(key));
    }

    public QueryOptions withEnd(byte[] key) {
        if (requireNonNull(key, "key").length == 0) {
            throw new IllegalArgumentException("end is empty, which nodes would take for no end; give a whole key");
        }
        return with(request.toBuilder().setEnd(ByteString.copyFrom(key)));
    }

    /** Continues behind this key in the query's direction, such as the last key of an earlier query. An empty key begins the query anew. */
    public QueryOptions withAfter(String key) {
        return withAfter(Bucket.utf8(key));
    }

    public QueryOptions withAfter(byte[] key) {
        return with(request.toBuilder().setAfter(ByteString.copyFrom(requireNonNull(key, "key"))));
    }

    /** Begins with the highest key. */
    public QueryOptions withReverse(boolean reverse) {
        return with(request.toBuilder().setReverse(reverse));
    }

    /** The most keys that the query gives, over all its pages; at least 1. */
    public QueryOptions withLimit(int keys) {
        if (keys < 1) {
            throw new IllegalArgumentException("limit is " + keys + ", below 1");
        }
        return new QueryOptions(request, keys, timeout);
    }

    /** Leaves out values and contexts. */
    public QueryOptions withKeysOnly(boolean only) {
        return with(request.toBuilder().setKeysOnly(only));
    }

    /** The most keys that one request brings, 1 to 1000, which is the default. A page also ends after 1 MiB or 200 ms. */
    public QueryOptions withPageSize(int keys) {
        Options.checkPageSize(keys);
        return with(request.toBuilder().setLimit(keys));
    }

    /** How many owners must answer for each page. Queries are always strict. */
    public QueryOptions withConsistency(Consistency consistency) {
        requireNonNull(consistency, "consistency");
        return with(request.toBuilder()
                .setOptions(request.getOptions().toBuilder().setConsistency(Options.toWire(consistency))));
    }

    /** The same as a number; overrides the level. */
    public QueryOptions withR(int replicas) {
        Options.checkQuorum("r", replicas);
        return with(
                request.toBuilder().setOptions(request.getOptions().toBuilder().setR(replicas)));
    }

    /** The deadline of each page, retries included. Null for the client's. */
    public QueryOptions withTimeout(@Nullable Duration timeout) {
        Options.checkTimeout(timeout);
        return new QueryOptions(request, limit, timeout);
    }

    /** Nodes of 1.4.0 list the keys all the same. A node that counts ignores the limit, so a limit of one page is reached sooner by listing. */
    QueryOptions counting() {
        return with(request.toBuilder().setKeysOnly(true).setCountOnly(limit > Options.LARGEST_PAGE));
    }

    QueryRequest request(String bucket, ByteString prefix, ByteString after, long wanted) {
        return request.toBuilder()
                .setBucket(bucket)
                .setPrefix(prefix)
                .setAfter(after)
                .setLimit((int) Math.min(wanted, request.getLimit()))
                .build();
    }

    /** @param token replaces the position of the first page; empty for that page */
    QueryIndexRequest request(QueryIndexRequest range, ByteString token, long wanted) {
        QueryIndexRequest.Builder page = range.toBuilder()
                .setReverse(request.getReverse())
                .setKeysOnly(request.getKeysOnly())
                .setCountOnly(request.getCountOnly())
                .setLimit((int) Math.min(wanted, request.getLimit()));
        return (token.isEmpty() ? page : page.setPageToken(token)).build();
    }

    /** The limit, for the method {@code page} of a handle. */
    int pageLimit() {
        if (limit == NO_LIMIT) {
            return DEFAULT_PAGE_LIMIT;
        }
        if (limit > Options.LARGEST_PAGE) {
            throw PartitionKeys.invalid(
                    "the limit of a page is 1 to " + Options.LARGEST_PAGE + ", not " + limit + "; use query for more");
        }
        return (int) limit;
    }

    ByteString after() {
        return request.getAfter();
    }

    long limit() {
        return limit;
    }

    Consistency consistency() {
        return Stream.of(Consistency.values())
                .filter(level -> Options.toWire(level) == request.getOptions().getConsistency())
                .findFirst()
                .orElseThrow();
    }

    boolean reverse() {
        return request.getReverse();
    }

    boolean keysOnly() {
        return request.getKeysOnly();
    }

    @Nullable
    Duration timeout() {
        return timeout;
    }

    private QueryOptions with(QueryRequest.Builder changed) {
        return new QueryOptions(changed.build(), limit, timeout);
    }
}
