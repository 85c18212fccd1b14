/** Founding a cluster and changing its members, by hand and by the autoscaler. */
@NullMarked
package dev.quorate.integration.ring;

import org.jspecify.annotations.NullMarked;
