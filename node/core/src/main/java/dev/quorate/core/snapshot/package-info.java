/**
 * Decides whether the copies that nodes have made of their disks form a snapshot (docs/internals/snapshots.md).
 *
 * <ol>
 *   <li>Each node calls {@code NodeCore.prepareSnapshot}, and copies its storage as of one position of its log. That copy is its <em>part</em>.
 *   <li>{@link dev.quorate.core.snapshot.PartState} reads the ring and the recovering slots from the copy.
 *   <li>Each node receives the {@link dev.quorate.core.snapshot.PartReport} of all, and comes to the same {@link dev.quorate.core.snapshot.SnapshotVerdict}.
 *   <li>A restore gives all members the {@link dev.quorate.core.topology.RestoredRing}, on their parts or on empty disks.
 * </ol>
 */
@NullMarked
package dev.quorate.core.snapshot;

import org.jspecify.annotations.NullMarked;
