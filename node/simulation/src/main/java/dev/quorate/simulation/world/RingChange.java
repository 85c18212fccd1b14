package dev.quorate.simulation.world;

/**
 * One change of the ring by an operator, decided before the run.
 *
 * @param number within the plan, for reading it
 * @param asked the machine whose node receives the request
 * @param machine the machine that changes
 * @param other the successor of a dead node, if it is one node
 * @param amount 0 to 1
 */
public record RingChange(int number, Command kind, long atNanos, int asked, int machine, int other, double amount) {
    /** The requested change. Changes that are staged are followed by a commit of the plan for all staged changes. */
    public enum Command {
        /** An admitted node gets its share. */
        JOIN,
        /** A node gives up all its slots. */
        LEAVE,
        /** A dead or unreachable node is removed; others restore its replicas. */
        REPLACE,
        /** A node gets another share. */
        WEIGHT,
        /** All unfinished transfers are cancelled. */
        CANCEL,
        /** Transfers are paused for a while. */
        PAUSE,
        /** Every slot is split in two. */
        SPLIT,
        /** The level is raised, if all members support the next one. */
        UPGRADE,
        /** A link to the cluster with the number {@code other} is added. */
        LINK,
        /** The link to the cluster with the number {@code other} is removed. */
        UNLINK,
        /** A node moves to one of three racks of its datacenter. */
        RELABEL
    }
}
