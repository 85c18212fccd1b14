package dev.quorate.dynamodb.calls;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.KeyFormat;
import dev.quorate.dynamodb.items.KeyRange;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.tables.NativeIndexes;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.refusals.Refusals;
import dev.quorate.gateway.store.SdkStore;
import dev.quorate.sdk.IndexOptions;
import dev.quorate.sdk.Query;
import dev.quorate.sdk.QueryOptions;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.Scan;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.sdk.ScanOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The pages as the Java SDK reads them. */
public final class SdkPages implements Pages {
    private final SdkStore store;

    public SdkPages(SdkStore store) {
        this.store = store;
    }

    @Override
    public Cursor query(String bucket, KeyFormat.StoredRange range, boolean reverse, @Nullable ByteString after) {
        QueryOptions options = QueryOptions.DEFAULT.withReverse(reverse);
        if (range.start() != null) {
            options = options.withStart(range.start().toByteArray());
        }
        if (range.end() != null) {
            options = options.withEnd(range.end().toByteArray());
        }
        if (after != null) {
            options = options.withAfter(after.toByteArray());
        }
        return cursorOf(store.bucket(bucket).query(range.prefix().toByteArray(), options));
    }

    @Override
    public Cursor queryIndex(String bucket, String index, KeyRange range, boolean reverse, @Nullable Position after) {
        IndexOptions options = NativeIndexes.options(range).withReverse(reverse);
        if (after != null) {
            options = options.withAfter(after.key().toByteArray(), Json.bytes(after.indexKeys()));
        }
        return cursorOf(store.bucket(bucket)
                .index(index)
                .query(NativeIndexes.equal(range), options)
                .cursor());
    }

    @Override
    public Cursor scan(String bucket, Segment segment, @Nullable ByteString after) {
        ScanOptions options = ScanOptions.DEFAULT.withHashRange(segment.firstHash(), segment.lastHash());
        Scan<byte[]> scan =
                store.bucket(bucket).scan(after == null ? options : options.withAfterKey(after.toByteArray()));
        return (entries, timeout) -> scan.nextPageAsync(entries, timeout).handle((page, failure) -> {
            if (failure == null) {
                return pageOf(page, scan.isComplete());
            }
            boolean isForeign = Refusals.unwrapped(failure) instanceof QuorateException known
                    && "afterKey".equals(known.details().get("field"));
            throw isForeign ? segment.foreignStart() : Refusals.of(failure);
        });
    }

    private static Cursor cursorOf(Query<byte[]> query) {
        return (entries, timeout) -> query.nextPageAsync(entries, timeout).handle((page, failure) -> {
            if (failure != null) {
                throw refusalOf(failure);
            }
            return pageOf(page, query.isComplete());
        });
    }

    private static Page pageOf(List<ScanEntry<byte[]>> entries, boolean isLast) {
        return new Page(entries.stream().map(ScanEntry::value).toList(), isLast);
    }

    /** The table's definition has the index, so the node is behind, as with a bucket that it does not know. */
    private static Refusal refusalOf(Throwable failure) {
        Refusal refusal = Refusals.of(failure);
        boolean lacksIndex = Refusals.unwrapped(failure) instanceof QuorateException known
                && (known.reason() == QuorateException.Reason.INDEX_NOT_FOUND
                        || known.reason() == QuorateException.Reason.INDEX_NOT_READY);
        return lacksIndex
                ? new Refusal(Refusal.Kind.NO_BUCKET, refusal.subject(), requireNonNull(refusal.getMessage()))
                : refusal;
    }
}
