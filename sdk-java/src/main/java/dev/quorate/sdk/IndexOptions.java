package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Which keys of an {@link Index} a query, a page or a count takes. The bounds and the prefix apply to the first sort field that has no operand. Immutable. */
public final class IndexOptions {
    /** All keys from the lowest sort fields, with their values. */
    public static final IndexOptions DEFAULT =
            new IndexOptions(QueryOptions.DEFAULT, QueryIndexRequest.getDefaultInstance());

    private final QueryOptions paging;

    /** Only the bounds, the prefix and the position. */
    private final QueryIndexRequest range;

    private IndexOptions(QueryOptions paging, QueryIndexRequest range) {
        this.paging = paging;
        this.range = range;
    }

    /** The lowest value of the range, which is included. It is the lowest in a reverse query too. */
    public IndexOptions withStart(Operand bound) {
        return with(range.toBuilder().setStart(requireNonNull(bound, "bound").bytes()));
    }

    public IndexOptions withStart(long bound) {
        return withStart(Operand.of(bound));
    }

    public IndexOptions withStart(String bound) {
        return withStart(Operand.of(requireNonNull(bound, "bound")));
    }

    /** The first value above the range, which is not included. */
    public IndexOptions withEnd(Operand bound) {
        return with(range.toBuilder().setEnd(requireNonNull(bound, "bound").bytes()));
    }

    public IndexOptions withEnd(long bound) {
        return withEnd(Operand.of(bound));
    }

    public IndexOptions withEnd(String bound) {
        return withEnd(Operand.of(requireNonNull(bound, "bound")));
    }

    /** Leaves out the keys whose field equals the start. */
    public IndexOptions withStartExclusive(boolean exclusive) {
        return with(range.toBuilder().setStartExclusive(exclusive));
    }

    /** Includes the keys whose field equals the end. */
    public IndexOptions withEndInclusive(boolean inclusive) {
        return with(range.toBuilder().setEndInclusive(inclusive));
    }

    /** Takes only the keys whose field begins with this text. It excludes a start and an end. */
    public IndexOptions withPrefix(String prefix) {
        return withPrefix(Utf8.encode("prefix", requireNonNull(prefix, "prefix")));
    }

    public IndexOptions withPrefix(byte[] prefix) {
        return with(range.toBuilder().setPrefix(ByteString.copyFrom(requireNonNull(prefix, "prefix"))));
    }

    /**
     * Continues behind the place that this entry had when it was read, in the query's direction.
     *
     * @throws IllegalStateException if it was read with keys only
     */
    public IndexOptions withAfter(ScanEntry<?> entry) {
        return withAfter(
                requireNonNull(entry, "entry").keyBytes(), entry.versioned().firstStoredValue());
    }

    /** Continues behind the place that this key would have with this value, which needs only the sort fields. */
    public IndexOptions withAfter(String key, String json) {
        return withAfter(Bucket.utf8(key), Utf8.encode("json", requireNonNull(json, "json")));
    }

    public IndexOptions withAfter(byte[] key, byte[] json) {
        return with(range.toBuilder()
                .setAfter(QueryIndexRequest.Position.newBuilder()
                        .setKey(ByteString.copyFrom(requireNonNull(key, "key")))
                        .setValue(ByteString.copyFrom(requireNonNull(json, "json")))));
    }

    /** Begins with the highest sort fields. */
    public IndexOptions withReverse(boolean reverse) {
        return with(paging.withReverse(reverse));
    }

    /** The most entries in all; at least 1. For a page, the default is 100 and the maximum 1000. */
    public IndexOptions withLimit(int entries) {
        return with(paging.withLimit(entries));
    }

    /** Leaves out values, versions and contexts. */
    public IndexOptions withKeysOnly(boolean only) {
        return with(paging.withKeysOnly(only));
    }

    /** The most keys that one request brings, 1 to 1000, which is the default. */
    public IndexOptions withPageSize(int keys) {
        return with(paging.withPageSize(keys));
    }

    /** The deadline of each request, retries included. Null for the client's. */
    public IndexOptions withTimeout(@Nullable Duration timeout) {
        return with(paging.withTimeout(timeout));
    }

    QueryOptions paging() {
        return paging;
    }

    QueryIndexRequest range() {
        return range;
    }

    private IndexOptions with(QueryOptions changed) {
        return new IndexOptions(changed, range);
    }

    private IndexOptions with(QueryIndexRequest.Builder changed) {
        return new IndexOptions(paging, changed.build());
    }
}
