/**
 * Autoscaling: the work that a node counts and announces, and the number of nodes that follows from the announcements
 * of all.
 *
 * <p>Traffic changes the size of a cluster in these steps (docs/internals/scaling.md):
 *
 * <ol>
 *   <li>{@code ReplicaSide} and {@code WriteAttempt} count their work in a {@code WorkMeter}. Every ten seconds,
 *       {@code Autoscaling} adds a sample to its {@code WorkHistory}, and announces the resulting {@code Work} by
 *       gossip.
 *   <li>{@code ScalingDecision} computes the wanted number of nodes, as a pure function of the ring and these
 *       announcements.
 *   <li>{@code kvctl autoscale run} acts on that number. Its {@code Controller} takes a {@code Look} at the cluster,
 *       and {@code Step} decides whether to order or release {@code Machines}, or to commit a plan that passes
 *       {@code PlanCheck}.
 * </ol>
 */
@NullMarked
package dev.quorate.core.scaling;

import org.jspecify.annotations.NullMarked;
