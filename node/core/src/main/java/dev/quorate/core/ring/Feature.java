package dev.quorate.core.ring;

/**
 * Behaviour that the previous release cannot bear, with the level of the ring from which it is allowed. Below that level a feature stores and sends
 * nothing new, so nodes of both releases work together, and each can go back (rules.md U1). The commit that adds a level deletes all constants, and
 * with them all code for the level that drops out (releasing.md).
 */
public enum Feature {
    /** A coordinator offers a plain write to a second owner before any node stores it, and asks the owners before it repeats one. */
    OFFERS(12),
    /** A write that removes what its caller has not named needs the records of a majority, and {@code if_absent} those of R owners. */
    MAJORITY_REMOVALS(12),
    /** Members count the locks of transactions and log them in feeds, and a backup can hold a feed and pause transactions. */
    WHOLE_BACKUPS(12),
    /** Queries pass deleted keys, and count keys, by summaries that the owners keep. */
    SPAN_SUMMARIES(12),
    /** A sort key may have more than 480 bytes, and fill its key. */
    LONG_SORT_KEYS(12),
    /** A waiting call of a feed asks the members to wake it, and does not poll. */
    WAKE_UPS(12),
    /** A step of a scan sends each owner one request for all its slots. */
    SCANS_BY_OWNER(12),
    /** A linearizable bucket may have secondary indexes. */
    INDEXES(12),
    /** A counter keeps the number of a put apart from its increments. */
    COUNTER_BASES(12),
    /** A transaction locks its keys before it has a record, and is answered when that is chosen. */
    COMMIT_IN_TWO_ROUNDS(12),
    /** A transaction may have conditions on values, keep an expiry, and have more than 128 keys. */
    TRANSACTION_OPTIONS(12),
    /** The keys that a transaction only checks or reads are read twice, and locked only if they meet a writer. */
    CHECKS_WITHOUT_LOCKS(12),
    /** A put of a latest value or a counter may be a backfill, which loses against every concurrent write. */
    BACKFILLS(12),
    /** Linked clusters ask each other to pass on what they have received from third ones, and report when that has arrived. */
    RELAYS(12),
    /** A set keeps an expired item until the linked clusters confirm that no touch of it is on its way. */
    CONFIRMED_ARRIVALS(12),
    /** A comparison with a linked cluster counts a record as present only if W owners have it. */
    COMPARISONS_BY_QUORUM(12),
    /** A read tells one absence of a linearizable key from the next, and a write may demand that one has lasted. */
    ABSENCES(12),
    /** The tombstone of a delete of siblings may have a value. */
    TOMBSTONE_VALUES(12),
    /** The copy of a key may exceed the limits of siblings and of sets, as concurrent writes can. */
    OVERSIZE_COPIES(12),
    /** The users of a ring may take more than 100 KiB. */
    MANY_RIGHTS(12),
    /** The replicas of a linearizable bucket can be raised, with those of its indexes and of the records of its transactions. */
    JOINT_VOTES(12),
    /** A snapshot may be taken while slots move, and its restore cancels the moves between living nodes. */
    SNAPSHOTS_DURING_MOVES(12);

    /** The lowest level at which this release runs, which is the highest of the previous release. */
    public static final int OLDEST_LEVEL = 11;

    /** The highest level that this release supports. */
    public static final int LATEST_LEVEL = 12;

    private final int level;

    Feature(int level) {
        this.level = level;
    }

    public int level() {
        return level;
    }
}
