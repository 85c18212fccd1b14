package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonValue;
import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ScanResponse;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One key that a {@link Scan} or a {@link Query} has found. Thread-safe. */
public final class ScanEntry<T> {
    private final ByteString key;
    private final @Nullable Versioned<T> versioned;

    private ScanEntry(ByteString key, @Nullable Versioned<T> versioned) {
        this.key = key;
        this.versioned = versioned;
    }

    static <T> ScanEntry<T> listed(ValueShape<T> shape, ScanResponse.Entry entry, boolean keysOnly) {
        return new ScanEntry<>(entry.getKey(), keysOnly ? null : Versioned.listed(shape, entry));
    }

    /** An entry for a program's tests. */
    public static <T> ScanEntry<T> of(String key, Versioned<T> versioned) {
        return new ScanEntry<>(ByteString.copyFrom(Bucket.utf8(key)), requireNonNull(versioned, "versioned"));
    }

    /** The key as text. Bytes that are not UTF-8 are replaced; {@link #keyBytes()} keeps them. */
    public String key() {
        return key.toStringUtf8();
    }

    public byte[] keyBytes() {
        return key.toByteArray();
    }

    /**
     * What a get would answer, without a report; it can be passed to a put or delete of the key.
     *
     * @throws IllegalStateException in a scan or a query of keys only
     */
    public Versioned<T> versioned() {
        if (versioned == null) {
            throw new IllegalStateException("a scan or query with keysOnly has no values; get the key '" + key() + "'");
        }
        return versioned;
    }

    /**
     * The key and the decoded value, for any JSON library; docs/develop/sdks.md lists the fields. Jackson calls this by itself.
     *
     * @throws QuorateException with {@code CODEC_FAILED} if the codec fails
     */
    @JsonValue
    public Map<String, Object> toMap() {
        return toMap(null);
    }

    Map<String, Object> toMap(@Nullable SortKey sortKey) {
        return EntryFields.of(key(), sortKey, versioned);
    }

    @Override
    public String toString() {
        return EntryFields.show("ScanEntry", key(), this::toMap);
    }
}
