package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A key together with its bucket, for transactions; see {@link Bucket#item(String)} and {@link Partition#item(SortKey)}. Thread-safe. */
public final class Item<T> {
    final ValueShape<T> shape;
    final ByteString key;

    Item(ValueShape<T> shape, ByteString key) {
        this.shape = shape;
        this.key = key;
    }

    static <T> Item<T> of(Bucket<T> bucket, String key) {
        return requireNonNull(bucket, "bucket").item(key);
    }

    ByteString encode(T value) {
        return encode(value, List.of());
    }

    ByteString encode(T value, List<ByteString> basis) {
        return ByteString.copyFrom(shape.encode(requireNonNull(value, "value"), basis));
    }

    public String bucket() {
        return shape.bucket();
    }

    public byte[] key() {
        return key.toByteArray();
    }

    /** Items are equal if they name the same key of the same bucket. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Item<?> item && bucket().equals(item.bucket()) && key.equals(item.key);
    }

    @Override
    public int hashCode() {
        return 31 * bucket().hashCode() + key.hashCode();
    }

    @Override
    public String toString() {
        return "Item[bucket=%s, key=%s]".formatted(bucket(), key.toStringUtf8());
    }
}
