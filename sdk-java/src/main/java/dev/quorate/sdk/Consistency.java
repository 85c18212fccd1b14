package dev.quorate.sdk;

/** How many replicas must take part in an operation; explicit numbers in the options override it. */
public enum Consistency {
    /** The bucket's own R or W. */
    DEFAULT,
    /** One replica. */
    ONE,
    /** More than half of the replicas. */
    QUORUM,
    /** All replicas. */
    ALL,
    /**
     * More than half of the replicas in the client's {@linkplain QuorateClient.Builder#datacenter datacenter}; the others
     * still receive every write. Such a read sees every such write that owners in the same datacenter acknowledged before.
     */
    LOCAL_QUORUM
}
