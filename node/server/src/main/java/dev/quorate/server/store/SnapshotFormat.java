package dev.quorate.server.store;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/**
 * The encoding of the files that describe a stored snapshot. They are generated messages, which this package does not know. Each decoding method throws an
 * {@link IOException} for a file that is damaged, or in the format of a later release.
 */
public interface SnapshotFormat {
    byte[] encodeMarker(Marker marker) throws IOException;

    Marker decodeMarker(byte[] content) throws IOException;

    byte[] encodeDamageNote(String finding, List<String> damagedPaths) throws IOException;

    /** Returns the damaged paths. */
    List<String> decodeDamageNote(byte[] content) throws IOException;

    int maxListBytes();

    /** Also refuses a list with a path that leads out of its folder. */
    PartList decodeList(byte[] content) throws IOException;

    /** Reads the list of a part on this node's own disk. */
    PartList readList(Path file) throws IOException;

    /** When the snapshot with these lists was taken, by the rule that the plan of a restore uses too. */
    Instant timeOf(Collection<PartList> lists);
}
