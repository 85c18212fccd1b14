/** Coordinates a scan: fills each page slot by slot from the merged records of R owners. */
@NullMarked
package dev.quorate.core.coordination.scan;

import org.jspecify.annotations.NullMarked;
