package dev.quorate.sdk.attempts;

/** The age that a repeated write reports. The owners compare it with how far their memory of calls reaches back, so it may be too high, but never too low. */
public final class CallAge {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private CallAge() {}

    /** Rounded up, and at least 1, since 0 means that the age is not known. */
    public static int millisOf(long nanos) {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(0, nanos - 1) / NANOS_PER_MILLI + 1);
    }
}
