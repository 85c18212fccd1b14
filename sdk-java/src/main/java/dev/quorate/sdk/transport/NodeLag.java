package dev.quorate.sdk.transport;

import dev.quorate.sdk.attempts.Downloads;
import dev.quorate.sdk.attempts.StreamLag;
import dev.quorate.sdk.routing.OwnerOrder;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The lag of one node: the highest of its streams, since each event loop answers its own pings. While the client connects, it is the time that this has taken.
 * Confined to the client's loop.
 */
public final class NodeLag {
    private static final long GREETING_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final NodeConnection connection;
    private final LoopStreams loopStreams;
    private final Downloads downloads;
    private final long patienceNanos;
    private long connectingSinceNanos;

    NodeLag(NodeConnection connection, LoopStreams loopStreams, Downloads downloads, long patienceNanos) {
        this.downloads = downloads;
        this.connection = connection;
        this.loopStreams = loopStreams;
        this.patienceNanos = patienceNanos;
    }

    void connecting(long nowNanos) {
        connectingSinceNanos = nowNanos;
    }

    /** Returns the lag, and pings the streams that lag, so that the node can recover. */
    public long check(long nowNanos) {
        PipelineStream first = connection.greetedStream();
        if (first == null) {
            return connection.state() == NodeConnection.State.CONNECTING
                    ? Math.max(0, nowNanos - connectingSinceNanos)
                    : 0;
        }
        long lagNanos = first.lag.check(nowNanos);
        for (PipelineStream ofLoop : loopStreams.inUse()) {
            lagNanos = Math.max(lagNanos, ofLoop.lag.check(nowNanos));
        }
        return lagNanos;
    }

    /** Whether a stream has brought no byte for as long as a call waits for one attempt. Unlike lateness, this holds whatever the other nodes do. */
    public boolean isSilent(long nowNanos) {
        long lagNanos = check(nowNanos);
        PipelineStream first = connection.greetedStream();
        if (lagNanos <= OwnerOrder.HARMLESS_LAG_NANOS) {
            return false;
        }
        if (first == null) {
            return lagNanos >= Math.min(patienceNanos, GREETING_PATIENCE_NANOS);
        }
        long silenceNanos = first.lag.silenceNanos(nowNanos);
        for (PipelineStream ofLoop : loopStreams.inUse()) {
            silenceNanos = Math.max(silenceNanos, ofLoop.lag.silenceNanos(nowNanos));
        }
        return silenceNanos >= patienceNanos;
    }

    /** That of the quickest ping; 0 without a connection. */
    public long roundTripNanos() {
        PipelineStream first = connection.greetedStream();
        return first == null ? 0 : first.lag.roundTripNanos();
    }

    /** See {@link StreamLag#isPromptAt}. */
    public boolean isPromptAt(Exchange sent, long thenNanos, long nowNanos) {
        PipelineStream stream = connection.streamBeside(sent);
        return stream == null || stream.lag.isPromptAt(thenNanos, nowNanos);
    }

    /** The exchange has waited at this node since then. Pings the node if it has been quiet too. */
    public void waits(Exchange exchange, long sinceNanos, long nowNanos) {
        PipelineStream first = connection.greetedStream();
        if (exchange.stream != null) {
            exchange.stream.lag.callWaits(sinceNanos, nowNanos);
        } else if (first != null) {
            first.lag.callWaits(sinceNanos, nowNanos);
        }
    }

    /** Whether the stream for this position has not answered lately. A stream that is still to be opened must greet anyway. */
    public boolean isQuiet(long position, long nowNanos) {
        PipelineStream stream = streamFor(position);
        return stream != null && stream.lag.isQuiet(nowNanos, connection.wallMillis());
    }

    /** One ping serves all that ask for it while it is open. */
    public void ping(long position, long nowNanos) {
        PipelineStream stream = streamFor(position);
        if (stream != null) {
            stream.lag.pingUnlessOpen(nowNanos);
        }
    }

    /** See {@link StreamLag#knowsLag}. */
    public boolean knowsLag(long position, long nowNanos) {
        PipelineStream stream = streamFor(position);
        if (stream == null && downloads.areRecent(nowNanos)) {
            connection.connect();
            return false;
        }
        return stream == null || stream.lag.knowsLag(nowNanos);
    }

    /** See {@link StreamLag#mayAnswer}. */
    public boolean mayAnswer(long position, long nowNanos) {
        PipelineStream stream = streamFor(position);
        return stream == null || stream.lag.mayAnswer(nowNanos);
    }

    /** For how long beyond the round trip the exchange's connection has brought no byte, although it owes a message. */
    public long silenceNanos(Exchange exchange, long nowNanos) {
        PipelineStream stream = exchange.wasSent() ? connection.streamBeside(exchange) : streamFor(exchange.position());
        return stream == null ? 0 : stream.lag.silenceNanos(nowNanos);
    }

    /** The same for the stream of this position. */
    public long silenceNanos(long position, long nowNanos) {
        PipelineStream stream = streamFor(position);
        return stream == null ? 0 : stream.lag.silenceNanos(nowNanos);
    }

    private @Nullable PipelineStream streamFor(long position) {
        PipelineStream first = connection.greetedStream();
        return first == null ? null : loopStreams.streamFor(position, first);
    }
}
