/**
 * What reads and writes share: how many replicas an operation needs, which nodes count towards that number, and the
 * tallies of their answers. These classes only count and choose; they send nothing.
 */
@NullMarked
package dev.quorate.core.coordination.quorum;

import org.jspecify.annotations.NullMarked;
