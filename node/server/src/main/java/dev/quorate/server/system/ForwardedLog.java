package dev.quorate.server.system;

import dev.quorate.core.runtime.Clock;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards log lines of gRPC, which uses java.util.logging. Most are about mistakes of a client or peer, which may happen thousands of times a second. Of
 * each kind, one line is logged now and then, with the number of those left out.
 */
final class ForwardedLog extends Handler {
    /** Only here does gRPC tell of the exception that has ended a connection. The field keeps the logger, and so its level, from being collected. */
    private static final Logger CONNECTIONS =
            Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerTransport.connections");

    /** By logger and exception. */
    private final LogRateLimits kinds;

    ForwardedLog(Clock clock) {
        this.kinds = new LogRateLimits(clock);
    }

    /** Replaces the handlers of java.util.logging. */
    static void install() {
        Logger root = LogManager.getLogManager().getLogger("");
        for (Handler handler : root.getHandlers()) {
            root.removeHandler(handler);
        }
        root.setLevel(Level.WARNING);
        CONNECTIONS.setLevel(Level.INFO);
        root.addHandler(new ForwardedLog(new SystemClock()));
    }

    @Override
    public void publish(LogRecord record) {
        Throwable thrown = record.getThrown();
        TransportErrors.examine(thrown);
        if (CONNECTIONS.getName().equals(record.getLoggerName())) {
            return;
        }
        if (thrown instanceof Http2Exception.StreamException stream && stream.error() == Http2Error.STREAM_CLOSED) {
            // A client cancelled a call before its answer. With a slow node, thousands a second do that, and logging
            // would make it slower.
            return;
        }
        String name = String.valueOf(record.getLoggerName());
        String message = String.valueOf(record.getMessage());
        long heldBack = kinds.heldBackBefore(thrown == null ? name + message : name + thrown.getClass());
        if (heldBack < 0) {
            return;
        }
        String more = heldBack == 0 ? "" : " (and " + heldBack + " more of its kind since the last line)";
        org.slf4j.Logger logger = LoggerFactory.getLogger(name);
        if (record.getLevel().intValue() >= Level.SEVERE.intValue()) {
            logger.error(message + more, thrown);
        } else if (thrown == null) {
            logger.warn(message + more);
        } else {
            // The place in gRPC's code does not help.
            logger.warn(message + ": " + thrown + more);
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
