package dev.quorate.server.access;

import dev.quorate.server.system.Daemons;
import dev.quorate.server.system.LogRateLimit;
import dev.quorate.server.system.SystemClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends lines to a file, beside the event loop. It opens the file for each line, so a rotation needs no signal. A line that cannot be written
 * goes to the node's log instead: a full disk must neither lose it nor keep an operator from repairing the cluster.
 */
public final class AuditFile implements Consumer<String>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);
    private static final int QUEUE_LINES = 1024;
    private static final int IDLE_SECONDS = 60;
    private static final int CLOSE_SECONDS = 2;

    private final Path file;
    private final Consumer<String> otherwise;
    private final ThreadPoolExecutor writer =
            Daemons.pool("audit", 1, IDLE_SECONDS, new ArrayBlockingQueue<>(QUEUE_LINES));
    private final LogRateLimit warnings = new LogRateLimit(new SystemClock(), Duration.ofSeconds(10));
    private final AtomicLong diverted = new AtomicLong();

    /** @throws IOException if the file cannot be written now */
    public AuditFile(Path file, Consumer<String> otherwise) throws IOException {
        this.file = file;
        this.otherwise = otherwise;
        try {
            append("");
        } catch (IOException refused) {
            throw new IOException(
                    "cannot append to " + file + " (logging.audit): " + refused
                            + ": create its folder, and let the node's user write there",
                    refused);
        }
    }

    @Override
    public void accept(String line) {
        try {
            writer.execute(() -> {
                try {
                    append(line + "\n");
                } catch (IOException failed) {
                    divert(line, failed.toString());
                }
            });
        } catch (RejectedExecutionException full) {
            divert(line, writer.isShutdown() ? "the node stops" : QUEUE_LINES + " lines wait for it");
        }
    }

    /** Lines that went to the log instead. */
    public long divertedLines() {
        return diverted.get();
    }

    private void append(String text) throws IOException {
        try (FileChannel out = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")))) {
            for (ByteBuffer bytes = StandardCharsets.UTF_8.encode(text); bytes.hasRemaining(); ) {
                out.write(bytes);
            }
        }
    }

    private synchronized void divert(String line, String why) {
        diverted.incrementAndGet();
        if (warnings.permits()) {
            LOG.warn("cannot append to {} (logging.audit): {}. Audit lines go to this log meanwhile", file, why);
        }
        otherwise.accept(line);
    }

    /** Waits a moment for the last lines. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            var unused = writer.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
