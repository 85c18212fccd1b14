package dev.quorate.server.system;

import dev.quorate.core.runtime.Watched;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Judges an {@link Error} that netty or gRPC has caught. They catch whatever the node's code throws in their callbacks, and that must end the process. But an error
 * of their own, or a parser's overflow of the stack, concerns only one call or connection. If it ended the process, one client could end every node.
 */
public final class TransportErrors {
    private static final Logger LOG = LoggerFactory.getLogger(TransportErrors.class);
    private static final LogRateLimits TRACES = new LogRateLimits(new SystemClock());

    private static final String OWN_CODE = "dev.quorate.";
    private static final String CORE = "dev.quorate.core.";

    private TransportErrors() {}

    /** Does nothing unless an error is among the causes. One that does not end the process is logged. */
    public static void examine(@Nullable Throwable failure) {
        Error error = Watched.errorIn(failure);
        if (error == null) {
            return;
        }
        if (concernsTheNode(error)) {
            NettyEventLoop.escalate(error);
        } else if (TRACES.permits(error.getClass())) {
            LOG.error("a call or connection failed because of an error, and the node goes on", error);
        }
    }

    private static boolean concernsTheNode(Error error) {
        List<String> classes = Arrays.stream(error.getStackTrace())
                // Without the frames of the JDK, which alone has modules.
                .filter(frame -> frame.getModuleName() == null)
                .map(StackTraceElement::getClassName)
                .toList();
        // Java reports an unreadable page of a mapped file wherever the thread is by then. An interrupted step of core
        // leaves its state wrong.
        if (error instanceof InternalError
                || classes.isEmpty()
                || classes.stream().anyMatch(name -> name.startsWith(CORE))) {
            return true;
        }
        // A full heap ends the JVM by its options, and full direct memory ends it in SocketBuffers.
        boolean byInputOrLoad = error instanceof StackOverflowError || error instanceof OutOfMemoryError;
        return !byInputOrLoad && classes.get(0).startsWith(OWN_CODE);
    }
}
