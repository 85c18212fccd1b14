/**
 * Gossip and failure detection: which members are alive, and which can be sent requests.
 *
 * <p>The members also agree on the time (docs/internals/clocks.md). {@code Timekeeper} asks for their clocks in a
 * {@code ClockPoll}, and sets the {@code ClusterClock} of each event loop by the result. While the time is not known,
 * {@code ClockGate} refuses the requests that depend on it. When the time goes back, {@code ClockRewind} lowers the
 * hybrid clock, and {@code FeedRewind} starts the change feeds over.
 */
@NullMarked
package dev.quorate.core.membership;

import org.jspecify.annotations.NullMarked;
