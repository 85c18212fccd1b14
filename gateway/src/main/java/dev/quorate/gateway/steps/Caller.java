package dev.quorate.gateway.steps;

/** Waits for the outcome of a unit. Both methods are called on the loop, and must not throw. */
public interface Caller<A> {
    /** Whether the connection is broken, so that the work may be dropped. A client that has only stopped sending is not gone. */
    boolean isGone();

    /** Called exactly once, also if the caller is gone. */
    void ended(Outcome<A> outcome);
}
