package dev.quorate.sdk.attempts;

import dev.quorate.sdk.routing.BucketType;

/** The rows of the table that says when a client may send a call a second time (limping.md K6). */
public enum CallKind {
    /** A get, or a page of a query. */
    READ,
    /** A page of a scan or a feed, which takes long at a healthy node too. */
    LONG_READ,
    /** A linearizable write that names the version of a value or an absence. That version never returns, so at most one attempt is applied. */
    CONDITIONAL,
    /** A conditional write of a lease, which reads its key after an unknown outcome and has no time to lose. */
    LEASE,
    /** Its attempts share one record in the cluster, so it takes effect once wherever they go. */
    TRANSACTION,
    /** Any other linearizable write. Another owner can only confirm it. */
    LINEARIZABLE,
    /** A write of the types latest and set. Each attempt has a window of time, so none can undo the caller's next write (rules.md T5, N9). */
    WINDOWED,
    /** A write of siblings whose caller accepts that it is stored twice. */
    DUPLICABLE,
    /** Any other write of the types siblings and counter. Only the process that got the first attempt recognises a second one. */
    BOUND_TO_BOOT;

    /** Of a write without a context or special options. */
    public static CallKind ofWrite(BucketType type) {
        return switch (type) {
            case LATEST, SET -> WINDOWED;
            case LINEARIZABLE -> LINEARIZABLE;
            case SIBLINGS, COUNTER, UNKNOWN -> BOUND_TO_BOOT;
        };
    }

    public boolean isWrite() {
        return this != READ && this != LONG_READ;
    }

    boolean writesOneKey() {
        return isWrite() && this != TRANSACTION;
    }

    /** Whether the failure of one attempt holds for all: none has written or will write (transactions.md M8). */
    boolean isRefusedForGoodBy(Failure failure) {
        return this == TRANSACTION
                && (failure.is("PRECONDITION_FAILED")
                        || (failure.is("REQUEST_INVALID") && failure.details().containsKey("action")));
    }

    /** Whether a second attempt can do no harm while the first is still open, whichever is applied first. */
    boolean mayBeHedged() {
        return !isWrite() || this == CONDITIONAL || this == LEASE || this == TRANSACTION;
    }

    /** Whether it may go to another node after an attempt has ended with an unknown outcome. */
    boolean repeatsAnywhere() {
        return this != BOUND_TO_BOOT;
    }

    /** Whether it may give up an attempt that its node could still answer. */
    boolean mayAbandon() {
        return this != BOUND_TO_BOOT && this != LINEARIZABLE;
    }

    /** Whether the caller notices an attempt that is never answered, as an unknown outcome or as a sibling. */
    boolean suffersFromSilence() {
        return !mayBeHedged() && this != WINDOWED;
    }
}
