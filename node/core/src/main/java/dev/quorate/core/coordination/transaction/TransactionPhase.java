package dev.quorate.core.coordination.transaction;

/**
 * What a {@link TransactionAttempt} waits for. Each phase can also end with a failure.
 *
 * <pre>
 * Phase        Event                                             Next phase
 * STARTING     no key is changed                                 READING
 * READING      the reads agree                                   DONE
 * READING      they meet a writer                                STARTING
 * STARTING     the record's owners seem fit                      LOCKING
 * STARTING     they do not                                       PREPARING
 * PREPARING    a majority of them has answered                   LOCKING
 * STARTING     the ring has level 11                             BEGINNING
 * BEGINNING    the record is pending                             LOCKING
 * LOCKING      all keys are locked or checked                    COMMITTING
 * LOCKING      an action is refused, or a key has no answer      GIVING_UP
 * BEGINNING,   the record has a commit of this request           RESOLVING
 * COMMITTING,  it has a failure                                  DONE
 * GIVING_UP    it has no outcome, and time is left               STARTING
 * RESOLVING    all keys have answered, or some have failed       DONE
 * </pre>
 */
enum TransactionPhase {
    /** The drops of the run before, if there was one. */
    STARTING,
    /** The reads of a transaction that has no record. */
    READING,
    /** A term of the record. */
    PREPARING,
    /** A pending record. */
    BEGINNING,
    /** The locks, and the reads of the checked keys. */
    LOCKING,
    /** The record, to which a commit is on its way. */
    COMMITTING,
    /** The record, to which an abort or a failure is on its way. */
    GIVING_UP,
    /** The keys of a commit. The client usually has its answer. */
    RESOLVING,
    DONE;

    boolean leadsTo(TransactionPhase next) {
        boolean asksRecord = this == BEGINNING || this == COMMITTING || this == GIVING_UP;
        return switch (next) {
            case STARTING -> asksRecord || this == READING;
            case RESOLVING -> asksRecord;
            case READING, PREPARING, BEGINNING -> this == STARTING;
            case LOCKING -> this == STARTING || this == PREPARING || this == BEGINNING;
            case COMMITTING, GIVING_UP -> this == LOCKING;
            case DONE -> this != DONE && this != LOCKING;
        };
    }

    boolean mayHaveCommitted() {
        return this == COMMITTING || this == RESOLVING;
    }
}
