package dev.quorate.sdk.attempts;

/**
 * Carries out what {@link Attempts} decides for one call. A method may give the next input before it returns.
 *
 * @param <N> a node
 */
public interface Driver<N extends Target> extends Route<N> {
    /** The next attempt is due. The driver checks the ring, and then calls {@link Attempts#send} or ends the call. */
    void dispatch();

    /** Sends an attempt or a hedge, and reports when it has left and how it has ended. */
    void send(Attempt<N> attempt);

    /** Keeps the attempt unsent until its node has sent a message, and then calls {@link Attempts#heard}. */
    void hold(Attempt<N> attempt);

    /** Pings the node, unless a ping is open. */
    void ping(N node, long nowNanos);

    /** The attempt has waited long enough for the client to look after its connection. */
    void waits(Attempt<N> attempt, long nowNanos);

    /** @param tooSlow whether later calls should prefer other nodes */
    void withdraw(Attempt<N> attempt, boolean tooSlow);

    /** Connects to the node if need be, and then calls {@link Attempts#greeted} or {@link Attempts#didNotReturn}. */
    void awaitGreeting(N node);

    /** From 0 up to 1. */
    double random();

    /** Further attempts belong to a new request. */
    void renewRequestId();

    /** Forgets the context that the client has carried over from its last write, and returns whether the call had one. */
    boolean dropCarriedContext();

    /** For the client's counters: an attempt after the first begins. */
    void retried();

    /** For the caller's error and listener. */
    void attemptFailed(Failure failure, boolean possiblyApplied);

    /** The call has failed, and {@link AttemptHistory#decisiveFailure} says why. */
    void finish();
}
