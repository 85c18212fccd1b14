package dev.quorate.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/**
 * Converts between the sort keys of one partition key, their whole keys, and their cursors. docs/internals/groups.md has the format of a cursor.
 *
 * @param prefix the escaped partition key and the separator
 */
record PartitionKeys(String bucket, ByteString prefix) {
    private static final int CHECK_BYTES = 8;

    byte[] key(SortKey sortKey) {
        return prefix.concat(sortKey.stored()).toByteArray();
    }

    SortKey sortKey(ScanEntry<?> entry) {
        return new SortKey(ByteString.copyFrom(entry.keyBytes()).substring(prefix.size()));
    }

    <T> PartitionEntry<T> entry(ScanEntry<T> entry) {
        return new PartitionEntry<>(sortKey(entry), entry);
    }

    String cursor(SortKey last, boolean reverse) {
        ByteString direction = ByteString.copyFrom(new byte[] {(byte) (reverse ? 2 : 1)});
        MessageDigest digest = sha256();
        digest.update(direction.toByteArray());
        digest.update((bucket + '\0').getBytes(UTF_8));
        ByteString check = ByteString.copyFrom(digest.digest(key(last)), 0, CHECK_BYTES);
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(direction.concat(check).concat(last.stored()).toByteArray());
    }

    /** The sort key behind which the next page begins. */
    SortKey sortKeyIn(String cursor, boolean reverse) {
        ByteString bytes = decoded(cursor);
        SortKey last = new SortKey(bytes.substring(Math.min(bytes.size(), 1 + CHECK_BYTES)));
        if (!cursor(last, reverse).equals(cursor)) {
            throw invalid("the cursor is damaged, or belongs to another bucket, partition key or direction;"
                    + " begin again without a cursor");
        }
        return last;
    }

    static QuorateException invalid(String message) {
        return QuorateException.local(QuorateException.Reason.REQUEST_INVALID, message, null);
    }

    private static ByteString decoded(String cursor) {
        try {
            return ByteString.copyFrom(Base64.getUrlDecoder().decode(cursor));
        } catch (IllegalArgumentException damaged) {
            return ByteString.EMPTY; // It fails the comparison.
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }
}
