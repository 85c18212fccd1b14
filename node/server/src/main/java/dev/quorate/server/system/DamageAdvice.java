package dev.quorate.server.system;

/**
 * What an operator does about a data directory that the node cannot repair. It never advises a copy of the directory, because an empty one
 * is accepted at any time, and needs no further option to be safe.
 */
public final class DamageAdvice {
    /** Follows "Next: " in a message. A node that cannot read its files does not know the size of its cluster, so this covers every size. */
    public static final String START_EMPTY =
            "move the data directory (storage.dir) aside and start the node with an empty one, not with an older copy."
                    + " The node then fetches its data from the other replicas. Data without another replica must come"
                    + " from a backup: if this is the only node, bootstrap a new cluster and restore the backup into it."
                    + " See \"Damaged files\" in docs/operate/disks.md";

    /** Follows "Next: " or "Otherwise ", where only runs or the commit log are damaged. */
    public static final String SALVAGE = "start the node once with --salvage, or with an empty file '"
            + SalvageFile.NAME + "' in storage.dir. It then"
            + " gives up only what it cannot read, and fetches that from the other replicas, if there are any."
            + " To give up all its data instead, " + START_EMPTY;

    private DamageAdvice() {}
}
