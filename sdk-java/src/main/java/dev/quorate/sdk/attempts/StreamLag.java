package dev.quorate.sdk.attempts;

import dev.quorate.sdk.routing.OwnerOrder;
import java.util.concurrent.TimeUnit;

/**
 * How much later than at its best the node answers on one stream, and when to ping it. It has no timer: calls that wait and routing drive it, so an idle client
 * sends no pings. Confined to the client's loop.
 */
public final class StreamLag {
    private static final long BETWEEN_PINGS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A greeting that took longer says more about a slow start than about the distance. */
    private static final long MAX_GREETING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AwakeClock clock;
    private final Downloads downloads;
    private final long openedAtNanos;
    private final Runnable sendPing;

    private boolean greeted;
    private boolean ended;
    private long heardAtNanos;
    private long heardAtAwakeNanos;
    private long bytesSinceMessage;
    private long answeredAtNanos;
    private long answeredAtWallMillis;

    private boolean pingOpen;
    private long pingedAtNanos;
    private long pingedAtAwakeNanos;
    /** The shortest time of a ping, which is the distance to the node; negative before the first pong. */
    private long lowestNanos = -1;

    /** Stands in for the shortest time until the first pong, so that a distant node is not late. */
    private long greetingNanos;

    // Of the last ping that has its pong.
    private long lastLagNanos;
    private long lastPingedAtNanos;
    private long pongedAtNanos;

    /** Whether operations of the stream waited at the node, for their start or for the line. */
    private boolean lastBacklog;

    public StreamLag(AwakeClock clock, Downloads downloads, Runnable sendPing, long nowNanos) {
        this.openedAtNanos = nowNanos;
        this.clock = clock;
        this.downloads = downloads;
        this.sendPing = sendPing;
    }

    public void greeted(long nowNanos) {
        greeted = true;
        greetingNanos = Math.min(nowNanos - openedAtNanos, MAX_GREETING_NANOS);
        heard(nowNanos);
        if (!ended) {
            ping(nowNanos);
        }
    }

    /** The stream takes no more messages. */
    public void end() {
        ended = true;
    }

    /** A whole message has come. */
    public void heard(long nowNanos) {
        bytesSinceMessage = 0;
        heardPart(0, nowNanos);
    }

    /** Bytes have come. They do not end a ping: they may have left the node long before it. */
    public void heardPart(long bytes, long nowNanos) {
        bytesSinceMessage += bytes;
        if (bytesSinceMessage >= Downloads.MIN_BYTES) {
            downloads.arrived(nowNanos);
        }
        heardAtAwakeNanos = clock.nanos(nowNanos);
        heardAtNanos = nowNanos;
    }

    /** A greeting, a pong or an outcome has come. Other messages are no sign of life, since they may have lain in the socket while the client was frozen. */
    public void answered(long nowNanos, long wallMillis) {
        answeredAtNanos = nowNanos;
        answeredAtWallMillis = wallMillis;
    }

    /** The monotonic clock may stand still while a machine is suspended, so the wall clock counts too. */
    public boolean isQuiet(long nowNanos, long wallMillis) {
        return greeted
                && (nowNanos - answeredAtNanos > Attempts.RECENT_NANOS
                        || Math.abs(wallMillis - answeredAtWallMillis) > Attempts.RECENT_NANOS / 1_000_000);
    }

    /** For how long beyond the round trip no byte has come, although a message is owed. */
    public long silenceNanos(long nowNanos) {
        if (pingOpen) {
            long awakeNanos = clock.nanos(nowNanos);
            return Math.max(
                    0, Math.min(awakeNanos - heardAtAwakeNanos, awakeNanos - pingedAtAwakeNanos) - roundTripNanos());
        }
        return 0;
    }

    /** False if nothing has come for long, and a pong is late. Sends the ping that finds that out. */
    public boolean mayAnswer(long nowNanos) {
        if (!greeted || nowNanos - heardAtNanos < Attempts.SILENT_NANOS) {
            return true;
        }
        pingUnlessOpen(nowNanos);
        return lagOfPing(nowNanos) <= OwnerOrder.HARMLESS_LAG_NANOS;
    }

    public void pingUnlessOpen(long nowNanos) {
        if (greeted && !pingOpen && !ended) {
            ping(nowNanos);
        }
    }

    /** While pongs make room under the limit, each is followed by the next ping at once. */
    public void pingForBacklog(long nowNanos) {
        if (lastBacklog) {
            pingIfAllowed(nowNanos);
        } else {
            pingUnlessOpen(nowNanos);
        }
    }

    /** Whether the last ping before that time, or a later one, has returned without lag or backlog. True if no ping can tell. */
    public boolean isPromptAt(long thenNanos, long nowNanos) {
        if (!greeted || ended) {
            return true;
        }
        boolean prompt = thenNanos - lastPingedAtNanos <= BETWEEN_PINGS_NANOS
                && !lastBacklog
                && nanos(nowNanos) <= OwnerOrder.HARMLESS_LAG_NANOS;
        if (!prompt) {
            pingIfAllowed(nowNanos);
        }
        return prompt;
    }

    /** False while large answers may have filled the line since the last pong. A ping is open then. */
    public boolean knowsLag(long nowNanos) {
        boolean ponged = lowestNanos >= 0 && nowNanos - pongedAtNanos <= BETWEEN_PINGS_NANOS;
        if (ponged || !downloads.areRecent(nowNanos) || !greeted || ended) {
            return true;
        }
        pingUnlessOpen(nowNanos);
        return false;
    }

    /** 0 before the greeting. */
    public long roundTripNanos() {
        return lowestNanos >= 0 ? lowestNanos : greetingNanos;
    }

    public void ponged(boolean backlog, long nowNanos) {
        if (pingOpen) {
            lastBacklog = backlog;
            lastPingedAtNanos = pingedAtNanos;
            pongedAtNanos = nowNanos;
            pingOpen = false;
            long tookNanos = nowNanos - pingedAtNanos;
            lowestNanos = lowestNanos < 0 ? tookNanos : Math.min(lowestNanos, tookNanos);
            lastLagNanos = lagOfPing(nowNanos);
        }
    }

    public void callWaits(long sinceNanos, long nowNanos) {
        long quietSinceNanos = heardAtNanos - sinceNanos > 0 ? heardAtNanos : sinceNanos;
        if (greeted && nowNanos - quietSinceNanos >= Attempts.PING_AFTER_NANOS) {
            pingIfAllowed(nowNanos);
        }
    }

    /** As {@link #nanos}, and pings a node that lags, so that it can recover although it gets no calls. */
    public long check(long nowNanos) {
        long lagNanos = nanos(nowNanos);
        if (lagNanos > OwnerOrder.HARMLESS_LAG_NANOS) {
            pingIfAllowed(nowNanos);
        }
        return lagNanos;
    }

    public long nanos(long nowNanos) {
        return pingOpen ? Math.max(lastLagNanos, lagOfPing(nowNanos)) : lastLagNanos;
    }

    private long lagOfPing(long nowNanos) {
        return Math.max(0, clock.nanos(nowNanos) - pingedAtAwakeNanos - roundTripNanos());
    }

    private void pingIfAllowed(long nowNanos) {
        if (!pingOpen && !ended && nowNanos - pingedAtNanos >= BETWEEN_PINGS_NANOS) {
            ping(nowNanos);
        }
    }

    private void ping(long nowNanos) {
        pingOpen = true;
        pingedAtNanos = nowNanos;
        pingedAtAwakeNanos = clock.nanos(nowNanos);
        sendPing.run();
    }
}
