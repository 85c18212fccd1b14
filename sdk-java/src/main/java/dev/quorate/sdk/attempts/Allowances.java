package dev.quorate.sdk.attempts;

/** What a call may do only once, which bounds its attempts whatever the nodes do. */
final class Allowances {
    enum Once {
        /** Leaving a lost or silent connection without the budget. */
        FREE_MOVE,
        /** Following a redirect to a node that is no owner. */
        REDIRECT,
        /** Opening a broken connection again when no other node is left. */
        RECONNECT,
        /** Going on under a new request id. */
        NEW_REQUEST_ID,
        /** Another attempt because a node that answers pings at once does not answer the call. */
        SECOND_OPINION
    }

    private int used;

    boolean has(Once allowance) {
        return (used & 1 << allowance.ordinal()) == 0;
    }

    void use(Once allowance) {
        used |= 1 << allowance.ordinal();
    }

    /** Uses it if the condition holds and the call still has it, and returns whether it has. */
    boolean useIf(boolean condition, Once allowance) {
        boolean uses = condition && has(allowance);
        if (uses) {
            use(allowance);
        }
        return uses;
    }
}
