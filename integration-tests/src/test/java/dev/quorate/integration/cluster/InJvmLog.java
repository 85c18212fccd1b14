package dev.quorate.integration.cluster;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import dev.quorate.cli.Kvctl;
import dev.quorate.server.system.SocketBuffers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.LoggerFactory;

/**
 * Gives each node in this JVM a log file of its own. A line belongs to the node whose threads started the thread that logs it. All other lines go on to
 * standard error.
 */
final class InJvmLog extends Filter<ILoggingEvent> {
    private static final InheritableThreadLocal<Path> FILE = new InheritableThreadLocal<>();

    static {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.getLogger(Logger.ROOT_LOGGER_NAME).iteratorForAppenders().next().addFilter(new InJvmLog(context));
        logGrpcAsANodeDoes();
    }

    private final PatternLayout layout = new PatternLayout();

    private InJvmLog(LoggerContext context) {
        layout.setContext(context);
        layout.setPattern("%d{\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\", UTC} %-5level %logger{0}: %escaped%n%rEx");
        layout.start();
    }

    /** The class of kvctl switches the log of gRPC off when it is loaded, which would hide such lines of the nodes. */
    private static void logGrpcAsANodeDoes() {
        try {
            Class.forName(Kvctl.class.getName());
        } catch (ClassNotFoundException impossible) {
            throw new AssertionError(impossible);
        }
        java.util.logging.Logger.getLogger("io.grpc").setLevel(null);
    }

    /** For the calling thread, and all threads that descend from it. */
    static void directTo(Path file) {
        FILE.set(file);
    }

    @Override
    public FilterReply decide(ILoggingEvent event) {
        Path file = FILE.get();
        if (file == null || isLeakOfAClient(event)) {
            return FilterReply.NEUTRAL;
        }
        try {
            Files.writeString(file, layout.doLayout(event), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            return FilterReply.DENY;
        } catch (IOException folderDeleted) {
            // A thread of a library has outlived the node that started it.
            return FilterReply.NEUTRAL;
        }
    }

    /**
     * Whichever thread opens the next channel or takes the next buffer reports those that any other has lost, also in an earlier test. The report of a
     * buffer names its allocator, and the sockets of nodes have their own.
     */
    private static boolean isLeakOfAClient(ILoggingEvent event) {
        return event.getLoggerName().endsWith("ManagedChannelOrphanWrapper")
                || event.getLoggerName().endsWith("ResourceLeakDetector")
                        && !event.getFormattedMessage().contains(SocketBuffers.class.getName());
    }
}
