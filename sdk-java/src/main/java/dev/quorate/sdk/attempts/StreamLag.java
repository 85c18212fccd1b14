package dev.quorate.sdk.attempts;

import dev.quorate.sdk.routing.OwnerOrder;
import java.util.concurrent.TimeUnit;

/**
 * How much later than at its best the node answers on one stream, and when to ping it. It has no timer: calls that wait and routing drive it, so an idle client
 * sends no pings. Confined to the client's loop.
 */
public final class StreamLag {
    private static final long BETWEEN_PINGS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The least lag of a silent node without pings, so that it is late however short the patience is. */
    private static final long SILENT_LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** An abandoned call of its own is never answered, so only a later call can show that a node without pings has recovered. */
    private static final int PATIENCES_UNTIL_NEXT_CHANCE = 10;

    /** A greeting that took longer says more about a slow start than about the distance. */
    private static final long MAX_GREETING_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What a pong says of the stream's operations that wait at the node for their start or for the line. */
    public enum Backlog {
        NONE,
        SOME,
        /** By a node of release 1.3.0 or earlier. */
        UNTOLD
    }

    private final AwakeClock clock;
    private final Downloads downloads;
    private final long openedAtNanos;
    private final long patienceNanos;
    private final Runnable sendPing;

    private boolean greeted;
    private boolean offersPings;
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
    private Backlog lastBacklog = Backlog.UNTOLD;

    /** Without pings: a call has waited, and nothing has come since {@link #silentSinceNanos}. */
    private boolean silent;

    private long silentSinceNanos;
    private boolean answerOwed;

    /** @param patienceNanos the silence that makes a node late if it offers no pings */
    public StreamLag(AwakeClock clock, Downloads downloads, long patienceNanos, Runnable sendPing, long nowNanos) {
        this.openedAtNanos = nowNanos;
        this.clock = clock;
        this.downloads = downloads;
        this.patienceNanos = patienceNanos;
        this.sendPing = sendPing;
    }

    public void greeted(boolean pings, long nowNanos) {
        greeted = true;
        offersPings = pings;
        greetingNanos = Math.min(nowNanos - openedAtNanos, MAX_GREETING_NANOS);
        heard(nowNanos);
        if (pings && !ended) {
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
        silent = false;
        answerOwed = false;
    }

    /** A greeting, a pong or an outcome has come. Other messages are no sign of life, since they may have lain in the socket while the client was frozen. */
    public void answered(long nowNanos, long wallMillis) {
        answeredAtNanos = nowNanos;
        answeredAtWallMillis = wallMillis;
    }

    /** The monotonic clock may stand still while a machine is suspended, so the wall clock counts too. */
    public boolean isQuiet(long nowNanos, long wallMillis) {
        return offersPings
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
        return isSilent(nowNanos) ? nowNanos - silentSinceNanos : 0;
    }

    /** False if nothing has come for long, and a pong is late. Sends the ping that finds that out. */
    public boolean mayAnswer(long nowNanos) {
        if (!offersPings || nowNanos - heardAtNanos < Attempts.SILENT_NANOS) {
            return true;
        }
        pingUnlessOpen(nowNanos);
        return lagOfPing(nowNanos) <= OwnerOrder.HARMLESS_LAG_NANOS;
    }

    public void pingUnlessOpen(long nowNanos) {
        if (offersPings && !pingOpen && !ended) {
            ping(nowNanos);
        }
    }

    /** While pongs make room under the limit, each is followed by the next ping at once. */
    public void pingForBacklog(long nowNanos) {
        if (lastBacklog == Backlog.NONE) {
            pingUnlessOpen(nowNanos);
        } else if (offersPings) {
            pingIfAllowed(nowNanos);
        }
    }

    /** Whether the last ping before that time, or a later one, has returned without lag or backlog. True if no ping can tell. */
    public boolean isPromptAt(long thenNanos, long nowNanos) {
        if (!offersPings || ended) {
            return true;
        }
        boolean prompt = thenNanos - lastPingedAtNanos <= BETWEEN_PINGS_NANOS
                && lastBacklog != Backlog.SOME
                && nanos(nowNanos) <= OwnerOrder.HARMLESS_LAG_NANOS;
        if (!prompt) {
            pingIfAllowed(nowNanos);
        }
        return prompt;
    }

    /** False while large answers may have filled the line since the last pong. A ping is open then. */
    public boolean knowsLag(long nowNanos) {
        boolean ponged = lowestNanos >= 0 && nowNanos - pongedAtNanos <= BETWEEN_PINGS_NANOS;
        if (ponged || !downloads.areRecent(nowNanos) || !offersPings || ended) {
            return true;
        }
        pingUnlessOpen(nowNanos);
        return false;
    }

    /** 0 at a node without pings. */
    public long roundTripNanos() {
        return lowestNanos >= 0 ? lowestNanos : offersPings ? greetingNanos : 0;
    }

    public void ponged(Backlog backlog, long nowNanos) {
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

    /** @param onStream whether the node will answer the call on this stream, even if the client gives it up */
    public void callWaits(long sinceNanos, boolean onStream, long nowNanos) {
        long quietSinceNanos = heardAtNanos - sinceNanos > 0 ? heardAtNanos : sinceNanos;
        if (!greeted || nowNanos - quietSinceNanos < Attempts.PING_AFTER_NANOS) {
            return;
        }
        if (offersPings) {
            pingIfAllowed(nowNanos);
            return;
        }
        if (!isSilent(nowNanos) || quietSinceNanos - silentSinceNanos < 0) {
            silentSinceNanos = quietSinceNanos;
        }
        silent = true;
        answerOwed |= onStream;
    }

    /** As {@link #nanos}, and pings a node that lags, so that it can recover although it gets no calls. */
    public long check(long nowNanos) {
        long lagNanos = nanos(nowNanos);
        if (lagNanos > OwnerOrder.HARMLESS_LAG_NANOS && offersPings) {
            pingIfAllowed(nowNanos);
        }
        return lagNanos;
    }

    public long nanos(long nowNanos) {
        if (pingOpen) {
            return Math.max(lastLagNanos, lagOfPing(nowNanos));
        }
        if (isSilent(nowNanos) && nowNanos - silentSinceNanos >= patienceNanos) {
            return Math.max(SILENT_LAG_NANOS, nowNanos - silentSinceNanos);
        }
        return lastLagNanos;
    }

    private boolean isSilent(long nowNanos) {
        return silent && (answerOwed || nowNanos - silentSinceNanos < PATIENCES_UNTIL_NEXT_CHANCE * patienceNanos);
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
