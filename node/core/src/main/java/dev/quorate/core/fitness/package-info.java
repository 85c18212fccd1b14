/**
 * Finds out whether this node is much slower than its peers, announces its share, and ranks the owners of a key by
 * their speed.
 *
 * <p>{@code FitnessMonitor} compares the {@code Delays} of its event loop with those of a few peers, its
 * {@code PeerGroup}. From the result, {@code ShareRamp} computes the share of its keys that the node asks for, which
 * goes to peers and clients with its answers. {@code OwnerOrder} ranks a key's owners by these shares
 * (docs/internals/limping.md).
 *
 * <p>A slow node also gives up work that it has already received. {@code QuietOwners} holds writes back while the node
 * may be cut off, so that it can still refuse them, and {@code Registers.review} passes linearizable requests to
 * another owner.
 */
@NullMarked
package dev.quorate.core.fitness;

import org.jspecify.annotations.NullMarked;
