package dev.quorate.server.config;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.hints.HintConfig;
import dev.quorate.core.link.LinkConfig;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.runtime.ScanRates;
import dev.quorate.core.transfer.TransferConfig;
import dev.quorate.server.storage.StorageConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The sections of {@code kvnode.yaml} that may differ between nodes: sizes, times and limits, all of them optional. */
public final class Tuning {
    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    /** What a sibling and an object take beyond keys and values: dots and times, and a context that merges have made long. */
    private static final long SIBLING_OVERHEAD = 256;

    private static final long OBJECT_OVERHEAD = 64 * KIB;

    private static final NodeSettings.RequestLimits LIMIT_DEFAULTS =
            new NodeSettings.RequestLimits(16_384, NodeSettings.RequestLimits.AUTO, 4096, 16_384, 1024, 32 * MIB, true);

    private Tuning() {}

    static StorageConfig storage(YamlSection section, Path directory) {
        StorageConfig defaults = StorageConfig.defaults(directory.resolve("data"));
        Path dir = section.value("dir", defaults.directory(), text -> {
            // A deployment tool without a value writes an empty text. The node would start without its data, in another
            // directory.
            if (text.isBlank()) {
                throw new IllegalArgumentException(
                        "must not be empty; name a directory, or remove the setting to use 'data'");
            }
            return directory.resolve(text).normalize();
        });
        long memoryTable = section.size("memoryTable", defaults.memoryTableBytes(), 4 * KIB, 4 * GIB);
        Duration flushAfter =
                section.duration("flushAfter", defaults.memoryTableAge(), Duration.ofSeconds(1), Duration.ofHours(1));
        long segment = section.size("logSegment", defaults.segmentBytes(), MIB, GIB);
        long queue = section.size("logQueue", defaults.queueBytes(), MIB, GIB);
        long map = section.size("map", defaults.mapBytes(), 0, 16 * 1024 * GIB);
        long reserve = section.size("reserve", defaults.diskReserveBytes(), 0, 1024 * GIB);
        int reservePercent = section.integer("reservePercent", defaults.diskReservePercent(), 0, 90);
        StorageConfig.ReadMode reads = section.choice("reads", defaults.reads(), StorageConfig.ReadMode.class);
        int readThreads = section.integer("readThreads", defaults.readThreads(), 1, 64);
        int migrateTo = section.integer("migrateTo", defaults.migrateTo(), 0, 255);
        section.end();
        try {
            return new StorageConfig(
                    dir,
                    segment,
                    queue,
                    memoryTable,
                    flushAfter,
                    map,
                    reserve,
                    reservePercent,
                    reads,
                    readThreads,
                    defaults.closeTimeout(),
                    migrateTo);
        } catch (IllegalArgumentException contradiction) {
            section.problem("dir", "storage: " + contradiction.getMessage());
            return defaults;
        }
    }

    static ReplicationConfig replication(YamlSection section) {
        ReplicationConfig defaults = ReplicationConfig.DEFAULTS;
        Duration least = Duration.ofMillis(1);
        Duration most = Duration.ofMinutes(5);
        Duration timeout = section.duration("timeout", defaults.defaultTimeout(), least, most);
        Duration maxTimeout = section.duration("maxTimeout", defaults.maxTimeout(), least, most);
        Duration hedgeAfter = section.duration("hedgeAfter", defaults.hedgeAfter(), least, most);
        double hedgeBudget = section.decimal("hedgeBudget", defaults.hedgeBudget(), 0, 1);
        double compare = section.decimal("compareProbability", defaults.compareProbability(), 0, 1);
        int repairs = section.integer("repairsPerSecond", defaults.repairsPerSecond(), 0, 1_000_000);
        Duration standInAfter = section.duration("standInAfter", defaults.standInAfter(), least, most);
        long hintBytes = section.size("hintBytesPerOwner", defaults.hintBytesPerOwner(), 0, 16 * 1024 * GIB);
        int record = (int) section.size("maxRecord", defaults.maxRecordBytes(), 1, MIB);
        int siblings = section.integer("maxSiblings", defaults.maxSiblings(), 2, 32);
        section.end();
        if (maxTimeout.compareTo(timeout) < 0) {
            section.problem("maxTimeout", "replication.maxTimeout is shorter than replication.timeout");
            return defaults;
        }
        return new ReplicationConfig(
                timeout,
                maxTimeout,
                hedgeAfter,
                hedgeBudget,
                compare,
                repairs,
                standInAfter,
                hintBytes,
                record,
                siblings);
    }

    /** A node ends if it has accepted an object that does not fit in its log, so the settings must exclude that. */
    public static Optional<String> roomProblem(StorageConfig storage, ReplicationConfig replication) {
        long siblings = replication.maxSiblings() + 1L;
        long largest = siblings * (replication.maxRecordBytes() + SIBLING_OVERHEAD) + OBJECT_OVERHEAD;
        return largest <= storage.largestBatchBytes()
                ? Optional.empty()
                : Optional.of("storage.logSegment is too small: a key with " + siblings
                        + " siblings of replication.maxRecord has "
                        + largest + " bytes, and one write to such a log at most " + storage.largestBatchBytes()
                        + ". Enlarge logSegment, or lower maxRecord or maxSiblings");
    }

