package dev.quorate.gateway.server;

import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The log of a gateway. A thread of its own writes the lines, so a reader that stalls stops no client. Lines that find the queue full are dropped and counted.
 * Thread-safe.
 */
public final class Log implements Consumer<String>, AutoCloseable {
    static final int MAX_WAITING_LINES = 1024;

    private static final long MAX_FLUSH_SECONDS = 2;

    private final Consumer<String> output;
    private final AtomicLong dropped = new AtomicLong();
    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING_LINES),
            new DefaultThreadFactory("log", true));

    /** Of the dropped lines. Confined to the writer. */
    private long reported;

    /** @param output takes whole lines that begin with their time, and may block */
    public Log(Consumer<String> output) {
        this.output = output;
    }

    /** Never blocks. */
    @Override
    public void accept(String line) {
        String timed = timed(line);
        try {
            writer.execute(() -> write(timed));
        } catch (RejectedExecutionException full) {
            dropped.incrementAndGet();
        }
    }

    public long droppedLines() {
        return dropped.get();
    }

    /** Waits up to two seconds until the lines are written, so it is not for the loop. */
    public void flush() {
        try {
            writer.submit(this::reportDropped).get(MAX_FLUSH_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (RejectedExecutionException | ExecutionException | TimeoutException stalled) {
            // The process has to start or end all the same.
        }
    }

    /** Flushes first. */
    @Override
    public void close() {
        flush();
        writer.shutdown();
    }

    private void write(String line) {
        output.accept(line);
        if (writer.getQueue().isEmpty()) {
            reportDropped();
        }
    }

    private void reportDropped() {
        long count = dropped.get() - reported;
        reported += count;
        if (count > 0) {
            output.accept(
                    timed("warning: " + count + " lines of this log were dropped, because its reader had stalled"));
        }
    }

    private static String timed(String line) {
        return Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + line;
    }
}
