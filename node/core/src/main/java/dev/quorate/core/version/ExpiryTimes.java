package dev.quorate.core.version;

/**
 * Converts between an expiry in Unix milliseconds and its stored form: the next whole second since 2020, and the milliseconds by which the value ends
 * before that second. Code that knows only the second therefore never ends a value early.
 */
public final class ExpiryTimes {
    /** The expiry of a value that has none. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Second 1 marks what was deleted, so no value may have it. */
    private static final long EARLIEST_MILLIS = millisOf(2, 0);

    private static final long LATEST_MILLIS = millisOf(Sibling.NO_EXPIRY - 1, 0);

    private ExpiryTimes() {}

    public static long millisOf(int expirySeconds, int earlyMillis) {
        return expirySeconds == Sibling.NO_EXPIRY
                ? NEVER
                : 1000 * (Sibling.EPOCH_SECONDS + expirySeconds) - earlyMillis;
    }

    /** A time that cannot be stored becomes the nearest one that can. */
    public static int secondsOf(long expiryMillis) {
        return expiryMillis == NEVER
                ? Sibling.NO_EXPIRY
                : (int) (wholeSeconds(storable(expiryMillis)) - Sibling.EPOCH_SECONDS);
    }

    public static int earlyMillisOf(long expiryMillis) {
        return millisToWholeSecond(storable(expiryMillis));
    }

    /** A time or a duration, rounded up. */
    public static long wholeSeconds(long millis) {
        return -Math.floorDiv(-millis, 1000);
    }

    /** What {@link #wholeSeconds} adds. */
    public static int millisToWholeSecond(long millis) {
        return Math.floorMod(-millis, 1000);
    }

    /** The nearest time that can be stored. */
    public static long storable(long expiryMillis) {
        return Math.max(EARLIEST_MILLIS, Math.min(expiryMillis, LATEST_MILLIS));
    }
}
