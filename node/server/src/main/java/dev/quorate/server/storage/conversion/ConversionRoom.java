package dev.quorate.server.storage.conversion;

import dev.quorate.server.storage.runs.RunInfo;
import java.util.List;

/**
 * Decides from the state of the disk whether the conversion may take its next step, and whether to punch holes first.
 *
 * @param reserveBytes the free space below which puts are refused
 * @param holes whether the file system frees single pages of a file
 */
record ConversionRoom(long freeBytes, long totalBytes, long reserveBytes, boolean holes) {
    /** Holes are slow, so none is punched while this part of the disk stays free beyond the reserve. */
    private static final int COMFORTABLE_PART = 10;

    private static final int FIRST_RUN_PART = 64;

    /** Allows for filters, the ends of blocks, and the error of the estimate. */
    static long fileBytes(long runBytes) {
        return runBytes + runBytes / 3;
    }

    static long fileBytes(List<RunInfo> ranges) {
        return fileBytes(ranges.stream().mapToLong(RunInfo::bytes).sum());
    }

    static long largestFileBytes(List<RunInfo> ranges) {
        return fileBytes(ranges.stream().mapToLong(RunInfo::bytes).max().orElse(0));
    }

    /**
     * The bytes that are missing for the switch, or 0. A conversion that cannot end would fill the disk, while the B-tree can go on serving.
     *
     * @param reusableBytes the free pages of the old file
     */
    long missingToBegin(List<RunInfo> ranges, long reusableBytes, long tableBytes) {
        long withHoles = 2 * (largestFileBytes(ranges) + tableBytes) - reusableBytes;
        long without = reserveBytes + fileBytes(ranges) + 2 * tableBytes;
        return missing(holes ? Math.min(withHoles, without) : without);
    }

    /** For a node without records. On a small disk, the first run is a small part of a memory table. */
    boolean fitsFirstRun(long tableBytes) {
        return freeBytes >= Math.min(tableBytes, totalBytes / FIRST_RUN_PART);
    }

    /** The bytes that are missing to write the next file, or 0. It may use the reserve only if that room is sure to come back. */
    long missingFor(long nextBytes, long remainingBytes) {
        return missing(holes ? nextBytes : Math.min(nextBytes + reserveBytes, Math.max(nextBytes, remainingBytes)));
    }

    boolean wantsHolesBefore(long nextBytes) {
        return holes && missing(nextBytes + reserveBytes + totalBytes / COMFORTABLE_PART) > 0;
    }

    private long missing(long neededBytes) {
        return Math.max(0, neededBytes - freeBytes);
    }
}
