package dev.quorate.server.store;

import dev.quorate.server.storage.snapshot.PartFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** What the store needs to know of the list of one node's part. A {@link SnapshotFormat} makes it, and keeps the rest for a restore. */
public interface PartList {
    /** A file of a part. The checksum of a run is known only in a stored list. */
    record ListedFile(String path, long bytes, int crc32c) {}

    /** A member of the cluster when the snapshot was taken. */
    record ListedMember(String node, boolean hasPart) {}

    boolean describes(StoredPlace place, String node);

    String clusterName();

    /** When the part was begun, by its node's clock. */
    Instant time();

    List<ListedMember> members();

    PartFiles files();

    /** The tables and the runs. The largest come first, so that the threads of a transfer end together. */
    List<ListedFile> listedFiles();

    /** The buckets that may lack acknowledged writes after a restore from the parts of these members. */
    List<String> incompleteBuckets(Collection<String> withParts);

    /** @param crc32cByPath has each run */
    PartList withChecksums(Map<String, Integer> crc32cByPath);

    byte[] encode() throws IOException;
}
