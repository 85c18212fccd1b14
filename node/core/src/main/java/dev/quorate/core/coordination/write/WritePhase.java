package dev.quorate.core.coordination.write;

/**
 * What a {@link WriteAttempt} waits for. Each phase can also end with a refusal or at the deadline.
 *
 * <pre>
 * Phase        Event                                             Next phase
 * NEW          the write needs what other owners hold            READING
 * NEW          otherwise                                         BUILDING
 * READING      the owners have answered                          BUILDING
 * BUILDING     this node's record shows that it needs them       READING
 * BUILDING     the record is built, or an earlier one is found   REPLICATING
 * REPLICATING  W nodes have it, but a crash could still lose it  UNSAFE
 * REPLICATING, W nodes have it safely                            JUDGING
 * UNSAFE
 * JUDGING      the owners have said whether it is alone          FINISHED
 * </pre>
 */
enum WritePhase {
    NEW,
    /** Other owners, for a condition or a removal. */
    READING,
    /** The key's turn on this node. Nothing is written yet. */
    BUILDING,
    /** The quorum. From here on, the write may take effect whatever its client is told. */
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
            case READING -> this == NEW || this == BUILDING;
            case BUILDING -> this == NEW || this == READING;
            case REPLICATING -> this == BUILDING;
            case UNSAFE -> this == REPLICATING || this == UNSAFE;
            case JUDGING -> this == REPLICATING || this == UNSAFE || this == JUDGING;
            case FINISHED -> this != FINISHED;
        };
    }
}
