package dev.quorate.benchmarks.storage;

import dev.quorate.benchmarks.cluster.DiskUse;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.ClosedLoop;
import dev.quorate.benchmarks.load.KeyGroups;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.PatientTarget;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.WriteOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A single node whose storage is measured. It gets random values through the Java SDK. */
final class StorageNode implements AutoCloseable {
    static final String DEFAULT_BUCKET = "default";

    /** The heap that an installed node has. */
    static final String HEAP = "768m";

    private static final Duration SETTLE_PATIENCE = Duration.ofMinutes(30);
    private static final Duration UNTIL_COMPACTION = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 100;

    private final RunningCluster cluster;
    private final int valueSize;
    private final Duration timeout;
    private final Map<String, Target> buckets = new HashMap<>();

    /** Closing this removes the cluster. */
    StorageNode(RunningCluster cluster, int valueSize, Duration timeout) {
        this.cluster = cluster;
        this.valueSize = valueSize;
        this.timeout = timeout;
    }

    RunningCluster cluster() {
        return cluster;
    }

    /** A get of an absent key counts as the failure MISSING. */
    Target bucket(String name) {
        return buckets.computeIfAbsent(name, absent -> client(name, true));
    }

    /** Creates a bucket of the type latest, whose numbered keys are dealt out to these groups. */
    void createBucket(String name, KeyGroups groups, boolean withSeparator) throws InterruptedException {
        cluster.createLatest(name, withSeparator);
        buckets.put(name, groups.in(client(name, true)));
    }

    private Target client(String bucket, boolean missingIsFailure) {
        return new PipelineTarget(
                cluster.access().sdk(),
                timeout,
                bucket,
                key -> randomValue(),
                missingIsFailure,
                ReadOptions.DEFAULT,
                WriteOptions.DEFAULT);
    }

    private byte[] randomValue() {
        byte[] value = new byte[valueSize];
        ThreadLocalRandom.current().nextBytes(value);
        return value;
    }

    /** The end of a measurement. */
    enum Until {
        /** The last operation has its answer. */
        ANSWERED,
        /** The flushes and merges have ended as well. */
        SETTLED
    }

    Measurement put(String bucket, long first, long endExclusive) throws InterruptedException {
        return put(bucket, first, endExclusive, Until.SETTLED);
    }

    /** Writes each key once. The time of a put includes its refusals for overload. */
    Measurement put(String bucket, long first, long endExclusive, Until until) throws InterruptedException {
        Loads.awaitAnswer(bucket(bucket));
        try (PatientTarget patient = new PatientTarget(bucket(bucket))) {
            return once(Operation.PUT, patient, first, endExclusive, until);
        }
    }

    void get(long first, long endExclusive) throws InterruptedException {
        once(Operation.GET, bucket(DEFAULT_BUCKET), first, endExclusive, Until.SETTLED);
    }

    void getAbsent(long first, long endExclusive) throws InterruptedException {
        try (Target target = client(DEFAULT_BUCKET, false)) {
            Loads.awaitAnswer(target);
            once(Operation.GET, target, first, endExclusive, Until.SETTLED);
        }
    }

    private Measurement once(Operation operation, Target target, long first, long endExclusive, Until until)
            throws InterruptedException {
        ClosedLoop load = Loads.onEveryKey(operation, target, first, endExclusive);
        Measurement.Begun begun = Measurement.begin(load, cluster.processes());
        load.start();
        load.awaitEnd();
        if (until == Until.SETTLED) {
            settle();
        }
        Measurement measured = begun.end();
        if (measured.failed() > 0) {
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE,
                    "the measurement ended because of failures of " + operation + ": " + measured.failures(),
                    "check the free space of the disk, or allow more time with --timeout");
        }
        return measured;
    }

    /** Waits until no flush or merge runs or is due. */
    void settle() throws InterruptedException {
        await("flushes and merges", () -> cluster.metrics().storageRests());
    }

    /** Waits until sweeps have removed so many records, and the node has returned their space by itself. */
    void awaitSweep(long records) throws InterruptedException {
        await("the sweep", () -> metric("sweep_records_removed_total") >= records);
        double sweptLsn = metric("storage_synced_lsn");
        await("the flush", () -> metric("storage_checkpoint_lsn") >= sweptLsn);
        TimeUnit.NANOSECONDS.sleep(UNTIL_COMPACTION.toNanos());
        settle();
    }

    private void await(String work, BooleanSupplier ended) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + SETTLE_PATIENCE.toNanos();
        while (!ended.getAsBoolean()) {
            if (System.nanoTime() > giveUpAtNanos) {
                throw new CommandFailure(
                        ExitCode.DEADLINE,
                        work + " did not end within " + SETTLE_PATIENCE.toMinutes() + " minutes",
                        "check the speed and the free space of the disk");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    double metric(String... names) {
        return cluster.metrics().sum(names);
    }

    /** The folder with all tables, without the log. */
    Path tables() {
        return cluster.data(cluster.nodes().get(0)).resolve("lmdb");
    }

    /** Disk space for each byte of so many keys and their values, without the log and the spare file. */
    double space(long keys) throws InterruptedException {
        long used = DiskUse.tableBytes(cluster.data(cluster.nodes().get(0)))
                .orElseThrow(() -> CommandFailure.precondition("cannot measure the size of " + tables(), "install du"));
        return (double) used / (keys * (BenchKey.sizeBytes() + valueSize));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        buckets.values().forEach(Target::close);
        cluster.close();
    }
}
