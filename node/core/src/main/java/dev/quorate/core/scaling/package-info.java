/** Autoscaling: the work that a node counts and announces, and the number of nodes that follows from the announcements of all. */
@NullMarked
package dev.quorate.core.scaling;

import org.jspecify.annotations.NullMarked;
