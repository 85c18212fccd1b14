package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.sdk.transport.FeedPosition;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Which keys a {@link Watch} follows, and where it begins. Immutable. */
public final class WatchOptions {
    /** All keys, from the first page on. */
    public static final WatchOptions DEFAULT = new WatchOptions(ScanOptions.DEFAULT, false, null);

    private final ScanOptions selection;
    private final boolean existing;
    private final @Nullable FeedPosition resumed;

    private WatchOptions(ScanOptions selection, boolean existing, @Nullable FeedPosition resumed) {
        this.selection = selection;
        this.existing = existing;
        this.resumed = resumed;
    }

    /** Only keys that begin with it. */
    public WatchOptions withPrefix(String prefix) {
        return new WatchOptions(selection.withPrefix(prefix), existing, resumed);
    }

    public WatchOptions withPrefix(byte[] prefix) {
        return new WatchOptions(selection.withPrefix(prefix), existing, resumed);
    }

    /** One of {@code count} equal shares of the keys, numbered from 0, for parallel consumers. Each share has a cursor of its own. */
    public WatchOptions withPart(int index, int count) {
        return new WatchOptions(selection.withPart(index, count), existing, resumed);
    }

    /** Delivers the keys that exist first, and then the changes. It has no effect on a watch that continues at a cursor. */
    public WatchOptions withExisting(boolean first) {
        return new WatchOptions(selection, first, resumed);
    }

    /**
     * Continues after a page of a watch with the same bucket, prefix and part. Null begins a new watch.
     *
     * @throws IllegalArgumentException if the text is not from {@link WatchPage#cursor()}
     */
    public WatchOptions withCursor(@Nullable String cursor) {
        return new WatchOptions(selection, existing, cursor == null ? null : FeedPosition.parse(cursor));
    }

    /** The deadline of each page, retries included. Null for the client's. */
    public WatchOptions withTimeout(@Nullable Duration timeout) {
        return new WatchOptions(selection.withTimeout(timeout), existing, resumed);
    }

    ChangesRequest filters(String bucket) {
        ScanRequest keys = selection.request(bucket, ByteString.EMPTY);
        return ChangesRequest.newBuilder()
                .setBucket(bucket)
                .setPrefix(keys.getPrefix())
                .setFirstHash(keys.getFirstHash())
                .setLastHash(keys.getLastHash())
                .build();
    }

    FeedPosition start() {
        return resumed == null ? FeedPosition.start(existing) : resumed;
    }

    @Nullable
    Duration timeout() {
        return selection.timeout();
    }
}
