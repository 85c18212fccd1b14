package dev.quorate.server.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Shard;
import dev.quorate.testing.Patience;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TransportErrorsTest {
    private static final String LIBRARY = "io.grpc.Parser";
    private static final String SERVER = NettyEventLoop.class.getName();
    private static final String CORE = Shard.class.getName();

    private final List<Throwable> defects = new CopyOnWriteArrayList<>();
    private final NettyEventLoop loop = new NettyEventLoop("test", defects::add);

    @AfterEach
    void stop() throws Exception {
        loop.stop();
    }

    @Test
    void anErrorOfInputOrOfALibraryIsLoggedAndTheNodeGoesOn() throws Exception {
        try (CapturedLog log = new CapturedLog(TransportErrors.class, loop::isCurrent)) {
            inBothLogs(thrownIn(new StackOverflowError(), SERVER, LIBRARY));
            inBothLogs(thrownIn(new OutOfMemoryError("unable to create native thread"), LIBRARY, SERVER));
            inBothLogs(thrownIn(new UnsatisfiedLinkError("an optional library"), LIBRARY, SERVER));

            assertThat(defects).isEmpty();
            assertThat(log.lines()).hasSizeGreaterThanOrEqualTo(3).allMatch(line -> line.contains("the node goes on"));
        }
    }

    @Test
    void anUnreadablePageAndAnErrorOfTheNodesOwnCodeEndIt() throws Exception {
        for (Error error : List.of(
                thrownIn(new InternalError("a fault occurred in an unsafe memory access"), LIBRARY),
                thrownIn(new StackOverflowError(), LIBRARY, SERVER, CORE),
                thrownIn(new NoClassDefFoundError(), SERVER, LIBRARY),
                thrownIn(new OutOfMemoryError("without a trace")))) {
            defects.clear();
            inBothLogs(error);

            assertThat(defects).hasSizeGreaterThanOrEqualTo(2).containsOnly(error);
        }
    }

    /** As netty reports what a task throws, and as gRPC reports what has ended a connection. */
    private void inBothLogs(Error error) throws Exception {
        loop.group().execute(() -> {
            throw error;
        });
        LogRecord record = new LogRecord(Level.INFO, "Transport failed");
        record.setLoggerName("io.grpc.netty.shaded.io.grpc.netty.NettyServerTransport.connections");
        record.setThrown(new IllegalStateException(error));
        loop.ask(Patience.LIMIT, () -> {
            new ForwardedLog(new SystemClock()).publish(record);
            return true;
        });
    }

    private static Error thrownIn(Error error, String... innermostFirst) {
        error.setStackTrace(Arrays.stream(innermostFirst)
                .map(name -> new StackTraceElement(name, "run", null, 1))
                .toArray(StackTraceElement[]::new));
        return error;
    }
}
