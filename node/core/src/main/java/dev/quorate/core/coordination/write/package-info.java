/** Coordinates a write: builds the key's next record on this node, stores it on W replicas, and recognises retries. */
@NullMarked
package dev.quorate.core.coordination.write;

import org.jspecify.annotations.NullMarked;
