package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Bucket;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compresses the values of a bucket for the network and the disk. Equal values become equal bytes on every node, so
 * that a retry through another node is recognised. Called on the event loop, only for buckets that {@link
 * Bucket#compresses compress}.
 */
public interface ValueCompression {
    /** The cause to report after {@link #decompress} has returned null. */
    String UNREADABLE = "a value cannot be decompressed with the dictionary of its bucket";
    /** Receives all buckets with their dictionaries, before the first value and whenever they change. */
    default void follow(List<Bucket> buckets) {}

    /** Null if compression would save too little. */
    @Nullable
    Bytes compress(int bucketId, Bytes value);

    /** Null if {@link #compress} did not produce these bytes for that bucket. */
    @Nullable
    Bytes decompress(int bucketId, Bytes compressed);
}
