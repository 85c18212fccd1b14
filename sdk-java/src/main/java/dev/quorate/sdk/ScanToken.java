package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * How far a {@link Scan} has come. Opaque; {@link #toString()} and {@link #parse} carry it out of a program and into another, at any later
 * time. It is valid for the same bucket, prefix, hash range, {@code keysOnly} and {@code latestOnly}. The tokens of {@code kvctl scan} are
 * different ones.
 */
public final class ScanToken {
    /** Before the first key. */
    public static final ScanToken START = new ScanToken(ByteString.EMPTY, null, false);

    static final ScanToken END = new ScanToken(ByteString.EMPTY, null, true);

    private static final byte AT_PAGE = 'p';
    private static final byte AFTER_KEY = 'k';
    private static final byte AT_END = 'e';
    private static final int LAST_KEY_BYTES = Integer.BYTES + 2 * Long.BYTES;

    // The page token of a node is its version, a signature, and the hash at which the next page begins.
    private static final byte PAGE_TOKEN_VERSION = 1;
    private static final int SIGNATURE_BYTES = 16;
    private static final int HASH_BYTES = 16;

    /**
     * The last key that the program has received. Nodes give tokens only between pages; the hash orders keys within one, also after that key
     * has been deleted.
     */
    record LastKey(int bucketId, long hashHigh, long hashLow) {
        boolean isBefore(LastKey other) {
            int byHigh = Long.compareUnsigned(hashHigh, other.hashHigh);
            return byHigh != 0 ? byHigh < 0 : Long.compareUnsigned(hashLow, other.hashLow) < 0;
        }
    }

    private final ByteString pageToken;
    private final @Nullable LastKey lastKey;
    private final boolean end;

    private ScanToken(ByteString pageToken, @Nullable LastKey lastKey, boolean end) {
        this.pageToken = pageToken;
        this.lastKey = lastKey;
        this.end = end;
    }

    /** @param pageToken of a page that begins at or before the next key; empty for the first page */
    static ScanToken at(ByteString pageToken, @Nullable LastKey lastKey) {
        return new ScanToken(pageToken, lastKey, false);
    }

    /** @throws IllegalArgumentException if the text is not from {@link #toString()} */
    public static ScanToken parse(String text) {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(
                    Base64.getUrlDecoder().decode(requireNonNull(text, "text").strip()));
        } catch (IllegalArgumentException notBase64) {
            throw new IllegalArgumentException("text is not a scan token: " + notBase64.getMessage(), notBase64);
        }
        int form = bytes.hasRemaining() ? bytes.get() : 0;
        if (form == AT_END && !bytes.hasRemaining()) {
            return END;
        }
        if (form == AT_PAGE) {
            return at(ByteString.copyFrom(bytes), null);
        }
        if (form == AFTER_KEY && bytes.remaining() >= LAST_KEY_BYTES) {
            LastKey lastKey = new LastKey(bytes.getInt(), bytes.getLong(), bytes.getLong());
            return at(ByteString.copyFrom(bytes), lastKey);
        }
        throw new IllegalArgumentException("text is not a scan token: use the text of Scan.token()");
    }

    /** The hash at which the page of a node's token begins. */
    static byte[] firstHashOf(ByteString pageToken) {
        if (pageToken.size() != 1 + SIGNATURE_BYTES + HASH_BYTES || pageToken.byteAt(0) != PAGE_TOKEN_VERSION) {
            throw QuorateException.local(
                    QuorateException.Reason.UNKNOWN,
                    "this client cannot read a hash from the node's page token; upgrade the client",
                    null);
        }
        return pageToken.substring(1 + SIGNATURE_BYTES).toByteArray();
    }

    /** Whether the scan is complete: one that resumes here has no keys. */
    public boolean isEnd() {
        return end;
    }

    ByteString pageToken() {
        return pageToken;
    }

    @Nullable
    LastKey lastKey() {
        return lastKey;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ScanToken && toString().equals(other.toString());
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    /** Base64url. */
    @Override
    public String toString() {
        ByteBuffer bytes = ByteBuffer.allocate(1 + (lastKey == null ? 0 : LAST_KEY_BYTES) + pageToken.size());
        if (lastKey == null) {
            bytes.put(end ? AT_END : AT_PAGE);
        } else {
            bytes.put(AFTER_KEY)
                    .putInt(lastKey.bucketId())
                    .putLong(lastKey.hashHigh())
                    .putLong(lastKey.hashLow());
        }
        pageToken.copyTo(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }
}
