package dev.quorate.simulation.world;

/**
 * One fault, decided before the run.
 *
 * @param number within the plan, for reading it
 * @param durationNanos how long it lasts, or how long the machine stays down
 * @param machine the machine that it affects
 * @param other the other end, if there is one
 * @param side a bit per machine: the machines on the same side of a partition
 * @param intensity 0 to 1
 * @param pick for random choices at its start
 */
public record Fault(
        int number,
        Kind kind,
        long atNanos,
        long durationNanos,
        int machine,
        int other,
        int side,
        double intensity,
        int pick) {
    public Fault as(Kind otherKind) {
        return new Fault(number, otherKind, atNanos, durationNanos, machine, other, side, intensity, pick);
    }

    Fault lasting(long nanos) {
        return new Fault(number, kind, atNanos, nanos, machine, other, side, intensity, pick);
    }

    /** Faults. All end when the cluster is healed. */
    public enum Kind {
        /** The process ends; its machine and disk remain. */
        CRASH,
        /** The node drains, stops in good order and starts again. */
        GRACEFUL_RESTART,
        /** The machine loses power while its log has batches that are not synced; waits for such a moment. */
        POWER_LOSS,
        /** The coordinator crashes the moment it has the acknowledgements that a write needs. */
        COORDINATOR_CRASH,
        /** The process is suspended as by SIGSTOP, then continues. */
        PAUSE,
        /** Two sides cannot reach each other. */
        PARTITION,
        /** Messages of one side do not reach the other, but those of the other arrive. */
        ONE_WAY_PARTITION,
        /** Connections break once. */
        LINK_BREAK,
        /** A request is executed, and its connection breaks before the answer. */
        APPLIED_BUT_REPORTED_FAILED,
        /** Messages get lost. */
        LOSS,
        /** Messages arrive twice, the second up to 0.4 s later. */
        DUPLICATION,
        /** Messages of some connections take many times as long, and arrive out of order. */
        DELAY,
        /** A disk syncs and reads many times more slowly. */
        SLOW_DISK,
        /** A node refuses writes as overloaded or full. */
        WRITES_REFUSED,
        /** The log cannot be synced: outcomes are unknown and the process ends. */
        LOG_FAILURE,
        /** Reads of one record return flipped bits. */
        DAMAGED_RECORD,
        /** The wall clock jumps by up to an hour, for good. That may happen to any number of machines. */
        CLOCK_JUMP,
        /** Clients cannot reach a node, or do not receive its answers. */
        CLIENT_CUT,
        /** A restarted machine finds the identity file of its last start, for instance from a restored image (rules.md A2). */
        IDENTITY_ROLLED_BACK,
        /** Two sides that can reach each other only through one machine, which reaches all. */
        BRIDGE_PARTITION,
        /**
         * Each machine reaches only its neighbours on a ring; in half of the cases, messages arrive only from the one
         * before it.
         */
        RING_PARTITION,
        /** A machine is cut off and connected again, repeatedly. */
        FLAPPING,
        /** Machines are cut off one after the other, and connected again in another order. */
        SWIZZLE_CLOG,
        /** A crashed machine starts on an earlier image of its disk, with its identity file. */
        RESTORED_IMAGE,
        /**
         * A machine's disk is copied; from then on its starts alternate between the two, each continuing where it
         * stopped.
         */
        SWAPPED_DISKS,
        /** A machine starts on an empty disk. */
        WIPED_DISK,
        /** Several machines crash together and come back at new addresses, or at those of each other. */
        NEW_ADDRESSES,
        /** A disk accepts no more data until something is deleted, or the disk is replaced by a larger one. */
        FULL_DISK,
        /** One event loop hangs while the others of its process run on. */
        LOOP_PAUSE,
        /** All machines of a datacenter lose power at once, or are cut off from the others together. */
        DATACENTER_LOST,
        /** A machine starts again with the release that supports the latest level. */
        NEW_RELEASE,
        /** A machine goes back to the release that supports no level above that of the first ring. */
        FORMER_RELEASE,
        /** The line to the cluster with the number {@code other} is cut. */
        LINE_CUT,
        /** Up to a tenth of the replicated writes arrive seconds late, perhaps after their tombstones were collected. */
        LATE_REPLICATION,
        /** A machine starts on an empty disk, if the cluster loses no acknowledged write and no vote by that. */
        REDUNDANT_DISK_WIPED,
        /** A disk is copied. When the fault ends, its machine is started on the copy if the floor has passed that (rules.md G10). */
        OLD_COPY,
        /** A disk is copied. When the fault ends, the operator starts its machine on the copy as recovering (rules.md A21 to A23). */
        RECOVERED_COPY,
        /** A span of hashes cannot be read until the node has erased it. A merge meets it when the fault ends, unless a read does so first (rules.md R7). */
        DAMAGED_BLOCK,
        /** Each sync takes up to half a second longer. {@link Limp} gives the strength and rhythm of this kind and the following ones. */
        SLOW_SYNCS,
        /** No sync ends, while reads go on. */
        STALLED_DISK,
        /** The process is suspended again and again, each time for up to half a second. */
        SHORT_PAUSES,
        /** Messages from a machine, to it, or both take up to half a second longer. */
        SLOW_LINKS,
        /** Messages from a machine, to it, or both are lost, while clients still reach it. */
        CUT_FROM_PEERS,
        /** A wall clock is wrong by seconds to years, if the wrong ones stay a minority. A third of them is never corrected, not even by the healing. */
        WRONG_CLOCK,
        /** All wall clocks are wrong by the same seconds to years. */
        ALL_CLOCKS_WRONG,
        /** A hypervisor stops a machine with both its clocks, which then continue where they stopped (clocks.md Z6). */
        MACHINE_PAUSE,
        /** A disk is copied. When the fault ends, its machine starts on the copy, and nobody tells the node (rules.md A25). */
        SNAPSHOT,
        /** A machine is dead, cut off or suspended, perhaps until the moment in which the cluster gives it up. */
        ABSENCE,
        /** All machines report that their disks are 96 % full, although they take all writes. */
        CROWDED_DISKS,
        /** A process crashes some seconds after each start, and is started again after a longer pause. */
        CRASH_LOOP,
        /** One machine after the other restarts with an empty directory, and refills slowly. One that is not admitted gets its disk back when the fault ends. */
        WRONG_MOUNTS,
        /** If the cluster removes the machine's node, it returns under a new id. The machine {@code other} stands for it then, and is off before. */
        RETURN,
        /** One machine after the other is drained or dies, and its disk is destroyed when the nodes allow that. The intensity is the share of deaths. */
        POOL_UPGRADE,
        /** One machine after the other stops in good order, each just before the last one starts again. The intensity is the seconds that each is away. */
        ROLLING_RESTART
    }
}
