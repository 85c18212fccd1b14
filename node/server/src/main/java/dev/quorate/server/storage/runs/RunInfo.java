package dev.quorate.server.storage.runs;

/**
 * One line of the manifest.
 *
 * @param lsn the newest checkpoint in the run, which orders the runs of a range (rules.md R4)
 * @param bytes of the records, and of their places in the directories of blocks
 * @param entries records and deletion markers
 * @param markers deletion markers
 * @param fileBytes what the run takes on the disk outside the main environment
 */
public record RunInfo(long id, RangeId range, long lsn, long bytes, long entries, long markers, long fileBytes) {}
