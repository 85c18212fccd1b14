package dev.quorate.simulation.world;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;

/**
 * The fixed settings of one cluster: its size, its default bucket, its network, its disks and its clocks.
 *
 * @param seed of the cluster's random numbers; that of the first cluster is the seed of the run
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
    public boolean isLost(int machine) {
        return (lost >> (machine - 1) & 1) == 1;
    }

    public Setup withNodes(int machines) {
        return new Setup(
                seed,
                machines,
                n,
                r,
                w,
                log2Slots,
                keys,
                clients,
                blindWrites,
                latencyNanos,
                inOrder,
                syncNanos,
                coldReads,
                coldNanos,
                skewMillis,
                drift,
                hedgeNanos,
                compareProbability,
                maxSiblings,
                chaosNanos,
                lost,
                lostByCrash,
                readMode,
                writeMode,
                repair,
                hintBytes,
                founders);
    }

    /** The cluster's own stream of that name. */
    SimRandom random(String name, long number) {
        return SimRandom.fork(seed, name, number);
    }

    /** The key with that number in the default bucket. */
    public static Key key(int number) {
        return new Key(1, Bytes.utf8("k" + number));
    }
}
