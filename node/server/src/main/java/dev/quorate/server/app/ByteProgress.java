package dev.quorate.server.app;

import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** Prints a line every few seconds while a long step goes through files. Any thread may report further bytes. */
final class ByteProgress implements LongConsumer {
    private static final long BETWEEN_LINES_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long BETWEEN_LOOKS_BYTES = 1 << 20;

    private final String verb;
    private final long totalBytes;
    private final PrintWriter out;
    private final long beganNanos = System.nanoTime();
    private long printedNanos = beganNanos;
    private long doneBytes;
    private long lookedAtBytes;

    ByteProgress(String verb, long totalBytes, PrintWriter out) {
        this.verb = verb;
        this.totalBytes = totalBytes;
        this.out = out;
    }

    @Override
    public synchronized void accept(long bytes) {
        doneBytes += bytes;
        if (doneBytes - lookedAtBytes < BETWEEN_LOOKS_BYTES) {
            return;
        }
        lookedAtBytes = doneBytes;
        long nanos = System.nanoTime();
        if (nanos - printedNanos >= BETWEEN_LINES_NANOS) {
            printedNanos = nanos;
            out.println(line(nanos - beganNanos));
            out.flush();
        }
    }

    synchronized String line(long elapsedNanos) {
        double leftSeconds = elapsedNanos / 1e9 * Math.max(0, totalBytes - doneBytes) / Math.max(1, doneBytes);
        return verb + " " + (doneBytes >> 20) + " of " + (totalBytes >> 20) + " MiB; about " + Math.round(leftSeconds)
                + " s are left";
    }
}
