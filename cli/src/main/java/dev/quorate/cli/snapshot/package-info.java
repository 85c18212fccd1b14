/**
 * Snapshots, of which each node keeps its own part (docs/internals/snapshots.md). This package moves no data and decodes no ring.
 *
 * <p>{@code SnapshotTaking} repeats a {@code SnapshotAttempt} until the nodes accept its parts, and reaches them through {@code SnapshotNodes}. For a
 * restore, {@code SnapshotParts} reads the lists of the parts, and makes the plan.
 *
 * <p>{@code StoreNodes} runs jobs on the nodes' store, and {@code SnapshotUpload} is their order for one snapshot.
 */
@NullMarked
package dev.quorate.cli.snapshot;

import org.jspecify.annotations.NullMarked;
