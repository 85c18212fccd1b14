package dev.quorate.sdk.attempts;

/**
 * Whether a client receives large answers, on any of its connections. They may fill its line, and then the other connections are silent in turn. Confined to
 * the client's loop.
 */
public final class Downloads {
    /** A line of 8 Mbit/s needs 8 ms for so many bytes, and a few connections that take turns need more than a harmless silence. */
    static final int MIN_BYTES = 8 << 10;

    private boolean seen;
    private long seenAtNanos;

    void arrived(long nowNanos) {
        seen = true;
        seenAtNanos = nowNanos;
    }

    public boolean areRecent(long nowNanos) {
        return seen && nowNanos - seenAtNanos <= Attempts.SILENT_NANOS;
    }
}
