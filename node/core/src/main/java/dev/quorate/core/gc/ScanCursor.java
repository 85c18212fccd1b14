package dev.quorate.core.gc;

/** Where one kind of scan goes on in the expiry entries, by their seconds. */
final class ScanCursor {
    private int fromSeconds;
    private int seenBeforeSeconds;

    /** The next scan begins with this second. */
    int fromSeconds() {
        return fromSeconds;
    }

    /** A scan has looked up all entries before this second. */
    int seenBeforeSeconds() {
        return seenBeforeSeconds;
    }

    /** A scan has met all entries before that second, and the next one continues there. */
    void moveTo(int reachedSeconds) {
        fromSeconds = reachedSeconds;
        noteSeen(reachedSeconds);
    }

    void noteSeen(int beforeSeconds) {
        seenBeforeSeconds = Math.max(seenBeforeSeconds, beforeSeconds);
    }

    /** The next scan begins with that second at the latest. */
    void rewindTo(int seconds) {
        fromSeconds = Math.min(fromSeconds, seconds);
    }

    /** Forgets all that scans have done from that second on. */
    void resetTo(int seconds) {
        rewindTo(seconds);
        seenBeforeSeconds = Math.min(seenBeforeSeconds, seconds);
    }
}
