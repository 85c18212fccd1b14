package dev.quorate.redis.server;

/** Counts the seconds for which the gateway has waited for one thing from a client. Confined to the loop. */
final class Patience {
    static final int SECONDS = 30;

    private int waitedSeconds;

    /** Called for each second of waiting. The first may have been only a moment, so it does not count. */
    boolean runsOut() {
        return ++waitedSeconds > SECONDS;
    }

    void renew() {
        waitedSeconds = 0;
    }
}
