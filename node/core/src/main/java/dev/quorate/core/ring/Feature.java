package dev.quorate.core.ring;

/**
 * Behaviour that an earlier release cannot bear, with the level of the ring from which it is allowed. Below that level a feature stores and sends
 * nothing new, so nodes of both releases work together, and each can go back (rules.md U1).
 */
public enum Feature {
    /** Replication to other clusters. */
    LINKS(2),
    /** The consistency level that counts only the coordinator's datacenter. */
    LOCAL_QUORUM(2),
    /** Plans, voters and fallbacks are spread over datacenters. */
    DATACENTERS_APART(2);

    /** Of every first ring, and of releases that know no levels. */
    public static final int FIRST_LEVEL = 1;

    /** The highest level that this release supports. */
    public static final int LATEST_LEVEL = 2;

    private final int level;

    Feature(int level) {
        this.level = level;
    }

    public int level() {
        return level;
    }
}
