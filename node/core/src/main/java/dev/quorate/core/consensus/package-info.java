/**
 * Linearizable buckets: each key is a CASPaxos register whose acceptors are its owners (docs/internals/consensus.md).
 *
 * <p>{@code Registers} is the entrance. It hands the waiting requests of a key to a {@code RequestBatch}, which decides
 * them in one or two {@code Round}s. The package {@code coordination.linearizable} describes the whole path of a write.
 * The agreement on the ring is another register, with voters of its own, in {@code topology}.
 */
@NullMarked
package dev.quorate.core.consensus;

import org.jspecify.annotations.NullMarked;
