/**
 * The services for snapshots, and the messages in their files (docs/internals/snapshots.md, snapshot-store.md).
 *
 * <ol>
 *   <li>{@code SnapshotGrpcService} takes this node's part.
 *   <li>{@code SnapshotStoreGrpcService} runs {@code StoreJobs}: a {@code PartUpload}, a {@code PartVerification}, or the changes of a {@code ClusterShelf}.
 *   <li>{@code StoreCatalog} reads each {@code StoredSeries}, and {@code StoredParts} says which parts of a snapshot are whole.
 *   <li>For a restore, {@code RestoreDraft} makes the plan, and a {@code PlannedPart} is what one node fetches. The nodes agree in {@code grpc/join}.
 * </ol>
 */
@NullMarked
package dev.quorate.server.grpc.snapshot;

import org.jspecify.annotations.NullMarked;
