/** Finds out whether this node is much slower than its peers, announces its share, and ranks the owners of a key by their speed. */
@NullMarked
package dev.quorate.core.fitness;

import org.jspecify.annotations.NullMarked;
