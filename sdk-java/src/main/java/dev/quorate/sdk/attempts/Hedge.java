package dev.quorate.sdk.attempts;

import org.jspecify.annotations.Nullable;

/**
 * The second attempt that a call may have open beside its main one.
 *
 * <pre>
 * State       Event                                      Next state
 * NONE,       sent                                       OPEN
 * REDIRECTED
 * OPEN        closed                                     SPENT
 * SPENT       an owner has sent it on to another         REDIRECTED
 * SPENT       it has found another version               UNAPPLIED
 * SPENT       sent in place of one that was stuck        OPEN
 * UNAPPLIED   the call makes another main attempt        SPENT
 * </pre>
 *
 * @param <N> a node
 */
final class Hedge<N extends Target> {
    private enum State {
        NONE,
        OPEN,
        /** It has put no load on its node, and so does not count. */
        REDIRECTED,
        /** Only the main attempt can tell the outcome of the write. */
        UNAPPLIED,
        SPENT
    }

    private State state = State.NONE;
    private @Nullable Attempt<N> attempt;
    private boolean precedesMain;

    /** Null unless it is open. */
    @Nullable
    Attempt<N> open() {
        return attempt;
    }

    boolean wasMade() {
        return state != State.NONE;
    }

    boolean isAvailable() {
        return state == State.NONE || state == State.REDIRECTED;
    }

    boolean isUnapplied() {
        return state == State.UNAPPLIED;
    }

    /** Whether the call has made a main attempt since its last hedge. */
    boolean precedesMain() {
        return precedesMain;
    }

    void sent(Attempt<N> hedge) {
        enter(State.OPEN, state != State.OPEN);
        attempt = hedge;
        precedesMain = false;
    }

    void closed() {
        enter(State.SPENT, state == State.OPEN);
        attempt = null;
    }

    void redirected() {
        enter(State.REDIRECTED, state == State.SPENT);
    }

    void unapplied() {
        enter(State.UNAPPLIED, state == State.SPENT);
    }

    void mainAttemptBegins() {
        precedesMain = wasMade();
        if (state == State.UNAPPLIED) {
            state = State.SPENT;
        }
    }

    private void enter(State next, boolean allowed) {
        if (!allowed) {
            throw new IllegalStateException("a hedge cannot become " + next + " while it is " + state);
        }
        state = next;
    }
}
