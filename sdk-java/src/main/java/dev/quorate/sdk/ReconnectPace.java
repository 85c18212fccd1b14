package dev.quorate.sdk;

import java.util.concurrent.TimeUnit;

/**
 * How often the client replaces its connection to one address: once a second, and less often while new connections end at the same node. A forwarded port
 * has no other node, and calls wait for each handshake.
 */
final class ReconnectPace {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(8);

    private String left = "";
    private long leftAtNanos;

    /** 0 before the first reconnect. */
    private long pauseNanos;

    boolean allows(String node, long nowNanos) {
        return pauseNanos == 0 || nowNanos - leftAtNanos >= (node.equals(left) ? pauseNanos : FIRST_PAUSE_NANOS);
    }

    void reconnected(String node, long nowNanos) {
        boolean inVain = node.equals(left) && nowNanos - leftAtNanos < 2 * LONGEST_PAUSE_NANOS;
        pauseNanos = Math.max(FIRST_PAUSE_NANOS, inVain ? Math.min(LONGEST_PAUSE_NANOS, 2 * pauseNanos) : 0);
        left = node;
        leftAtNanos = nowNanos;
    }
}
