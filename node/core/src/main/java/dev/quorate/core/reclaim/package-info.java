/** Estimates the space of the records that wait for their removal, and whether the disk will fill before they go. */
@NullMarked
package dev.quorate.core.reclaim;

import org.jspecify.annotations.NullMarked;
