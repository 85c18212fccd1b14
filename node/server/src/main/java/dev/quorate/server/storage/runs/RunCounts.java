package dev.quorate.server.storage.runs;

import dev.quorate.core.runtime.Metrics;
import java.util.concurrent.atomic.LongAdder;

/** What the runs of a node have done since its start. Any thread may add. */
public final class RunCounts {
    public final LongAdder flushes = new LongAdder();
    public final LongAdder flushedBytes = new LongAdder();
    public final LongAdder flushStalls = new LongAdder();
    public final LongAdder flushesAtValueFileLimit = new LongAdder();
    public final LongAdder mergedBytes = new LongAdder();
    public final LongAdder merges = new LongAdder();
    public final LongAdder damagedRuns = new LongAdder();
    public final LongAdder lookups = new LongAdder();
    public final LongAdder blocksRead = new LongAdder();
    public final LongAdder valuesRead = new LongAdder();
    public final LongAdder falsePositives = new LongAdder();

    /** Call for one loop only. */
    public void publish(Metrics metrics, RunStore store, Merger merger) {
        metrics.gauge("storage_runs", "Sorted runs", () -> store.root().runCount());
        metrics.gauge(
                "storage_run_file_bytes",
                "Size of all runs and value files",
                () -> store.root().fileBytes());
        metrics.gauge(
                "storage_most_runs_in_range",
                "Runs of the range that has the most; it takes no more than 24",
                () -> store.root().mostRuns());
        metrics.gauge(
                "storage_merges_running",
                "Merges of runs under way",
                () -> merger.running().size());
        metrics.gauge("storage_awaiting_merge_bytes", "Data in runs whose merge is due", merger::awaitingBytes);
        metrics.gauge(
                "storage_value_files",
                "Files of large records; there are no more than 1024",
                () -> store.root().values().runCount());
        metrics.gauge(
                "storage_value_file_bytes",
                "Size of the files of large records",
                () -> store.root().values().fileBytes());
        metrics.total("storage_values_read_total", "Records read from value files", valuesRead::sum);
        metrics.total("storage_flushed_bytes_total", "Data that flushes wrote to runs", flushedBytes::sum);
        metrics.total("storage_flush_stalls_total", "Flushes that had to wait for a merge", flushStalls::sum);
        metrics.total(
                "storage_flushes_at_value_file_limit_total",
                "Flushes that left large records in their run, because the value files were at their limit",
                flushesAtValueFileLimit::sum);
        metrics.total("storage_merged_bytes_total", "Data that merges wrote to runs", mergedBytes::sum);
        metrics.total("storage_runs_damaged_total", "Times that the file of a run was found damaged", damagedRuns::sum);
        metrics.total("storage_merges_total", "Completed merges of runs", merges::sum);
        metrics.total("storage_run_lookups_total", "Keys looked up in the runs", lookups::sum);
        metrics.total("storage_blocks_read_total", "Blocks that look-ups read", blocksRead::sum);
        metrics.total("storage_filter_false_positives_total", "Blocks that look-ups read in vain", falsePositives::sum);
    }
}
