package dev.quorate.sdk.transport;

import com.google.protobuf.ByteString;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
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
 * <p>Its methods take no messages of the protocol, because the SDK has its own copy of these classes, and kvctl another.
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

    /** The token of the next page, or null if that comes from the feed. The feed's cursor is taken before the scan, so that it covers the changes during the scan. */
    public @Nullable ByteString dueScan() {
        return feed.isEmpty() ? null : scanToken;
    }

    public FeedPosition afterScan(ByteString nextPageToken) {
        return new FeedPosition(feed, nextPageToken.isEmpty() ? null : nextPageToken);
    }

    public FeedPosition afterChanges(ByteString cursor) {
        return new FeedPosition(cursor, scanToken);
    }

    /** While existing keys are due, even a complete page of the feed does not bring a consumer up to date. */
    public boolean awaitsExistingKeys() {
        return scanToken != null;
    }
}
