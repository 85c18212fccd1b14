package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.cluster.ReplicaComparison;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.ClosedLoop;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.PatientTarget;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.WriteOptions;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Writes the numbered keys of the default bucket in their order, and looks for them on the replicas. */
final class WrittenKeys {
    /** So many that the nodes send and sync large batches. */
    private static final int IN_FLIGHT = 1_024;

    /** A batch with a failure is written again, so a stall does not end a long fill. */
    private static final long BATCH_KEYS = 250_000;

    private static final int MOST_ATTEMPTS = 5;
    private static final int SAMPLE = 100;

    private final RunningCluster cluster;
    private final DataPlan plan;
    private final Consumer<String> progress;
    private long count;

    WrittenKeys(RunningCluster cluster, DataPlan plan, Consumer<String> progress) {
        this.cluster = cluster;
        this.plan = plan;
        this.progress = progress;
    }

    long count() {
        return count;
    }

    /** @param replicas that must acknowledge each key. If all do, none can fall behind */
    void writeUpTo(long endExclusive, int replicas) throws InterruptedException {
        byte[] value = LoadOptions.value(plan.valueSize());
        WriteOptions options = WriteOptions.DEFAULT.withW(replicas).withCarryContext(false);
        try (Target sdk = new PipelineTarget(
                        cluster.access().sdk(),
                        plan.timeout(),
                        "default",
                        key -> value,
                        false,
                        ReadOptions.DEFAULT,
                        options);
                Target patient = new PatientTarget(sdk)) {
            while (count < endExclusive) {
                long keys = Math.min(BATCH_KEYS, endExclusive - count);
                long beganNanos = System.nanoTime();
                write(patient, count + keys);
                count += keys;
                if (keys == BATCH_KEYS) {
                    progress.accept(format(
                            "%,d keys are written, %,.0f a second",
                            count, keys * 1e9 / (System.nanoTime() - beganNanos)));
                }
            }
        }
    }

    private void write(Target target, long endExclusive) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            ClosedLoop loop = Loads.onEveryKey(Operation.PUT, target, count, endExclusive, IN_FLIGHT);
            loop.start();
            loop.awaitEnd();
            SortedMap<String, Long> failures = loop.recording().take().failures();
            if (failures.isEmpty()) {
                return;
            }
            if (attempt == MOST_ATTEMPTS) {
                throw new CommandFailure(
                        ExitCode.UNAVAILABLE,
                        format(
                                "not all keys from %,d on could be written in %d attempts: %s",
                                count, attempt, failures),
                        "allow more time with --timeout");
            }
            progress.accept(format("writing the keys from %,d on again, because of %s", count, failures));
        }
    }

    /** Some of the keys from that one on. They are the same as long as no key is added. */
    List<Long> sample(long first) {
        return new SplittableRandom(1)
                .longs(SAMPLE, first, count)
                .distinct()
                .boxed()
                .toList();
    }

    /** How many of these keys an owner lacks. Looking does not repair them. */
    long lacking(List<Long> keys) {
        return ReplicaComparison.lacking(cluster.asAdmin(cluster.nodes().get(0).adminAddress()), keys)
                .size();
    }
}
