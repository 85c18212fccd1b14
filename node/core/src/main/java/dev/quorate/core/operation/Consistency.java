package dev.quorate.core.operation;

/** How many of the N replicas of a key must take part. */
public enum Consistency {
    /** The bucket's R or W. */
    DEFAULT,
    ONE,
    /** More than half. */
    QUORUM,
    ALL,
    /** More than half of those in the datacenter of the node that the client asks. */
    LOCAL_QUORUM;

    /** The number among the {@code n} replicas that count. */
    public int of(int n, int bucketDefault) {
        return switch (this) {
            case DEFAULT -> bucketDefault;
            case ONE -> 1;
            case QUORUM, LOCAL_QUORUM -> n / 2 + 1;
            case ALL -> n;
        };
    }
}
