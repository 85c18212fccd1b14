package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The state of a key at some time after it has changed. Thread-safe. */
public final class WatchEntry<T> {
    private final EntryKey key;
    private final boolean present;
    private final Supplier<Versioned<T>> versioned;

    WatchEntry(EntryKey key, boolean present, Supplier<Versioned<T>> versioned) {
        this.key = key;
        this.present = present;
        this.versioned = versioned;
    }

    /** An entry for a program's tests. {@link Versioned#absent()} stands for a key that is gone. */
    public static <T> WatchEntry<T> of(String key, Versioned<T> versioned) {
        return made(EntryKey.of(key), versioned);
    }

    /** An entry for a program's tests, as from a bucket with the separator {@code /}. */
    public static <T> WatchEntry<T> of(String partitionKey, SortKey sortKey, Versioned<T> versioned) {
        return made(EntryKey.of(partitionKey, sortKey), versioned);
    }

    private static <T> WatchEntry<T> made(EntryKey key, Versioned<T> versioned) {
        return new WatchEntry<>(key, requireNonNull(versioned, "versioned").isPresent(), () -> versioned);
    }

    /** The key as text. Bytes that are not UTF-8 are replaced; {@link #keyBytes()} keeps them. */
    public String key() {
        return key.bytes().toStringUtf8();
    }

    public byte[] keyBytes() {
        return key.bytes().toByteArray();
    }

    /** The partition key without escapes, as {@link Bucket#partition} takes it. Empty if the bucket has no separator. */
    public Optional<String> partitionKey() {
        return key.partitionKey();
    }

    /** The number or the text under which the key was put. Empty if the bucket has no separator. */
    public Optional<SortKey> sortKey() {
        return key.sortKey();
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
            fields = EntryFields.of(key, versioned());
        } catch (QuorateException undecodable) {
            fields = EntryFields.of(key, null);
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
