package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.version.RecordCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The buckets in one span of a run: how many records each has, and the hashes of the small ones. Records that were damaged when the run was written count
 * as {@link RecordCodec#UNKNOWN_BUCKET}. Each checksum covers the next part's length and checksum, so a reader verifies only what it uses.
 *
 * <pre>
 * header     crc:4 from:16 to:16 buckets:4 crc of the directory:4
 * directory  {bucket:4 records:4 offset of the list:4 crc of the list:4}
 * lists      {hash:16}
 * </pre>
 */
final class BucketIndex {
    static final int FROM_AT = 4;
    static final int TO_AT = 20;
    static final int BUCKETS_AT = 36;
    static final int DIRECTORY_CRC_AT = 40;
    static final int HEADER_BYTES = 44;
    static final int LINE_BYTES = 16;
    /** The offset of a bucket without a list. */
    static final int UNLISTED = 0;

    /** The hashes of some buckets in a span, which ends at {@code to}. {@code lists} is null if the span has to be read whole. */
    record BucketLists(KeyHash to, @Nullable List<ByteBuffer> lists) {
        static final BucketLists UNKNOWN = new BucketLists(KeyHash.HIGHEST, null);
    }

    private BucketIndex() {}

    /** An index that is missing, damaged or that of another span says nothing (rules.md R7). */
    static BucketLists read(@Nullable ByteBuffer index, KeyHash at, Set<Integer> bucketIds) {
        if (index == null
                || !isSound(index)
                || hashAt(index, FROM_AT).compareTo(at) > 0
                || hashAt(index, TO_AT).compareTo(at) < 0) {
            return BucketLists.UNKNOWN;
        }
        return new BucketLists(hashAt(index, TO_AT), lists(index, bucketIds));
    }

    private static boolean isSound(ByteBuffer index) {
        return index.limit() >= HEADER_BYTES
                && matches(index, FROM_AT, HEADER_BYTES - FROM_AT, index.getInt(0))
                && matches(index, HEADER_BYTES, directoryBytes(index), index.getInt(DIRECTORY_CRC_AT));
    }

    private static int directoryBytes(ByteBuffer index) {
        return index.getInt(BUCKETS_AT) * LINE_BYTES;
    }

    private static @Nullable List<ByteBuffer> lists(ByteBuffer index, Set<Integer> bucketIds) {
        List<ByteBuffer> lists = new ArrayList<>();
        ByteBuffer directory = index.slice(HEADER_BYTES, directoryBytes(index));
        while (directory.hasRemaining()) {
            int bucket = directory.getInt();
            int length = directory.getInt() * KeyHash.LENGTH;
            int offset = directory.getInt();
            int crc = directory.getInt();
            if (isWanted(bucket, bucketIds)) {
                if (offset == UNLISTED || !matches(index, offset, length, crc)) {
                    return null;
                }
                lists.add(index.slice(offset, length));
            }
        }
        return lists;
    }

    static boolean isWanted(int bucket, Set<Integer> bucketIds) {
        return bucket == RecordCodec.UNKNOWN_BUCKET || bucketIds.contains(bucket);
    }

    /** Not of a deletion marker. */
    static int bucketOf(RunCursor entry) {
        ValueReference reference = ValueReference.in(entry.buffer(), entry.offset(), entry.length());
        return reference != null
                ? reference.bucket()
                : RecordCodec.bucketOf(entry.buffer().slice(entry.offset(), entry.length()));
    }

    /** The offset of the list's first hash that is not below {@code wanted}, or of its end. */
    static int ceiling(ByteBuffer list, KeyHash wanted) {
        int from = 0;
        int to = list.limit() / KeyHash.LENGTH;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (hashAt(list, middle * KeyHash.LENGTH).compareTo(wanted) < 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from * KeyHash.LENGTH;
    }

    static KeyHash hashAt(ByteBuffer bytes, int offset) {
        return new KeyHash(bytes.getLong(offset), bytes.getLong(offset + Long.BYTES));
    }

    private static boolean matches(ByteBuffer index, int offset, int length, int expected) {
        return offset >= 0 && length >= 0 && length <= index.limit() - offset && crc(index, offset, length) == expected;
    }

    static int crc(ByteBuffer index, int offset, int length) {
        CRC32C crc = new CRC32C();
        MappedChecksum.update(crc, index, offset, length);
        return (int) crc.getValue();
    }
}
