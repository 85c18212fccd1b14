/** Backups: every key once, read by a scan into a folder, then its changes in increments, and written again into empty buckets of any cluster. backup.proto describes the files. */
@NullMarked
package dev.quorate.cli.backup;

import org.jspecify.annotations.NullMarked;
