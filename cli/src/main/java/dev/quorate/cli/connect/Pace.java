package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.ByteRate;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Quantities;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How hard a backup or restore may press the cluster: its options, the waits that keep the limit, and the waits for nodes that are busy or restart. */
public final class Pace {
    private static final long FIRST_PAUSE_MILLIS = 250;
    private static final long LONGEST_PAUSE_MILLIS = 8_000;

    @Option(
            names = "--limit",
            paramLabel = "BYTES",
            description = "Bytes per second before compression, for example 50MiB. Default: no limit.")
    private @Nullable String limit;

    @Option(
            names = "--parallel",
            paramLabel = "NUMBER",
            description = "Requests at the same time, 1 to 16. Default: 4.")
    private int parallel = 4;

    @Option(
            names = "--retries",
            paramLabel = "NUMBER",
            description =
                    "How often a request is repeated if nodes are busy or unreachable. Default: 12, which takes a minute.")
    private int retries = 12;

    private long bytesPerSecond;
    private long paidUntilNanos = System.nanoTime();
    private final AtomicLong repeated = new AtomicLong();

    /** A request, which is safe to repeat. */
    public interface Request<T> {
        T send() throws InterruptedException;
    }

    /** For a command with options of its own, which needs only the retries. */
    public static Pace retrying(int retries) {
        CommandFailure.require(retries >= 0, "--retries must not be negative");
        Pace pace = new Pace();
        pace.retries = retries;
        return pace;
    }

    /**
     * Checks the options.
     *
     * @return how many requests may run at the same time
     */
    public int threads(int most) {
        CommandFailure.require(
                parallel >= 1 && parallel <= most, "--parallel must be 1 to " + most + ", not " + parallel);
        CommandFailure.require(retries >= 0, "--retries must not be negative");
        bytesPerSecond = limit == null ? 0 : ByteRate.parse(limit, "50MiB");
        return parallel;
    }

    /** Waits as long as these bytes take at the limit, after those of the other threads. */
    public void spend(long bytes) throws InterruptedException {
        if (bytesPerSecond > 0) {
            TimeUnit.NANOSECONDS.sleep(reserve(bytes) - System.nanoTime());
        }
    }

    /** The time that the request itself took counts, up to a second. */
    private synchronized long reserve(long bytes) {
        long earliestNanos = System.nanoTime() - TimeUnit.SECONDS.toNanos(1);
        paidUntilNanos = (paidUntilNanos - earliestNanos > 0 ? paidUntilNanos : earliestNanos)
                + (long) (1e9 * bytes / bytesPerSecond);
        return paidUntilNanos;
    }

    public <T> T patiently(Request<T> request) throws InterruptedException {
        long pauseMillis = FIRST_PAUSE_MILLIS;
        for (int retry = 0; ; retry++) {
            try {
                return request.send();
            } catch (CommandFailure failure) {
                ExitCode code = failure.exitCode();
                if (retry == retries
                        || !(code == ExitCode.UNAVAILABLE
                                || code == ExitCode.DEADLINE
                                || code == ExitCode.CANNOT_CONNECT)) {
                    throw failure;
                }
            }
            repeated.incrementAndGet();
            Thread.sleep(pauseMillis);
            pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
        }
    }

    /** For the end of a line of progress. */
    public String remark() {
        return repeated.get() == 0 ? "" : "; " + Quantities.count(repeated.get(), "request") + " repeated";
    }
}
