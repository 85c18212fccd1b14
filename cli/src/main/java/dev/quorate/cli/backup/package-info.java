/**
 * Backups: every key once, read by a scan into a folder, then its changes in increments, and written again into empty
 * buckets of any cluster. backup.proto describes the files.
 *
 * <p>{@code BackupCreateCommand} first has {@code FeedBackup} take the cursors of the change feeds, and write the
 * changes of an increment. It then scans ranges of hashes into an {@code UnfinishedBackup}. For a restore,
 * {@code RestoreWriter} reads a {@code BackupChain}, and hands its rows to the {@code BulkWriter}.
 */
@NullMarked
package dev.quorate.cli.backup;

import org.jspecify.annotations.NullMarked;
