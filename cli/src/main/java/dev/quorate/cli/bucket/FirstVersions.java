package dev.quorate.cli.bucket;

import dev.quorate.cli.terminal.CommandFailure;

/**
 * Keeps the versions in the copy of a linearizable bucket above all that the original has given out, so that fencing numbers never go back
 * (rules.md P13). A bucket's versions rise by at most 2^32 with each change of the ring.
 *
 * @param original the first version of the original
 * @param ringVersion of the original's cluster, as its topology has it
 */
public record FirstVersions(long original, long ringVersion) {
    /** The bits above these hold the ring's generation, which does not enter versions. */
    private static final long EPOCHS = 1L << 48;

    private static final long PER_EPOCH = 1L << 32;
    /** Covers a million changes of the original's ring after the copy. */
    private static final long GAP = 1L << 52;

    /** @param targetRingVersion puts a second restore into the same cluster above the first */
    public long ofCopy(long targetRingVersion) {
        return above(Math.addExact(GAP, versionsUpTo(targetRingVersion)));
    }

    /** Half the gap is enough, so an interrupted copy can go on after the original's ring has changed. */
    public boolean allows(long firstVersionOfCopy) {
        return firstVersionOfCopy >= above(GAP / 2);
    }

    private long above(long distance) {
        try {
            return Math.addExact(Math.addExact(original, versionsUpTo(ringVersion)), distance);
        } catch (ArithmeticException exhausted) {
            throw CommandFailure.precondition(
                    "no versions are left above those of a bucket that begin at " + original + "; nothing was written",
                    "copy it into a bucket of the type latest, and from there into a new one, whose fencing numbers begin anew");
        }
    }

    private static long versionsUpTo(long ringVersion) {
        return Math.multiplyExact(ringVersion % EPOCHS, PER_EPOCH);
    }
}
