package dev.quorate.redis.steps;

/** Waits for the outcome of a unit or scan. Both methods are called on the loop. */
public interface Caller {
    /** Whether nobody would get the reply, so that the work may be dropped. */
    boolean isGone();

    /** Called exactly once, also if the caller is gone. */
    void ended(Outcome outcome);
}
