package dev.quorate.core.storage;

/** The sorted tables of a node's storage. Ids go to disk and are never reused. */
public enum Table {
    /** Key hash (16 bytes) to the record of this replica. */
    DATA(1),
    /** Small facts of the node itself: checkpoint, format version. */
    META(2),
    /**
     * Leaf of the hash tree (u32) to XOR of the digests of its records (u64) and their number (u32). Combining: see
     * {@link #combining}.
     */
    MERKLE(3),
    /** Owner (4 bytes) and key hash to a hint's age and size: {@link HintTable}. */
    HINTS(4),
    /** Second (4 bytes) and key hash to nothing, for records that end: {@link DueTable}. */
    DUE(5),
    /** Cluster number (4 bytes) and key hash to the age and size of a write that has not reached that cluster: {@link MarkTable}. */
    MARKS(6),
    /** Bucket (4 bytes), stamp (8 bytes) and key hash to the key that has changed: {@link ChangeTable}. */
    CHANGES(7),
    /**
     * Group hash (16 bytes) and sort key to a checksum of both, for the records of buckets with a separator: {@link OrderLayout}. It is the only table that
     * can be read in both directions: {@link Storage#scanOrderDescending}.
     */
    ORDER(8);

    private final int id;

    Table(int id) {
        this.id = id;
    }

    public int id() {
        return id;
    }

    /**
     * Whether a change is added to the present value ({@link LeafDelta#combine}) instead of replacing it. Storage
     * applies such a change exactly once, even after crashes between log and flush. There is no deletion; a leaf
     * without records is absent.
     */
    public boolean combining() {
        return this == MERKLE;
    }

    /** Null if no table has that id. */
    public static @org.jspecify.annotations.Nullable Table ofId(int id) {
        for (Table table : values()) {
            if (table.id == id) {
                return table;
            }
        }
        return null;
    }
}
