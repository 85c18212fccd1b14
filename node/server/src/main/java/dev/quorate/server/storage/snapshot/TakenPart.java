package dev.quorate.server.storage.snapshot;

import dev.quorate.core.storage.Storage;
import java.util.List;

/**
 * A part whose files are on the disk, and that only lacks its list.
 *
 * @param beganMillis Unix time; the part has all that the node had stored by then
 * @param meta all entries of that table in the copy
 */
public record TakenPart(long beganMillis, PartFiles files, List<Storage.Entry> meta) {}
