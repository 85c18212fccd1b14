package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.sdk.routing.KeySlots;
import dev.quorate.sdk.routing.PartitionFormat;
import dev.quorate.sdk.routing.Ring;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The key of an entry, which is divided only if the program asks for its parts.
 *
 * @param separator that of the bucket, or {@link KeySlots#NO_SEPARATOR}
 */
record EntryKey(ByteString bytes, int separator) {

    static EntryKey of(String key) {
        return new EntryKey(ByteString.copyFrom(Bucket.utf8(key)), KeySlots.NO_SEPARATOR);
    }

    static EntryKey of(String partitionKey, SortKey sortKey) {
        byte[] name = Utf8.encode("partitionKey", requireNonNull(partitionKey, "partitionKey"));
        ByteString prefix = PartitionFormat.prefix(ByteString.copyFrom(name), (byte) '/');
        return new EntryKey(prefix.concat(requireNonNull(sortKey, "sortKey").stored()), '/');
    }

    static int separatorIn(@Nullable Ring ring, String bucket) {
        Ring.BucketPlacement known = placementIn(ring, bucket);
        return known == null ? KeySlots.NO_SEPARATOR : known.separator();
    }

    static Ring.@Nullable BucketPlacement placementIn(@Nullable Ring ring, String bucket) {
        return ring == null ? null : ring.bucket(bucket.isEmpty() ? "default" : bucket);
    }

    Optional<String> partitionKey() {
        return parts().map(parts -> parts.partitionKey().toStringUtf8());
    }

    Optional<SortKey> sortKey() {
        return parts().map(parts -> new SortKey(parts.storedSortKey()));
    }

    private Optional<PartitionFormat.Parts> parts() {
        return separator == KeySlots.NO_SEPARATOR
                ? Optional.empty()
                : Optional.ofNullable(PartitionFormat.divide(bytes, (byte) separator));
    }
}
