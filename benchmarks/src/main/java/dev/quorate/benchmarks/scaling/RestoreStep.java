package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.cluster.ReplicaComparison;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.scaling.DataReport.Row;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.local.ProcStat;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Consistency;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ScanOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Restores all nodes beside the idle original, from files that they must copy. It compares that with copying and summing the same files, and with a second
 * start of the restored nodes. Both sides find their files in the page cache, as far as it holds them.
 */
final class RestoreStep {
    /** The keys are counted in one of so many ranges of hashes. */
    private static final int HASH_RANGES = 64;

    /** The user and system time of the children that have ended, among the fields of {@code /proc/self/stat} after the name. */
    private static final int CHILDREN_TICKS = 13;

    /** Fills the data directories of a new cluster, and starts no node. */
    interface Restorer {
        RunningCluster restore(RunningCluster original, List<Path> parts) throws IOException, InterruptedException;
    }

    private final DataPlan plan;
    private final RunningCluster original;
    private final SnapshotSteps snapshots;
    private final WrittenKeys keys;
    private final Restorer restorer;
    private final DataReport report;

    RestoreStep(
            DataPlan plan,
            RunningCluster original,
            SnapshotSteps snapshots,
            WrittenKeys keys,
            Restorer restorer,
            DataReport report) {
        this.plan = plan;
        this.original = original;
        this.snapshots = snapshots;
        this.keys = keys;
        this.restorer = restorer;
        this.report = report;
    }

    /** A failure leaves the original as it is, so it does not end the run. */
    void measure() throws IOException, InterruptedException {
        String name = snapshots.create();
        // In the folders of the nodes, which an interrupt removes.
        List<Path> folders = original.nodes().stream()
                .map(node -> original.folder().nodeFolder(node).resolve("fetched"))
                .toList();
        try (PartCopies copies = new PartCopies(folders)) {
            copy(snapshots.parts(name), copies);
            restore(copies);
            snapshots.checkAndRemove(name);
        } catch (CommandFailure failure) {
            report.doubt("the restore has failed: " + failure.text());
        }
    }

    private void copy(List<Path> parts, PartCopies copies) throws IOException, InterruptedException {
        long cpuNanos = Measurement.clientCpuNanos();
        long beganNanos = System.nanoTime();
        copies.copyAndSum(parts);
        report.add(Row.COPY, cost(beganNanos, (Measurement.clientCpuNanos() - cpuNanos) / 1000));
        report.say(format("the parts have %,.0f MB together", copies.bytes() / 1e6));
        copies.forbidLinks();
    }

    private void restore(PartCopies copies) throws IOException, InterruptedException {
        long cpuMicros = endedChildrenCpuMicros();
        long beganNanos = System.nanoTime();
        try (RunningCluster restored = restorer.restore(original, copies.folders())) {
            report.add(Row.RESTORE_FILES, cost(beganNanos, endedChildrenCpuMicros() - cpuMicros));
            report.expectExactly("files that the restore has linked", copies.linked(), 0);
            start(restored, Row.RESTORED_START);
            report.expectExactly(
                    "keys in a range of hashes after the restore", countRange(restored), countRange(original));
            restored.stop();
            start(restored, Row.START);
        }
    }

    /** Until strict reads work. */
    private void start(RunningCluster cluster, Row row) throws IOException, InterruptedException {
        List<Long> sample = keys.sample(0);
        long beganNanos = System.nanoTime();
        // It returns when a quorum answers reads through every node.
        cluster.startAgain();
        long cpuMicros = cluster.processes().cpuMicros();
        report.add(row, cost(beganNanos, cpuMicros, cluster.processes().compilerCpuMicros()));
        Endpoint admin = cluster.asAdmin(cluster.nodes().get(0).adminAddress());
        report.expectExactly(
                "sampled keys that a restored node lacks",
                ReplicaComparison.lacking(admin, sample).size(),
                0);
    }

    /** By strict reads of all replicas. The restored cluster has the hashes of the original. */
    private long countRange(RunningCluster cluster) {
        ScanOptions range =
                ScanOptions.DEFAULT.withPart(0, HASH_RANGES).withKeysOnly(true).withConsistency(Consistency.ALL);
        try (QuorateClient client = cluster.access()
                .sdk()
                .requestTimeout(PipelineTarget.bounded(plan.timeout()))
                .build()) {
            return client.bucket("default", Codec.of(value -> value, bytes -> bytes)).scan(range).stream()
                    .count();
        } catch (QuorateException failure) {
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE,
                    "cannot count the keys: " + failure.getMessage(),
                    "allow more time with --timeout",
                    failure);
        }
    }

    private StepCost cost(long beganNanos, long cpuMicros) {
        return cost(beganNanos, cpuMicros, 0);
    }

    private StepCost cost(long beganNanos, long cpuMicros, long compilerMicros) {
        return new StepCost(keys.count(), (System.nanoTime() - beganNanos) / 1e9, cpuMicros, compilerMicros, 0);
    }

    /** 0 on a system that does not tell. */
    private static long endedChildrenCpuMicros() throws IOException {
        Path file = Path.of("/proc/self/stat");
        if (Files.notExists(file)) {
            return 0;
        }
        String text = Files.readString(file);
        String[] fields = text.substring(text.lastIndexOf(')') + 2).split(" ", -1);
        long ticks = Long.parseLong(fields[CHILDREN_TICKS]) + Long.parseLong(fields[CHILDREN_TICKS + 1]);
        return ticks * TimeUnit.SECONDS.toMicros(1) / ProcStat.TICKS_PER_SECOND;
    }
}
