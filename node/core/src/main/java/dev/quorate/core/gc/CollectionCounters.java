package dev.quorate.core.gc;

import dev.quorate.core.runtime.Metrics;

/** What the runs of one shard count. */
record CollectionCounters(
        Metrics.Counter postponed,
        Metrics.Counter repeated,
        Metrics.Counter expiredPolls,
        Metrics.Counter scratchBytes,
        Metrics.Counter scratchFailures) {
    static CollectionCounters of(Metrics metrics) {
        return new CollectionCounters(
                metrics.counter("tombstones_postponed_total", "Keys that a collection left for the next one"),
                metrics.counter(
                        "tombstones_questions_repeated_total",
                        "Polls of a member and rounds of probes that collections repeated because a member was away"),
                metrics.counter(
                        "tombstones_polls_expired_total",
                        "Polls of collections that a member did not answer within four minutes"),
                metrics.counter(
                        "tombstones_scratch_bytes_total", "Bytes that large collections wrote to scratch files"),
                metrics.counter("tombstones_scratch_failures_total", "Failed writes and reads of those files"));
    }
}
