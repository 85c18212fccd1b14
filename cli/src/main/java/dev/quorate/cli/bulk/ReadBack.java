package dev.quorate.cli.bulk;

/** How a key is read before it is written. */
public enum ReadBack {
    /** From a majority. It suits deletes, which must not wait for a repair that a full disk refuses. */
    UNREPAIRED,
    /** From a majority, or W owners if those are more. The answer waits until they all hold what it shows, so an equal key is on their disks. */
    REPAIRED,
    /** The same from all owners, which also finds what only a crashed node has stored. */
    ALL_OWNERS;

    public static ReadBack of(boolean allOwners) {
        return allOwners ? ALL_OWNERS : REPAIRED;
    }
}