    static HintConfig handoff(YamlSection section) {
        HintConfig defaults = HintConfig.DEFAULTS;
        HintConfig handoff = new HintConfig(
                section.duration("settle", defaults.settle(), Duration.ZERO, Duration.ofHours(1)),
                section.duration("jitter", defaults.jitter(), Duration.ZERO, Duration.ofHours(1)),
                section.integer("keysPerSecond", defaults.keysPerSecond(), 1, 10_000_000),
                section.size("bytesPerSecond", defaults.bytesPerSecond(), MIB, 16 * GIB),
                section.integer("senders", defaults.senders(), 1, 1000),
                section.duration("window", defaults.window(), Duration.ofMinutes(1), Duration.ofDays(365)));
        section.end();
        return handoff;
    }

    static TransferConfig transfer(YamlSection section) {
        TransferConfig defaults = TransferConfig.DEFAULTS;
        TransferConfig transfer = new TransferConfig(
                section.integer("outgoing", defaults.outgoing(), 1, 64),
                section.integer("incoming", defaults.incoming(), 1, 64),
                defaults.forwardTimeout(),
                defaults.callTimeout(),
                defaults.retry(),
                defaults.giveUpAfter(),
                section.duration("purgeDelay", defaults.purgeDelay(), Duration.ZERO, Duration.ofDays(7)),
                defaults.purgePage(),
                defaults.purgePause(),
                section.integer("keysPerSecond", defaults.keysPerSecond(), 1, 10_000_000),
                section.size("bytesPerSecond", defaults.bytesPerSecond(), MIB, 16 * GIB));
        section.end();
        return transfer;
    }

    static AntiEntropyConfig antiEntropy(YamlSection repair, YamlSection recovery) {
        AntiEntropyConfig defaults = AntiEntropyConfig.DEFAULTS;
        AntiEntropyConfig config = new AntiEntropyConfig(
                defaults.enabled(),
                defaults.interval(),
                defaults.settle(),
                defaults.retry(),
                defaults.callTimeout(),
                defaults.sessions(),
                repair.integer("keysPerSecond", defaults.keysPerSecond(), 1000, 10_000_000),
                repair.size("bytesPerSecond", defaults.bytesPerSecond(), MIB, 16 * GIB),
                defaults.scrubPeriod(),
                recovery.integer("keysPerSecond", defaults.recoveryKeysPerSecond(), 1000, 10_000_000),
                recovery.size("bytesPerSecond", defaults.recoveryBytesPerSecond(), MIB, 16 * GIB));
        repair.end();
        recovery.end();
        return config;
    }

    static ScanRates scanRates(YamlSection scan, YamlSection sweep) {
        ScanRates defaults = ScanRates.DEFAULTS;
        ScanRates rates = new ScanRates(
                // At a lower rate, the pages of a few scans would wait for their turn until they time out.
                scan.integer("keysPerSecond", defaults.scanKeysPerSecond(), 10_000, 10_000_000),
                sweep.integer("keysPerSecond", defaults.sweepKeysPerSecond(), 1000, 10_000_000),
                sweep.size("bytesPerSecond", defaults.sweepBytesPerSecond(), MIB, 16 * GIB));
        scan.end();
        sweep.end();
        return rates;
    }

    /** 0 for auto. */
    static long maxChangeLogBytes(YamlSection section) {
        long bytes = section.sizeOrAuto("maxSize", 64 * KIB, 16 * 1024 * GIB);
        section.end();
        return bytes;
    }

    static LinkConfig links(YamlSection section) {
        long bytesPerSecond = section.size("bytesPerSecond", LinkConfig.DEFAULTS.bytesPerSecond(), 64 * KIB, 16 * GIB);
        section.end();
        return LinkConfig.DEFAULTS.withBytesPerSecond(bytesPerSecond);
    }

    static NodeSettings.RequestLimits limits(YamlSection section) {
        NodeSettings.RequestLimits defaults = LIMIT_DEFAULTS;
        NodeSettings.RequestLimits limits = new NodeSettings.RequestLimits(
                section.integer("operations", defaults.operations(), 1, 1_000_000),
                section.sizeOrAuto("operationBytes", MIB, 16 * GIB),
                section.integer("pipelineOperations", defaults.pipelineOperations(), 1, 100_000),
                section.integer("connections", defaults.connections(), 1, 1_000_000),
                section.integer("callsPerConnection", defaults.callsPerConnection(), 1, 100_000),
                section.size("peerQueue", defaults.peerQueueBytes(), MIB, 4 * GIB),
                section.flag("unaryShortcut", defaults.unaryShortcut()));
        section.end();
        return limits;
    }
}
