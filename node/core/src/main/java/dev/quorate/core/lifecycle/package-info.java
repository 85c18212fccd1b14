/** The end of data: finds records that have ended, removes them together with all members and linked clusters, and sweeps dropped buckets away. */
@NullMarked
package dev.quorate.core.lifecycle;

import org.jspecify.annotations.NullMarked;
