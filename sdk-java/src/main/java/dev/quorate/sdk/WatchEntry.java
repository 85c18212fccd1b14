package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonValue;
import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.function.Supplier;

/** The state of a key at some time after it has changed. Thread-safe. */
public final class WatchEntry<T> {
    private final ByteString key;
    private final boolean present;
    private final Supplier<Versioned<T>> versioned;

    WatchEntry(ByteString key, boolean present, Supplier<Versioned<T>> versioned) {
        this.key = key;
        this.present = present;
        this.versioned = versioned;
    }

    /** An entry for a program's tests. {@link Versioned#absent()} stands for a key that is gone. */
    public static <T> WatchEntry<T> of(String key, Versioned<T> versioned) {
        ByteString bytes = ByteString.copyFrom(Bucket.utf8(key));
        return new WatchEntry<>(bytes, requireNonNull(versioned, "versioned").isPresent(), () -> versioned);
    }

    /** The key as text. Bytes that are not UTF-8 are replaced; {@link #keyBytes()} keeps them. */
    public String key() {
        return key.toStringUtf8();
    }

    public byte[] keyBytes() {
        return key.toByteArray();
    }

    /** False if the key was deleted or has expired. */
    public boolean isPresent() {
        return present;
    }

    /** What a get would answer, without a report. The items of a set are its siblings, and a counter is its number in decimal digits. */
    public Versioned<T> versioned() {
        return versioned.get();
    }

    /** As {@link ScanEntry#toMap()}. A key that is gone has no value. It also has {@code present}, and {@code error} in place of a value that cannot be decoded. */
    @JsonValue
    public Map<String, Object> toMap() {
        Map<String, Object> fields;
        try {
            fields = EntryFields.of(key(), null, versioned());
        } catch (QuorateException undecodable) {
            fields = EntryFields.of(key(), null, null);
            fields.put("error", String.valueOf(undecodable.getMessage()));
        }
        fields.put("present", isPresent());
        return fields;
    }

    @Override
    public String toString() {
        return "WatchEntry" + toMap();
    }
}
