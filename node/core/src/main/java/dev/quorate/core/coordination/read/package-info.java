/** Coordinates a get: asks R replicas, merges their answers, and repairs the replicas that were stale. */
@NullMarked
package dev.quorate.core.coordination.read;

import org.jspecify.annotations.NullMarked;
