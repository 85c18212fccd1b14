package dev.quorate.sdk;

import dev.quorate.proto.kv.v1.ScanResponse;
import java.util.function.Function;

/** The state of a key at some time after it has changed. Thread-safe. */
public final class WatchEntry<T> {
    private final ScanResponse.Entry entry;
    private final Function<ScanResponse.Entry, Versioned<T>> reader;

    WatchEntry(ScanResponse.Entry entry, Function<ScanResponse.Entry, Versioned<T>> reader) {
        this.entry = entry;
        this.reader = reader;
    }

    /** The key as text. Bytes that are not UTF-8 are replaced; {@link #keyBytes()} keeps them. */
    public String key() {
        return entry.getKey().toStringUtf8();
    }

    public byte[] keyBytes() {
        return entry.getKey().toByteArray();
    }

    /** False if the key was deleted or has expired. */
    public boolean isPresent() {
        return entry.getSiblingsCount() > 0;
    }

    /** What a get would answer, without a report. The items of a set are its siblings, and a counter is its number in decimal digits. */
    public Versioned<T> versioned() {
        return reader.apply(entry);
    }

    @Override
    public String toString() {
        return "WatchEntry[key=" + key() + ", present=" + isPresent() + "]";
    }
}
