package dev.quorate.core.peer;

import dev.quorate.core.model.Key;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a member's change log.
 *
 * @param object the member's present record, which is durable. Null says nothing about the key: the record may have been purged, handed off or damaged
 * @param asOwner whether the record counts towards a read quorum
 */
public record ListedChange(long stamp, Key key, @Nullable VersionedObject object, boolean asOwner) {
    /** Approximately its share of a message. */
    public long bytes() {
        return object == null ? key.bytes().length() : new StoredRecord(key, object, null).size();
    }
}
