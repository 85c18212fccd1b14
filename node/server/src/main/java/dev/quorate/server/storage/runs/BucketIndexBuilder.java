package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the {@link BucketIndex} of one span after the other. It remembers only the present span, so its memory does not grow with the run. */
final class BucketIndexBuilder {
    /** A bucket is listed if it has less than this part of the span's entries. A larger one is in most blocks anyway. */
    private static final int LISTED_PART = 16;

    /** The positions of one bucket's records among the entries of the span. */
    private static final class BucketPositions {
        private final int bucket;
        private int[] positions = new int[4];
        private int count;

        BucketPositions(int bucket) {
            this.bucket = bucket;
        }

        void add(int position) {
            if (count == positions.length) {
                positions = Arrays.copyOf(positions, 2 * count);
            }
            positions[count++] = position;
        }
    }

    private final Map<Integer, BucketPositions> buckets = new HashMap<>();
    private @Nullable BucketPositions latest;
    private int entries;

    void add(RunCursor entry) {
        if (!entry.isMarker()) {
            int bucket = BucketIndex.bucketOf(entry);
            if (latest == null || latest.bucket != bucket) {
                latest = buckets.computeIfAbsent(bucket, BucketPositions::new);
            }
            latest.add(entries);
        }
        entries++;
    }

    /** @param hashes two numbers for each entry of the span */
    ByteBuffer endSpan(long[] hashes, KeyHash from, KeyHash to) {
        int directoryBytes = buckets.size() * BucketIndex.LINE_BYTES;
        int listed = buckets.values().stream()
                .filter(this::isListed)
                .mapToInt(each -> each.count)
                .sum();
        ByteBuffer index = ByteBuffer.allocate(BucketIndex.HEADER_BYTES + directoryBytes + listed * KeyHash.LENGTH);
        ByteBuffer directory = index.slice(BucketIndex.HEADER_BYTES, directoryBytes);
        index.position(BucketIndex.HEADER_BYTES + directoryBytes);
        for (BucketPositions each : buckets.values()) {
            int offset = index.position();
            if (isListed(each)) {
                for (int i = 0; i < each.count; i++) {
                    index.putLong(hashes[2 * each.positions[i]]).putLong(hashes[2 * each.positions[i] + 1]);
                }
            }
            directory
                    .putInt(each.bucket)
                    .putInt(each.count)
                    .putInt(isListed(each) ? offset : BucketIndex.UNLISTED)
                    .putInt(BucketIndex.crc(index, offset, index.position() - offset));
        }
        index.put(BucketIndex.FROM_AT, from.toBytes().unsafeArray())
                .put(BucketIndex.TO_AT, to.toBytes().unsafeArray())
                .putInt(BucketIndex.BUCKETS_AT, buckets.size())
                .putInt(BucketIndex.DIRECTORY_CRC_AT, BucketIndex.crc(index, BucketIndex.HEADER_BYTES, directoryBytes));
        index.putInt(0, BucketIndex.crc(index, BucketIndex.FROM_AT, BucketIndex.HEADER_BYTES - BucketIndex.FROM_AT));
        buckets.clear();
        latest = null;
        entries = 0;
        return index.flip();
    }

    private boolean isListed(BucketPositions bucket) {
        return bucket.count * LISTED_PART < entries;
    }
}
