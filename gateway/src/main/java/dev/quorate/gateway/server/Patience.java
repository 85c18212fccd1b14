package dev.quorate.gateway.server;

/** Counts the seconds for which the gateway has waited for one thing from a client. Confined to the loop. */
public final class Patience {
    public static final int SECONDS = 30;

    private int waitedSeconds;

    /** Called for each second of waiting. The first may have been only a moment, so it does not count. */
    public boolean runsOut() {
        return ++waitedSeconds > SECONDS;
    }

    public void renew() {
        waitedSeconds = 0;
    }
}
