/** Linearizable buckets under faults, and the locks that are built on them. */
@NullMarked
package dev.quorate.integration.linearizable;

import org.jspecify.annotations.NullMarked;
