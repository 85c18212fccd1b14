package dev.quorate.core.version;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import org.jspecify.annotations.Nullable;

/**
 * The record of an entry of a secondary index: one sibling of a reserved actor, which is the indexed key or a tombstone. Its sequence number is a ballot
 * of that key, and its interval covers all lower ballots, so the ordinary merge keeps the higher one (indexes.md IX1).
 *
 * <p>An entry has no time. A build may store it again, and one dot with two times would count as a conflict.
 */
public final class IndexEntry {
    private static final Actor ENTRIES = new Actor(0, Integer.MAX_VALUE, 0x14);

    private IndexEntry() {}

    /** @param indexedKey without its bucket */
    public static VersionedObject live(long ballot, Bytes indexedKey) {
        return of(ballot, Sibling.Content.VALUE, indexedKey);
    }

    /** It has ended when it is stored, so it is collected like any other tombstone. */
    public static VersionedObject deleted(long ballot) {
        return of(ballot, Sibling.Content.TOMBSTONE, Bytes.EMPTY);
    }

    private static VersionedObject of(long ballot, Sibling.Content kind, Bytes value) {
        Sibling entry = new Sibling(new Dot(ENTRIES, ballot), 0, kind, value);
        return new VersionedObject(CausalContext.EMPTY.withInterval(ENTRIES, 1, ballot, 0), new Sibling[] {entry});
    }

    /** Whether the object is an entry, live or deleted. */
    public static boolean isEntry(VersionedObject object) {
        Sibling[] siblings = object.siblingArray();
        return siblings.length == 1 && siblings[0].dot().actor().compareTo(ENTRIES) == 0;
    }

    /** Null unless the object is a live entry. Empty in a listing of keys only, which leaves the values out. */
    public static @Nullable Bytes indexedKeyOf(VersionedObject object) {
        return isEntry(object) && !object.isDeleted() ? object.siblingArray()[0].value() : null;
    }

    /** @throws IllegalArgumentException unless the object is an entry */
    public static long ballotOf(VersionedObject object) {
        Check.argument(isEntry(object), "%s is no entry of an index", object);
        return object.siblingArray()[0].dot().sequence();
    }
}
