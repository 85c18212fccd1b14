/** Linearizable buckets: each key is a CASPaxos register whose acceptors are its owners (docs/internals/consensus.md). */
@NullMarked
package dev.quorate.core.consensus;

import org.jspecify.annotations.NullMarked;
