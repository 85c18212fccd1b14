package dev.quorate.server.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The present figures of the storage, as the status of a node shows them.
 *
 * @param appendedLsn of the newest batch applied
 * @param syncedLsn up to which the log is on the disk
 * @param checkpointLsn up to which LMDB holds everything
 * @param memoryTableBytes in the active and the frozen tables, with overhead
 * @param dataFileBytes of the files that hold records and tables, with the records that a merge will drop
 * @param freeDiskBytes of the file system
 * @param diskLow whether values from clients are refused for lack of room
 * @param flushBlocked whether the last attempt to flush failed for lack of disk or map
 * @param shortage why values from clients are refused, with numbers and the next step; empty while they are taken
 * @param compaction null unless one is under way
 * @param warnings limits of the machine that are too low for the data
 */
public record StorageStats(
        long appendedLsn,
        long syncedLsn,
        long checkpointLsn,
        long memoryTableBytes,
        long dataFileBytes,
        long freeDiskBytes,
        boolean diskLow,
        boolean flushBlocked,
        String shortage,
        FileUsage usage,

        @Nullable CompactionProgress compaction,
        List<String> warnings) {

    /**
     * @param liveBytes an estimate of what records and tables would take after a compaction
     * @param inUseBytes all files, with the log, the spare file and the snapshots, but without the unfinished outputs of merges
     * @param spareBytes the spare file, and the pages that are set aside in the main file
     */
    public record FileUsage(long liveBytes, long inUseBytes, long logBytes, long spareBytes, int runs) {}

    /** @param waitsFor why it does not go on; empty while it does */
    public record CompactionProgress(long doneBytes, long totalBytes, String waitsFor) {}
}
