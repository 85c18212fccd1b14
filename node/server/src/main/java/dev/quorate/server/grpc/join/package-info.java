/**
 * How a node without a ring founds a cluster or joins one, and how members answer it.
 *
 * <p>A node without a ring goes through these steps:
 *
 * <ol>
 *   <li>{@code JoinClient} asks the seeds to admit it. A member decides through {@code Admissions}, and gives it a new
 *       id, or that of the lost disk at its address.
 *   <li>Meanwhile, {@code WaitingListeners} hold the node's ports. If {@code kvctl cluster init} arrives there, a
 *       {@code Founder} gets every {@code Seed} to accept a {@code NewCharter} (docs/internals/founding.md).
 *   <li>{@code NewMembership} stores the admission or the founding, whichever comes first. {@code NodeProcess} then
 *       goes on as at any other start.
 * </ol>
 *
 * <p>For {@code cluster init --from-snapshot}, a {@code RestoreFounder} gets the seeds to accept a {@code RestoreCharter} instead. Each node's
 * {@code NodeRestore} then fetches its part, and the node starts again on it.
 */
@NullMarked
package dev.quorate.server.grpc.join;

import org.jspecify.annotations.NullMarked;
