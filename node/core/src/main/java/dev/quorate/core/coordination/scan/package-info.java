/**
 * Coordinates a scan: fills each page slot by slot from the merged records of R owners.
 *
 * <p>{@code ScanCoordinator} takes steps until the page is full, and starts a {@code SlotScan} for each slot of a step.
 * {@code ScanRequests} sends each owner one request for all its slots, which {@code ScanRead} answers there, and each
 * {@code SlotScan} merges the pages of its slot (docs/internals/scans.md). For a small bucket, the server's {@code
 * BucketScan} finds the records through an index, and so skips those of other buckets (docs/internals/bucket-index.md).
 */
@NullMarked
package dev.quorate.core.coordination.scan;

import org.jspecify.annotations.NullMarked;
