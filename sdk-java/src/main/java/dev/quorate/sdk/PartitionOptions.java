package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Which entries of a {@link Partition} a query, a page or a count takes, and how it reads them. The bounds need not exist, and must not be empty. Immutable. */
public final class PartitionOptions {
    /** All entries from the lowest sort key, with their values, at the bucket's R. */
    public static final PartitionOptions DEFAULT =
            new PartitionOptions(QueryOptions.DEFAULT, ByteString.EMPTY, null, null, null);

    /** Without bounds, whose whole keys depend on the separator. */
    private final QueryOptions query;

    private final ByteString prefix;
    private final @Nullable SortKey start;
    private final @Nullable SortKey end;
    private final @Nullable SortKey after;

    private PartitionOptions(
            QueryOptions query,
            ByteString prefix,
            @Nullable SortKey start,
            @Nullable SortKey end,
            @Nullable SortKey after) {
        this.query = query;
        this.prefix = prefix;
        this.start = start;
        this.end = end;
        this.after = after;
    }

    /** Takes only the sort keys that begin with this text. */
    public PartitionOptions withPrefix(String text) {
        ByteString bytes = ByteString.copyFrom(Utf8.encode("the prefix", requireNonNull(text, "text")));
        return new PartitionOptions(query, bytes, start, end, after);
    }

    /** The lowest sort key of the range, which is included. It is the lowest in a reverse query too. */
    public PartitionOptions withStart(SortKey sortKey) {
        return new PartitionOptions(query, prefix, bound("start", sortKey), end, after);
    }

    /** The first sort key above the range, which is not included. */
    public PartitionOptions withEnd(SortKey sortKey) {
        return new PartitionOptions(query, prefix, start, bound("end", sortKey), after);
    }

    /** Continues behind this sort key in the query's direction. */
    public PartitionOptions withAfter(SortKey sortKey) {
        return new PartitionOptions(query, prefix, start, end, bound("after", sortKey));
    }

    /** Begins with the highest sort key. */
    public PartitionOptions withReverse(boolean reverse) {
        return with(query.withReverse(reverse));
    }

    /** The most entries in all; at least 1. For a page, the default is 100 and the maximum 1000. */
    public PartitionOptions withLimit(int entries) {
        return with(query.withLimit(entries));
    }

    /** Leaves out values and contexts. */
    public PartitionOptions withKeysOnly(boolean only) {
        return with(query.withKeysOnly(only));
    }

    /** The most keys that one request brings, 1 to 1000, which is the default. */
    public PartitionOptions withPageSize(int keys) {
        return with(query.withPageSize(keys));
    }

    /** How many owners must answer each request. Queries are always strict. */
    public PartitionOptions withConsistency(Consistency consistency) {
        return with(query.withConsistency(consistency));
    }

    /** The same as a number; overrides the level. */
    public PartitionOptions withR(int replicas) {
        return with(query.withR(replicas));
    }

    /** The deadline of each request, retries included. Null for the client's. */
    public PartitionOptions withTimeout(@Nullable Duration timeout) {
        return with(query.withTimeout(timeout));
    }

    @Nullable
    Duration timeout() {
        return query.timeout();
    }

    long limit() {
        return query.limit();
    }

    int pageLimit() {
        return query.pageLimit();
    }

    boolean reverse() {
        return query.reverse();
    }

    /** Unlike {@link #withAfter}, it takes the empty sort key, at which a page may have ended. */
    PartitionOptions behind(SortKey last) {
        return new PartitionOptions(query, prefix, start, end, last);
    }

    PartitionOptions counting() {
        return with(query.counting());
    }

    <T> Query<T> open(Bucket<T> bucket, PartitionKeys keys) {
        QueryOptions whole = start == null ? query : query.withStart(keys.key(start));
        whole = end == null ? whole : whole.withEnd(keys.key(end));
        whole = after == null ? whole : whole.withAfter(keys.key(after));
        return bucket.query(keys.prefix().concat(prefix).toByteArray(), whole);
    }

    private PartitionOptions with(QueryOptions changed) {
        return new PartitionOptions(changed, prefix, start, end, after);
    }

    private static SortKey bound(String what, SortKey sortKey) {
        return requireNonNull(sortKey, "sortKey").asBound(what);
    }
}
