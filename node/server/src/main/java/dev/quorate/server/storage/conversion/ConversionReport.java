package dev.quorate.server.storage.conversion;

import dev.quorate.core.runtime.Metrics;
import dev.quorate.server.storage.StorageStats.ConversionProgress;
import dev.quorate.server.storage.lmdb.LmdbTables;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells operators how far the conversion is: in the log, the metrics and the status. Any thread may call. */
public final class ConversionReport {
    private static final Logger LOG = LoggerFactory.getLogger(Conversion.class);

    private final LmdbTables tables;
    private volatile @Nullable ConversionProgress progress;

    ConversionReport(LmdbTables tables) {
        this.tables = tables;
    }

    /** Null unless a conversion waits or is under way. Cheap. */
    public @Nullable ConversionProgress progress() {
        return progress;
    }

    public void publish(Metrics metrics) {
        metrics.gauge(
                "storage_only_runs",
                "1 once all records are in sorted runs, 0 before and during the conversion",
                () -> tables.usesRuns() && tables.isTreeEmpty() ? 1 : 0);
        metrics.gauge(
                "storage_conversion_bytes",
                "Size of the B-tree that is being converted to sorted runs; 0 afterwards",
                () -> figure(ConversionProgress::totalBytes));
        metrics.gauge(
                "storage_conversion_done_bytes",
                "The part of that B-tree that is converted",
                () -> figure(ConversionProgress::convertedBytes));
    }

    private long figure(ToLongFunction<ConversionProgress> part) {
        ConversionProgress now = progress;
        return now == null ? 0 : part.applyAsLong(now);
    }

    /** @param missingBytes of free disk for the next step */
    synchronized void update(long convertedBytes, long totalBytes, long missingBytes) {
        ConversionProgress before = progress;
        boolean waited = before != null && !before.waitsFor().isEmpty();
        String waitsFor = missingBytes == 0
                ? ""
                : "the disk of " + tables.file() + " lacks " + mib(missingBytes)
                        + " MiB for the conversion to sorted runs. All records stay readable. Next: free or add that much space, and the conversion continues by itself";
        progress = new ConversionProgress(convertedBytes, totalBytes, waitsFor);
        if (missingBytes > 0) {
            if (!waited) {
                LOG.warn("{}", waitsFor);
            }
        } else if (before == null
                || waited
                || 10 * before.convertedBytes() / totalBytes != 10 * convertedBytes / totalBytes) {
            LOG.info(
                    "converting the records to sorted runs: {} % of {} MiB",
                    100 * convertedBytes / totalBytes, mib(totalBytes));
        }
    }

    synchronized void finished() {
        ConversionProgress before = progress;
        if (before != null) {
            LOG.info(
                    "converted {} MiB of records to sorted runs; the data now takes {} MiB",
                    mib(before.totalBytes()),
                    mib(tables.usedBytes()));
        }
        progress = null;
    }

    private static long mib(long bytes) {
        return (bytes + (1 << 20) - 1) >> 20;
    }
}
