package dev.quorate.core.coordination.write;

/**
 * What a {@link WriteAttempt} waits for. Each phase can also end with a refusal or at the deadline.
 *
 * <pre>
 * Phase        Event                                             Next phase
 * NEW          the write repeats an offered one                  SEARCHING
 * SEARCHING    no earlier attempt is stored                      BUILDING
 * SEARCHING    an owner has stored one                           STORING
 * NEW          the write needs what other owners hold            READING
 * NEW          otherwise                                         BUILDING
 * READING      the owners have answered                          BUILDING
 * BUILDING     this node's record shows that it needs them       READING
 * BUILDING     the record is built, and needs a partner          OFFERING
 * BUILDING     it needs none, or an earlier one is found         REPLICATING
 * OFFERING     it has missed something                           BUILDING
 * OFFERING     no partner can tell                               READING
 * OFFERING     a partner takes it, or it is sloppy               STORING
 * STORING      this node has committed it                        REPLICATING
 * REPLICATING  W nodes have it, but a crash could still lose it  UNSAFE
 * REPLICATING, W nodes have it safely                            JUDGING
 * UNSAFE
 * JUDGING      the owners have said whether it is alone          FINISHED
 * </pre>
 */
enum WritePhase {
    NEW,
    /** The owners, which say whether they have an earlier attempt. */
    SEARCHING,
    /** Other owners, for a condition or a removal. */
    READING,
    /** The key's turn on this node. Nothing is written yet. */
    BUILDING,
    /** A partner. From here on, the write may take effect whatever its client is told, unless all partners refuse it. */
    OFFERING,
    /** The key's turn on this node, to store what another owner holds. */
    STORING,
    /** The quorum. */
    REPLICATING,
    /** This node's disk or a second node, for a write that one node may acknowledge. */
    UNSAFE,
    /** Further owners that could make the write alone. */
    JUDGING,
    /** Its client has the result, or {@link Rewrites} has taken over. Replicas may still answer. */
    FINISHED;

    boolean leadsTo(WritePhase next) {
        return switch (next) {
            case NEW -> false;
            case SEARCHING -> this == NEW;
            case READING -> this == NEW || this == BUILDING || this == OFFERING;
            case BUILDING -> this == NEW || this == SEARCHING || this == READING || this == OFFERING;
            case OFFERING -> this == BUILDING;
            case STORING -> this == SEARCHING || this == OFFERING;
            case REPLICATING -> this == BUILDING || this == STORING;
            case UNSAFE -> this == REPLICATING || this == UNSAFE;
            case JUDGING -> this == REPLICATING || this == UNSAFE || this == JUDGING;
            case FINISHED -> this != FINISHED;
        };
    }
}
