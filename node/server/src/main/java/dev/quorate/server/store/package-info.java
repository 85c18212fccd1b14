/**
 * The place outside the machines where snapshots are kept (docs/internals/snapshot-store.md).
 *
 * <ol>
 *   <li>{@code SnapshotRepository} decides what is stored, listed and deleted. {@code Retention} has its rules for the {@code Series}.
 *   <li>{@code StoreCatalog} reads each {@code StoredSeries}, and {@code StoredParts} says which parts of a snapshot are whole. A {@code PartUpload} and a
 *       {@code PartVerification} move the bytes of one part.
 *   <li>A job reaches the files through a {@code StoreSession}, which paces, counts, repeats and cancels. The {@code ObjectStore} below it is a folder or S3.
 * </ol>
 *
 * <p>Markers and lists are generated messages, so {@code grpc/snapshot} implements their {@code SnapshotFormat}.
 */
@NullMarked
package dev.quorate.server.store;

import org.jspecify.annotations.NullMarked;
