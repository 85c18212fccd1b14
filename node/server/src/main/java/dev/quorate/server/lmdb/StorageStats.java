package dev.quorate.server.lmdb;

/**
 * What the storage looks like at this moment, for operators.
 *
 * @param appendedLsn of the newest batch applied
 * @param syncedLsn up to which the log is on the disk
 * @param checkpointLsn up to which LMDB holds everything
 * @param memoryTableBytes in the active and the frozen tables, with overhead
 * @param dataFileBytes of LMDB's file that hold data
 * @param freeDiskBytes of the file system
 * @param diskLow whether values from clients are refused for lack of room
 * @param flushBlocked whether the last attempt to flush failed for lack of disk or map
 * @param shortage why values from clients are refused, with numbers and the next step; empty while they are taken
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
        String shortage) {

    /** @param waitsFor why it does not go on, with the numbers and the next step; empty while it does */
    public record ConversionProgress(long convertedBytes, long totalBytes, String waitsFor) {}
}
