package dev.quorate.benchmarks.storage;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.cluster.NodeMetrics;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.storage.SessionFigures.SessionMinute;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Writes new keys that live for a minute, and notes after each minute how many of them the node has collected. */
final class SessionTrial {
    private static final String BUCKET = "sessions";

    private SessionTrial() {}

    /** @param rate of puts a second; 0 for as many as the node takes */
    static SessionFigures run(StorageNode node, long minutes, int rate, Consumer<String> progress)
            throws InterruptedException {
        node.cluster().administer("bucket", "create", BUCKET, "--type", "latest", "--ttl", "1m");
        Target target = node.bucket(BUCKET);
        Loads.awaitAnswer(target);
        Load load = rate == 0
                ? Loads.onEveryKey(Operation.PUT, target, 0, Long.MAX_VALUE)
                : new OpenLoop(target, Work.once(Operation.PUT, 0, 1, Long.MAX_VALUE), rate).inBatches();
        List<SessionMinute> all = new ArrayList<>();
        long written = 0;
        load.start();
        try {
            Measurement.Begun begun = Measurement.begin(load, node.cluster().processes());
            for (int minute = 1; minute <= minutes; minute++) {
                Thread.sleep(Duration.ofMinutes(1).toMillis());
                Measurement puts = begun.end();
                // At once, so that the puts during the questions below count too.
                begun = Measurement.begin(load, node.cluster().processes());
                written += puts.operations();
                NodeMetrics metrics = node.cluster().metrics();
                long diskBytes = (long) metrics.sum("storage_disk_in_use_bytes");
                // A node that does not answer has no metrics.
                if (puts.operations() == 0 || diskBytes == 0) {
                    throw new CommandFailure(
                            ExitCode.UNAVAILABLE,
                            format(
                                    "the node stopped serving in minute %d, after %,d sessions%s",
                                    minute, written, puts.failureNote()),
                            "check that its disk has room, or set a lower --rate");
                }
                long collected = (long) metrics.sum("tombstones_collected_total");
                all.add(new SessionMinute(
                        minute,
                        written,
                        collected,
                        diskBytes,
                        puts.throughput(),
                        puts.serverCpuMicros(),
                        puts.p99Micros(),
                        puts.failed()));
                progress.accept(format(
                        "minute %d: %,d written, %,d collected%s", minute, written, collected, puts.failureNote()));
            }
        } finally {
            load.stop();
        }
        return new SessionFigures(all);
    }
}
