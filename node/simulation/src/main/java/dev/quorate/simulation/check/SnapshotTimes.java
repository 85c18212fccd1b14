package dev.quorate.simulation.check;

/**
 * The moments that divide a history for a restore. What was acknowledged before the first is kept. What began after the second is gone, and the outcome of
 * all other writes is unknown.
 *
 * @param copiedNanos when the last part was copied
 */
public record SnapshotTimes(long beganNanos, long copiedNanos) {}
