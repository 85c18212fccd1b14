package dev.quorate.server.tls;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends a connection when its certificate expires. Some time before, it makes the caller connect again, which shows a renewed certificate. That time is
 * random, so that a node does not lose all its peers at once. Confined to the connection's loop.
 */
final class ConnectionExpiry {
    private static final Duration LONGEST_NOTICE = Duration.ofHours(1);

    /** Else a caller whose certificate is not renewed would connect ever more often. */
    private static final Duration SHORTEST_NOTICE = Duration.ofSeconds(1);

    private final Channel channel;
    private final AcceptedConnection connection;
    private final Instant end;
    private final InstantSource time;
    private final Duration longestWait;
    private Instant due;
    private @Nullable Future<?> timer;

    private ConnectionExpiry(Channel channel, AcceptedConnection connection, Instant end, CurrentTls tls) {
        this.channel = channel;
        this.connection = connection;
        this.end = end;
        this.time = () -> tls.time().earliestFor(connection.port);
        this.longestWait = tls.clock().expiryInterval();
        long noticeMillis = Math.min(millisUntil(end) / 5, LONGEST_NOTICE.toMillis());
        this.due = noticeMillis < SHORTEST_NOTICE.toMillis()
                ? end
                : end.minusMillis(ThreadLocalRandom.current().nextLong(noticeMillis / 2, noticeMillis));
    }

    static void watch(Channel channel, AcceptedConnection connection, Instant end, CurrentTls tls) {
        ConnectionExpiry expiry = new ConnectionExpiry(channel, connection, end, tls);
        expiry.schedule();
        var unused = channel.closeFuture().addListener(closed -> expiry.cancel());
    }

    private void look() {
        if (millisUntil(due) > 0) {
            schedule();
        } else if (due.equals(end)) {
            connection.close();
        } else {
            due = end;
            schedule();
            // gRPC sends GOAWAY, and lets the calls under way finish. A peer then moves its requests to a new stream.
            var unused = channel.close();
        }
    }

    private void schedule() {
        timer = channel.eventLoop()
                .schedule(this::look, Math.min(millisUntil(due), longestWait.toMillis()), TimeUnit.MILLISECONDS);
    }

    private void cancel() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private long millisUntil(Instant moment) {
        return moment.toEpochMilli() - time.millis();
    }
}
