package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Map;

/** One key of a {@link Partition}, with its sort key. Thread-safe. */
public final class PartitionEntry<T> {
    private final SortKey sortKey;
    private final ScanEntry<T> entry;

    PartitionEntry(SortKey sortKey, ScanEntry<T> entry) {
        this.sortKey = sortKey;
        this.entry = entry;
    }

    /** An entry for a program's tests. */
    public static <T> PartitionEntry<T> of(SortKey sortKey, String key, Versioned<T> versioned) {
        return new PartitionEntry<>(requireNonNull(sortKey, "sortKey"), ScanEntry.of(key, versioned));
    }

    /** The number or the text under which the key was put. */
    public SortKey sortKey() {
        return sortKey;
    }

    /** The whole key as text. Bytes that are not UTF-8 are replaced; {@link #keyBytes()} keeps them. */
    public String key() {
        return entry.key();
    }

    public byte[] keyBytes() {
        return entry.keyBytes();
    }

    /** Short for {@code versioned().value()}. */
    public T value() {
        return versioned().value();
    }

    /** As {@link ScanEntry#versioned()}. */
    public Versioned<T> versioned() {
        return entry.versioned();
    }

    /** As {@link ScanEntry#toMap()}, with the sort key. */
    @JsonValue
    public Map<String, Object> toMap() {
        return entry.toMap(sortKey);
    }

    @Override
    public String toString() {
        return EntryFields.show("PartitionEntry", key(), this::toMap);
    }
}
