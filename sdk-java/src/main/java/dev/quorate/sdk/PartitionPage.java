package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Some entries of a {@link Partition}, in order.
 *
 * @param cursor gives the next page, in any client. It needs no escaping in a URL, and is null if no further key was found
 */
public record PartitionPage<T>(
        List<PartitionEntry<T>> entries, @Nullable String cursor) {
    public PartitionPage {
        entries = List.copyOf(requireNonNull(entries, "entries"));
    }

    /** The entries and the cursor, if there is one, for any JSON library. Jackson calls this by itself. */
    @JsonValue
    public Map<String, Object> toMap() {
        return EntryFields.ofPage(entries.stream().map(PartitionEntry::toMap).toList(), cursor);
    }
}
