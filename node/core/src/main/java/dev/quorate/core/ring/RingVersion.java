package dev.quorate.core.ring;

import dev.quorate.core.model.Check;

/**
 * Orders the states of a ring. The epoch grows by one with every committed change. A generation begins only when an
 * operator recovers a ring that has lost a majority of its voters for good; its states are later than all former ones.
 */
public record RingVersion(int generation, long epoch) implements Comparable<RingVersion> {
    private static final int EPOCH_BITS = 48;

    /** All epochs are below it. */
    public static final long EPOCHS = 1L << EPOCH_BITS;

    public RingVersion {
        Check.argument(generation >= 0 && generation < 1 << 15, "generation %d", generation);
        Check.argument(epoch > 0 && epoch < EPOCHS, "epoch %d", epoch);
    }

    /** The version as one number in the same order, as messages carry it. */
    public long packed() {
        return (long) generation << EPOCH_BITS | epoch;
    }

    /** The version that {@link #packed} wrote. */
    public static RingVersion ofPacked(long packed) {
        return new RingVersion((int) (packed >>> EPOCH_BITS), packed & EPOCHS - 1);
    }

    /** Whether each node computes this ring from its own configuration. */
    public boolean isFirst() {
        return generation == 0 && epoch == 1;
    }

    public RingVersion next() {
        return new RingVersion(generation, epoch + 1);
    }

    @Override
    public int compareTo(RingVersion other) {
        return Long.compare(packed(), other.packed());
    }

    @Override
    public String toString() {
        return generation == 0 ? Long.toString(epoch) : generation + "." + epoch;
    }
}
