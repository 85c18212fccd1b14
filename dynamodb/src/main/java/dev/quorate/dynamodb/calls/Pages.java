package dev.quorate.dynamodb.calls;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeyFormat;
import dev.quorate.dynamodb.items.KeyRange;
import dev.quorate.dynamodb.requests.DynamoException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lists the values of a bucket, one page of a node at a time. Opening a cursor sends nothing. */
public interface Pages {
    int MAX_ENTRIES = 1000;

    /** For one caller at a time. */
    interface Cursor {
        /**
         * May complete on any thread, and fails with a refusal, an exception of the SDK or a {@code DynamoException}.
         *
         * @param entries 1 to {@link #MAX_ENTRIES}. A page also ends after about 1 MiB
         */
        CompletableFuture<Page> next(int entries, Duration timeout);
    }

    /** @param values may be empty before the end */
    record Page(List<byte[]> values, boolean isLast) {}

    /** The place that an item has in an index, whether it exists or not. */
    record Position(ByteString key, Item indexKeys) {}

    /** One of {@code total} ranges of hashes, none of which divides a partition. */
    record Segment(int number, int total) {
        public static final Segment WHOLE = new Segment(0, 1);

        /** The keys of a partition share so many leading bits of their hashes. */
        private static final int PARTITION_BITS = 32;

        private static final int HASH_BYTES = 16;

        public byte[] firstHash() {
            return hash(startOf(number), (byte) 0);
        }

        public byte[] lastHash() {
            return hash(startOf(number + 1) - 1, (byte) -1);
        }

        public DynamoException foreignStart() {
            return validation(
                    "The provided starting key is invalid: Invalid ExclusiveStartKey. Please use ExclusiveStartKey with correct Segment. TotalSegments: "
                            + total + " Segment: " + number);
        }

        private long startOf(long segment) {
            return (segment << PARTITION_BITS) / total;
        }

        private static byte[] hash(long leadingBits, byte filler) {
            byte[] hash = new byte[HASH_BYTES];
            Arrays.fill(hash, filler);
            return ByteBuffer.wrap(hash).putInt((int) leadingBits).array();
        }
    }

    /** @param after a key within the range; null to begin at its edge */
    Cursor query(String bucket, KeyFormat.StoredRange range, boolean reverse, @Nullable ByteString after);

    /** @param index the name of the native index */
    Cursor queryIndex(String bucket, String index, KeyRange range, boolean reverse, @Nullable Position after);

    /** In the order of the keys' hashes. The first page fails with {@link Segment#foreignStart} if the key belongs to another segment. */
    Cursor scan(String bucket, Segment segment, @Nullable ByteString after);
}
