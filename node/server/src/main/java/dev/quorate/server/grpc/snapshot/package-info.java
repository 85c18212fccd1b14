/**
 * The services for snapshots, and the messages in their files (docs/internals/snapshots.md, snapshot-store.md).
 *
 * <ol>
 *   <li>{@code SnapshotGrpcService} takes this node's part.
 *   <li>{@code SnapshotStoreGrpcService} runs {@code StoreJobs}, each of which is one call of the {@code SnapshotRepository} in {@code store}.
 *   <li>{@code StoreCodec} turns its results into answers, and {@code JsonSnapshotFormat} encodes its files.
 *   <li>For a restore, {@code RestoreDraft} makes the plan, and a {@code PlannedPart} is what one node fetches. The nodes agree in {@code grpc/join}.
 * </ol>
 */
@NullMarked
package dev.quorate.server.grpc.snapshot;

import org.jspecify.annotations.NullMarked;
