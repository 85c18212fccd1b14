package dev.quorate.simulation;

import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;

/**
 * The fixed settings of one run: the cluster, its network, its disks and its clocks.
 *
 * @param n replicas of each key
 * @param r the bucket's read quorum
 * @param w the bucket's write quorum
 * @param log2Slots few slots, so that keys share owners
 * @param latencyNanos the usual time of a message from one node to another
 * @param inOrder whether messages of one direction keep their order
 * @param coldReads share of storage reads that complete late
 * @param skewMillis limit for the differences between clocks
 * @param drift limit for the share by which clocks are fast or slow
 * @param maxSiblings a put that would leave more is refused
 * @param chaosNanos faults and client operations end after this
 * @param lost a bit per machine: these stay lost after everything else has ended, and the others must serve without
 *     them; 0 for none
 * @param readMode the bucket's
 * @param writeMode the bucket's
 * @param repair the bucket's
 * @param hintBytes limit for the hints that a node keeps for one owner
 * @param founders the first so many machines are members from the beginning; the others have been admitted, and may
 *     join
 * @param lostByCrash whether the lost machines are down; otherwise they run, but are cut off
 */
public record Setup(
        long seed,
        int nodes,
        int n,
        int r,
        int w,
        int log2Slots,
        int keys,
        int clients,
        Bucket.BlindWrites blindWrites,
        long latencyNanos,
        boolean inOrder,
        long syncNanos,
        double coldReads,
        long coldNanos,
        long skewMillis,
        double drift,
        long hedgeNanos,
        double compareProbability,
        int maxSiblings,
        long chaosNanos,
        int lost,
        boolean lostByCrash,
        Mode readMode,
        Mode writeMode,
        Bucket.Repair repair,
        long hintBytes,
        int founders) {
    boolean isLost(int machine) {
        return (lost >> (machine - 1) & 1) == 1;
    }
}
