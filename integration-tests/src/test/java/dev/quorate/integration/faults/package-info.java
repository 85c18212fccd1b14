/** Nodes that are killed, paused, cut off, wiped or short of memory. */
@NullMarked
package dev.quorate.integration.faults;

import org.jspecify.annotations.NullMarked;
