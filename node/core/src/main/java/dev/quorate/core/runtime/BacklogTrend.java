package dev.quorate.core.runtime;

/**
 * Tells a queue that gets more than it starts from one that is merely long. The queue of a client with a steady rate reaches a new length again and again,
 * while that of a client with a fixed number in flight does not.
 *
 * <p>A message counts in full until its last operation has started, so the length is exact only when one has just left. Confined to the event loop.
 */
final class BacklogTrend {
    private long bytes;
    private boolean measuredInRound;

    /** The greatest length at the end of a round since the queue was empty. */
    private long peakBytes;

    private boolean grows;

    /** A message has left the queue, in which so much remains. */
    void left(long remainingBytes) {
        bytes = remainingBytes;
        measuredInRound = true;
        if (remainingBytes == 0) {
            peakBytes = 0;
        }
    }

    /** Returns whether the queue grows. A round in which no message has left keeps the answer of the one before. */
    boolean endRound() {
        if (measuredInRound) {
            grows = peakBytes > 0 && bytes > peakBytes;
            peakBytes = Math.max(peakBytes, bytes);
            measuredInRound = false;
        }
        return grows;
    }
}
