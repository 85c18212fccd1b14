package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Some keys of an {@link Index}, in order.
 *
 * @param cursor gives the next page of the same query, in any client. It needs no escaping in a URL, and is null at the end
 */
public record IndexPage<T>(
        List<ScanEntry<T>> entries, @Nullable String cursor) {
    public IndexPage {
        entries = List.copyOf(requireNonNull(entries, "entries"));
    }

    /** The entries and the cursor, if there is one, for any JSON library. Jackson calls this by itself. */
    @JsonValue
    public Map<String, Object> toMap() {
        return EntryFields.ofPage(entries.stream().map(ScanEntry::toMap).toList(), cursor);
    }
}
