package dev.quorate.sdk.attempts;

import org.jspecify.annotations.Nullable;

/**
 * What {@link Attempts} asks about one call: its kind, the order of its owners, and the connections to them. The answers may change with the ring.
 *
 * @param <N> a node
 */
public interface Route<N extends Target> {
    CallKind kind();

    /** Whether all owners forward the call to the first of them. */
    boolean isLinearizable();

    /** The best node that the call does not {@link AttemptHistory#avoids avoid}; null if there is none. */
    @Nullable
    N best(@Nullable N except, long nowNanos);

    /** An untried node that is fit, if this attempt's node is late or asks for no keys; else null. */
    @Nullable
    N betterThan(Attempt<N> attempt, long nowNanos);

    /** Whether no node is left that the call could use and has not tried. */
    boolean hasTriedAll();

    boolean isOwner(N node);

    /** Whether each connection to this address may end at another node, as behind a load balancer. */
    boolean isGateway(N node);

    /** Whether the connection that would carry the call has brought no answer within {@link Attempts#RECENT_NANOS}. */
    boolean isQuiet(N node, long nowNanos);

    /** Whether the lag of the stream that would carry the call is up to date; see {@link StreamLag#knowsLag}. */
    boolean knowsLag(N node, long nowNanos);

    /** For how long beyond the round trip the attempt's connection has brought no byte, although it owes a message. */
    long silenceNanos(Attempt<N> attempt, long nowNanos);

    /** Whether the attempt's stream has answered a ping of about that time or later, without lag or backlog. Sends the ping that finds that out. */
    boolean isPromptAt(Attempt<N> attempt, long thenNanos, long nowNanos);

    /** Whether a newer connection to the same address has been greeted since the attempt was sent. */
    boolean isOnFormerConnection(Attempt<N> attempt);
}
