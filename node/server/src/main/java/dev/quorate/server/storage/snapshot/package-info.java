/**
 * This node's parts of snapshots, as files (docs/internals/snapshots.md). The lists that describe them are messages, so {@code grpc/snapshot} reads and writes
 * those.
 *
 * <ol>
 *   <li>{@link dev.quorate.server.storage.snapshot.Snapshots} begins a {@code PartCopy}, which flushes, links the runs and copies the tables.
 *   <li>When core has judged the parts of all nodes, {@code Snapshots} stores the list. From then on the {@code PartFolder} is finished.
 *   <li>On any machine, {@link dev.quorate.server.storage.snapshot.PartCheck} verifies the files, and
 *       {@link dev.quorate.server.storage.snapshot.PartRestore} makes a data directory of them.
 * </ol>
 */
@NullMarked
package dev.quorate.server.storage.snapshot;

import org.jspecify.annotations.NullMarked;
