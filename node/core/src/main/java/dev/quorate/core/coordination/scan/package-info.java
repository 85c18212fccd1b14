/**
 * Coordinates a scan: fills each page slot by slot from the merged records of R owners.
 *
 * <p>{@code ScanCoordinator} starts a {@code SlotScan} for one slot after the other, until the page is full. Each
 * merges the pages that {@code ScanPages} reads on R owners. For a small bucket, the server's {@code BucketScan} finds
 * the records through an index, and so skips those of other buckets (docs/internals/bucket-index.md).
 */
@NullMarked
package dev.quorate.core.coordination.scan;

import org.jspecify.annotations.NullMarked;
