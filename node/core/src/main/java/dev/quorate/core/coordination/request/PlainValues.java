package dev.quorate.core.coordination.request;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.replica.ValueCompression;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decompresses values for clients. Nodes store and replicate a value in its compressed form, and restore it only when it
 * leaves in an answer.
 */
public final class PlainValues {
    private PlainValues() {}

    /** Works in place, since most lists have nothing to decompress. Returns false if a value cannot be read. */
    static boolean restore(List<Sibling> siblings, Key key, ValueCompression compression) {
        for (int i = 0; i < siblings.size(); i++) {
            Sibling sibling = siblings.get(i);
            if (sibling.kind() == Sibling.Content.COMPRESSED) {
                Bytes value = compression.decompress(key.bucketId(), sibling.value());
                if (value == null) {
                    return false;
                }
                siblings.set(i, sibling.withValue(Sibling.Content.VALUE, value));
            }
        }
        return true;
    }

    /** Null if a value cannot be read. */
    public static @Nullable VersionedObject of(VersionedObject object, Key key, ValueCompression compression) {
        List<Sibling> siblings = new ArrayList<>(object.siblings());
        return restore(siblings, key, compression) ? VersionedObject.of(object.context(), siblings) : null;
    }
}
