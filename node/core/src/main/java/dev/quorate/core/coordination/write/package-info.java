/**
 * Coordinates a write: builds the key's next record on this node, stores it on W replicas, and recognises retries.
 *
 * <p>{@code WriteCoordinator} looks for an earlier attempt in the {@code RequestLedger}, and starts a
 * {@code WriteAttempt}. That has the {@code WriteSemantics} of the bucket's type build the record, and commits it while
 * {@code WriteReplication} sends it to the other owners.
 *
 * <p>A plain write, and one of a set, has an {@code OfferedWrite} between building and committing, which lets a second owner check and store the record
 * first. For a repetition, it asks the owners whether they hold an earlier attempt. docs/internals/offers.md has the rules.
 *
 * <p>The writes of a new bucket type need a class that implements {@code WriteSemantics}, and a line in
 * {@code SemanticsByType}. {@code LatestWrites} is the shortest example. ARCHITECTURE.md lists the steps in the other
 * packages.
 */
@NullMarked
package dev.quorate.core.coordination.write;

import org.jspecify.annotations.NullMarked;
