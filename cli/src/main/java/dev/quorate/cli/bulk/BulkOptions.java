package dev.quorate.cli.bulk;

import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.terminal.CommandFailure;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** How hard a command on many keys may press the cluster, and how long it waits for nodes. */
public final class BulkOptions {
    /** After a pause, so much of the unused time may be made up for. */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    @Option(names = "--rate", paramLabel = "NUMBER", description = "At most so many keys a second. Default: no limit.")
    private long rate = Long.MAX_VALUE;

    @Option(
            names = "--retries",
            paramLabel = "NUMBER",
            description =
                    "How often a request is repeated if nodes are busy or unreachable. Default: 12, which takes a minute.")
    private int retries = 12;

    private long dueNanos = System.nanoTime();

    /** Checks the options. */
    public Pace pace() {
        CommandFailure.require(rate >= 1, "--rate must be at least 1, not " + rate);
        return Pace.retrying(retries);
    }

    /** For a scan whose pages are written at once: the keys of one second, or 0 for the nodes' default. */
    public int pageKeys() {
        return rate > Integer.MAX_VALUE ? 0 : (int) rate;
    }

    /** Waits until the rate allows one more key. For one thread. */
    public void awaitTurn() throws InterruptedException {
        if (rate != Long.MAX_VALUE) {
            long nowNanos = System.nanoTime();
            dueNanos = nowNanos + Math.max(dueNanos - nowNanos, -BURST_NANOS) + TimeUnit.SECONDS.toNanos(1) / rate;
            TimeUnit.NANOSECONDS.sleep(dueNanos - nowNanos);
        }
    }
}
