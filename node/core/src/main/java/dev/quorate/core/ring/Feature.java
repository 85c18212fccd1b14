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
    DATACENTERS_APART(2),
    /** The ring has a floor, below which objects and disks are refused. */
    FLOOR(3),
    /** Deleted and expired keys are removed from all nodes. */
    COLLECTING(3),
    /** Values may expire. */
    EXPIRY(3),
    /** Buckets are part of the ring, and change at run time. */
    BUCKETS(3),
    /** Keys can be listed. */
    SCANS(3),
    /** Conditions of writes are checked on R owners. */
    CONDITIONS(3),
    /** A member's disk is known by its uuid, and a node with an empty one takes its place again. */
    DISKS(4),
    /** Callers are users with rights. */
    USERS(4),
    /** The ring can require TLS, and holds the authorities of linked clusters. */
    SECURITY(4),
    /** Nodes announce their work, the ring has settings for autoscaling, and it forgets nodes that have left. */
    SCALING(5),
    /** Health checks need a user, like all other calls. Probes of running clusters must change first, so it waits for the upgrade. */
    CLOSED_HEALTH_CHECKS(5),
    /** The ring holds the dictionaries of buckets that are created with one. */
    DICTIONARIES(6),
    /** Linked clusters tell each other their buckets and users. Buckets can be local, and users can follow those of a linked cluster. */
    LINK_CATALOGS(6),
    /** The replicas of the ring and of a bucket can be raised. */
    GROWTH(6),
    /** Buckets may have another type than siblings. */
    BUCKET_TYPES(6),
    /** Nodes keep their records in sorted runs instead of one B-tree. */
    RUNS(7),
    /** Buckets can have a change feed. */
    CHANGES(7),
    /** Linearizable values expire to the millisecond, a write can name the time of its expiry or that of each item, and an increment can give a number one. */
    EXACT_EXPIRY(8),
    /** The ring remembers where the versions of dropped linearizable buckets began. */
    DROPPED_VERSIONS(8),
    /** Buckets can have a separator, and their keys can be queried in order. */
    GROUPS(8),
    /** In a collection, a member answers for whole spans of which it holds nothing, and also for its previous process if that stopped in good order. */
    SCALABLE_COLLECTION(9),
    /** The items of a set name the call that added them, and a repetition voids those of its earlier attempts. */
    REPETITION_MARKS(9),
    /** Exchanges and moves send their records to a peer in pages, and not in a request each. */
    RECORD_PAGES(9),
    /** The cluster replaces members that stay down, members can be vacant, and nodes announce whether they recover or fill up. */
    VACANCIES(9),
    /** The ring notes the buckets that have always been local, whose collection then asks no linked cluster. */
    ALWAYS_LOCAL(10),
    /** Linearizable keys can hold the intents of transactions, whose records lie in {@link TransactionBuckets}. */
    TRANSACTIONS(11),
    /** Plans keep the event loops of each node even, and a cluster with autoscaling splits its slots when the nodes need more. */
    EVEN_LOOPS(11),
    /** A coordinator offers a plain write to a second owner before any node stores it, and asks the owners before it repeats one. */
    OFFERS(12),
    /** A write that removes what its caller has not named needs the records of a majority, and {@code if_absent} those of R owners. */
    MAJORITY_REMOVALS(12),
    /** A counter keeps the number of a put apart from its increments. */
    COUNTER_BASES(12);

    /** Of every first ring, and of releases that know no levels. */
    public static final int FIRST_LEVEL = 1;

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
