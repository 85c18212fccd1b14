package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.util.List;

/** One step of a {@link Watch}. Handle its entries, and then store its cursor. Immutable. */
public final class WatchPage<T> {
    private final List<WatchEntry<T>> entries;
    private final String cursor;
    private final boolean complete;
    private final List<String> missingNodes;

    WatchPage(List<WatchEntry<T>> entries, String cursor, boolean complete, List<String> missingNodes) {
        this.entries = entries;
        this.cursor = cursor;
        this.complete = complete;
        this.missingNodes = List.copyOf(missingNodes);
    }

    /** A page for a program's tests. The cursor may be any text. */
    public static <T> WatchPage<T> of(List<WatchEntry<T>> entries, String cursor, boolean complete) {
        return new WatchPage<>(
                List.copyOf(requireNonNull(entries, "entries")), requireNonNull(cursor, "cursor"), complete, List.of());
    }

    /** Empty if nothing has changed. */
    public List<WatchEntry<T>> entries() {
        return entries;
    }

    /** The place after this page, for {@link WatchOptions#withCursor}. Store it also after empty pages, since an old cursor expires. */
    public String cursor() {
        return cursor;
    }

    /** Whether the watch has now delivered every write that was acknowledged between its start and the request for this page. */
    public boolean isComplete() {
        return complete;
    }

    /** The members that did not answer. Changes that only they hold come later. */
    public List<String> missingNodes() {
        return missingNodes;
    }

    @Override
    public String toString() {
        return "WatchPage[entries=" + entries.size() + ", complete=" + complete + ", missingNodes=" + missingNodes
                + "]";
    }
}
