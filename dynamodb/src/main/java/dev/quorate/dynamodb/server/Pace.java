package dev.quorate.dynamodb.server;

/** Finds out whether a client moves its body or its answer too slowly to keep memory for which others wait. Confined to the loop. */
final class Pace {
    /** The first may have been only a moment. */
    static final int MAX_SLOW_SECONDS = 3;

    static final int MIN_BYTES_PER_SECOND = 256 << 10;

    private long movedBytes;
    private int slowSeconds;

    void moved(int bytes) {
        movedBytes += bytes;
    }

    /** Called for each second in which the gateway waits for the client. */
    boolean isTooSlow() {
        slowSeconds = movedBytes < MIN_BYTES_PER_SECOND ? slowSeconds + 1 : 0;
        movedBytes = 0;
        return slowSeconds >= MAX_SLOW_SECONDS;
    }

    void renew() {
        movedBytes = 0;
        slowSeconds = 0;
    }
}
