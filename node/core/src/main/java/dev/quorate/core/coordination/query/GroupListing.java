package dev.quorate.core.coordination.query;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.peer.Compared.KeyedObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The beginning of a range of one group, as R owners have it.
 *
 * @param records in the direction that was asked for, ended ones included
 * @param coveredTo the last sort key up to which they are complete; null if that is the end of the range
 */
public record GroupListing(
        List<KeyedObject> records, @Nullable Bytes coveredTo) {}
