package dev.quorate.server.system;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Log lines on the standard error, in code: reading an XML file at every start would take longer than opening the store. Each
 * line names the node. Netty and gRPC log from WARN.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
    private static final String NODE = "node";

    /** Limit for writing the last lines of a process, since the reader of standard error may have stopped. */
    private static final Duration FLUSH_LIMIT = Duration.ofSeconds(1);

    private static volatile @Nullable LogWriter writer;

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        context.putProperty(NODE, "-");
        PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put("escaped", EscapedMessage::new);
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(
                "%d{\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\", UTC} %-5level %property{node} %logger{0}: %escaped%n%rEx");
        encoder.start();
        LogWriter appender = new LogWriter(encoder, standardError());
        appender.setContext(context);
        appender.start();
        writer = appender;
        Runtime.getRuntime().addShutdownHook(new Thread(LogSetup::flush, "log-flush"));
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(appender);
        context.getLogger("io.grpc").setLevel(Level.WARN);
        context.getLogger("io.netty").setLevel(Level.WARN);
        // The debug lines of the S3 client have the headers of requests, with the token of a session, and the stored
        // values.
        context.getLogger("software.amazon").setLevel(Level.ERROR);
        context.getLogger("org.apache.hc").setLevel(Level.ERROR);
        EscalatedErrors errors = new EscalatedErrors();
        errors.setContext(context);
        errors.start();
        context.getLogger("io.grpc").addAppender(errors);
        // It warns on a machine without a hardware address, which only the names of channels would use.
        context.getLogger("io.grpc.netty.shaded.io.netty.util.internal.MacAddressUtil")
                .setLevel(Level.ERROR);
        // Whatever logging.level says.
        context.getLogger("audit").setLevel(Level.INFO);
        ForwardedLog.install();
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /**
     * Not {@code System.err}, since other threads would wait for its lock while the log waits for a reader. Only a program that replaces that stream to
     * collect the lines, as a test runner does, asks for it.
     */
    private static OutputStream standardError() {
        return Boolean.getBoolean("quorate.log.toSystemErr") ? System.err : new FileOutputStream(FileDescriptor.err);
    }

    /** From here on lines carry the node's id, and those below the level are left out. */
    public static void nodeIs(String node, String level) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.putProperty(NODE, node);
            context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.toLevel(level, Level.INFO));
        }
    }

    /** Waits a moment until all lines are written. Before a process halts, which runs no hooks. */
    public static void flush() {
        LogWriter current = writer;
        if (current != null) {
            current.flush(FLUSH_LIMIT);
        }
    }

    /** Lines that were lost because standard error was written too slowly. */
    public static long lostLines() {
        LogWriter current = writer;
        return current == null ? 0 : current.lostLines();
    }

    /** Netty only logs what its own tasks and listeners throw, so its log is the one place where the node can learn of that. */
    private static final class EscalatedErrors extends UnsynchronizedAppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getThrowableProxy() instanceof ThrowableProxy thrown) {
                TransportErrors.examine(thrown.getThrowable());
            }
        }
    }

    /** The message with its control characters written out, so that no key, name or address can forge a line of the log. */
    static final class EscapedMessage extends ClassicConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return escape(String.valueOf(event.getFormattedMessage()));
        }

        static String escape(String text) {
            StringBuilder escaped = new StringBuilder(text.length());
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                // C0, DEL and C1, and the line separators that some viewers honour.
                boolean control = c < 0x20 || (c >= 0x7f && c < 0xa0) || c == '\u2028' || c == '\u2029';
                if (control) {
                    escaped.append(c == '\n' ? "\\n" : "\\u" + HexFormat.of().toHexDigits(c));
                } else {
                    escaped.append(c);
                }
            }
            return escaped.toString();
        }
    }
}
