package dev.quorate.sdk.attempts;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Gives each attempt to write a latest value or a set a later window of time than all attempts that may still be applied. So none of
 * those can undo the caller's next write (rules.md T5). Such a write has one open attempt at a time. Not thread-safe.
 */
public final class AttemptWindows {
    private static final long FIRST_LENGTH_MILLIS = 500;
    private static final long LONGEST_MILLIS = 8_000;

    /** A node waits at most so long for a window to begin. */
    private static final long NODE_WAIT_MILLIS = 1_000;

    /** So many attempts that have missed their windows are repeated at once and without budget. */
    private static final int FREE_MISSES = 6;

    private static final int BYTES_PER_MILLI = 1_000;
    private static final long MAX_TRANSFER_MILLIS = 4_000;

    private long openedAtMillis;
    private long afterMillis;
    private long untilMillis;
    private long neededMillis;
    private int misses;
    private long waitMillis;
    private long lengthMillis = FIRST_LENGTH_MILLIS;

    /** Not the protocol's message, because kvctl has other classes for those than the SDK's jar. */
    public record Window(long afterMillis, long untilMillis) {}

    /**
     * How long a message may take on a line of 8 Mbit/s. The nodes share the line, so a large message may get only its part of it, until the others are through.
     *
     * @param clientBytes of the requests of all calls that have not ended
     */
    public static long transferMillis(long messageBytes, long clientBytes, int nodes) {
        long sharedBytes = messageBytes > SendLimit.MIN_BYTES ? Math.min(clientBytes, messageBytes * nodes) : 0;
        return Math.min(MAX_TRANSFER_MILLIS, Math.max(messageBytes, sharedBytes) / BYTES_PER_MILLI);
    }

    /**
     * @param nodeMillis the time that the attempt's node would give a write now
     * @param delayMillis how long the attempt may take until a healthy node begins it
     */
    public Window next(long nodeMillis, long delayMillis) {
        openedAtMillis = nodeMillis;
        afterMillis = untilMillis;
        untilMillis = Math.max(nodeMillis + delayMillis, Math.max(afterMillis, neededMillis)) + lengthMillis;
        waitMillis = Math.max(delayMillis, Math.min(afterMillis - nodeMillis, NODE_WAIT_MILLIS))
                + lengthMillis
                - FIRST_LENGTH_MILLIS;
        return new Window(afterMillis, untilMillis);
    }

    /** How long the last attempt may be on its way, or wait at its node for its turn or its window, which is no sign of trouble. */
    public long waitNanos() {
        return TimeUnit.MILLISECONDS.toNanos(waitMillis);
    }

    /** By how much the next window would begin later than a node waits for it. */
    public long excessMillis(long nodeMillis) {
        return Math.max(0, untilMillis - nodeMillis - NODE_WAIT_MILLIS);
    }

    /** The same, so long after the last attempt was sent. A window that lies above a time from a wrong clock is not worth waiting for. */
    long excessNanos(long sinceSentNanos) {
        long excessMillis = excessMillis(openedAtMillis + sinceSentNanos / 1_000_000);
        return excessMillis > MAX_TRANSFER_MILLIS + LONGEST_MILLIS ? 0 : TimeUnit.MILLISECONDS.toNanos(excessMillis);
    }

    /** The last attempt has failed with these details. Returns whether the next one is immediate and free. */
    public boolean failed(boolean possiblyApplied, Map<String, String> details, long tookNanos) {
        if (!possiblyApplied) {
            untilMillis = afterMillis;
        }
        String needed = details.get("needed_millis");
        if (needed == null || !needed.matches("[0-9]{1,15}")) {
            return false;
        }
        neededMillis = Math.max(neededMillis, Long.parseLong(needed));
        lengthMillis = Math.min(LONGEST_MILLIS, 2 * Math.max(lengthMillis, tookNanos / 1_000_000));
        return ++misses <= FREE_MISSES;
    }

    /** Whether an attempt may have been applied, or still may be. */
    public boolean isInDoubt() {
        return untilMillis > 0;
    }

    /** The last attempt is over. Whatever fails from now on says nothing about its window. */
    public void close() {
        afterMillis = untilMillis;
    }
}
