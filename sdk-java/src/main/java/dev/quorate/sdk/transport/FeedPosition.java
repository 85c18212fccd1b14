package dev.quorate.sdk.transport;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * How far a watch has come. Its text is the cursor that all SDKs and kvctl share, which is the base64url of one of two forms:
 *
 * <pre>
 * 'f', feed cursor                                                      while the feed is followed
 * 's', length of the feed cursor (4 bytes), feed cursor, page token     while the existing keys are scanned
 * </pre>
 *
 * @param feed is empty before the first page
 * @param scanToken fetches the next page of existing keys; null if none is due
 */
public record FeedPosition(ByteString feed, @Nullable ByteString scanToken) {
    private static final byte FOLLOWING = 'f';
    private static final byte SCANNING = 's';

    public static FeedPosition start(boolean existing) {
        return new FeedPosition(ByteString.EMPTY, existing ? ByteString.EMPTY : null);
    }

    /** @throws IllegalArgumentException if the text is not from {@link #text()} */
    public static FeedPosition parse(String text) {
        String problem = "the text is not the cursor of a watch";
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text.strip()));
            byte form = bytes.get();
            int length = form == SCANNING ? bytes.getInt() : bytes.remaining();
            if ((form == SCANNING || form == FOLLOWING) && length > 0 && length <= bytes.remaining()) {
                ByteString feed = ByteString.copyFrom(bytes, length);
                return new FeedPosition(feed, form == SCANNING ? ByteString.copyFrom(bytes) : null);
            }
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            throw new IllegalArgumentException(problem, malformed);
        }
        throw new IllegalArgumentException(problem);
    }

    public String text() {
        ByteString bytes = scanToken == null
                ? ByteString.copyFrom(new byte[] {FOLLOWING}).concat(feed)
                : ByteString.copyFrom(ByteBuffer.allocate(1 + Integer.BYTES)
                                .put(SCANNING)
                                .putInt(feed.size())
                                .flip())
                        .concat(feed)
                        .concat(scanToken);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
    }

    /** Null if the next page comes from the feed. The feed's cursor is taken before the scan, so that it covers the changes during the scan. */
    public @Nullable ScanRequest scanRequest(ChangesRequest filters) {
        if (scanToken == null || feed.isEmpty()) {
            return null;
        }
        return ScanRequest.newBuilder()
                .setBucket(filters.getBucket())
                .setPrefix(filters.getPrefix())
                .setFirstHash(filters.getFirstHash())
                .setLastHash(filters.getLastHash())
                .setOptions(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_QUORUM))
                .setPageToken(scanToken)
                .build();
    }

    /** The first request does not wait, since it only takes a cursor. */
    public ChangesRequest changesRequest(ChangesRequest filters, Duration wait) {
        ChangesRequest.Builder request = filters.toBuilder().setCursor(feed);
        if (!feed.isEmpty()) {
            request.getWaitBuilder().setSeconds(wait.toSeconds()).setNanos(wait.toNanosPart());
        }
        return request.build();
    }

    public FeedPosition after(ScanResponse page) {
        return new FeedPosition(feed, page.getNextPageToken().isEmpty() ? null : page.getNextPageToken());
    }

    public FeedPosition after(ChangesResponse page) {
        return new FeedPosition(page.getCursor(), scanToken);
    }

    /** Whether a consumer is up to date after this page, which it is not while existing keys are due. */
    public boolean isCompletedBy(ChangesResponse page) {
        return page.getComplete() && scanToken == null;
    }
}
