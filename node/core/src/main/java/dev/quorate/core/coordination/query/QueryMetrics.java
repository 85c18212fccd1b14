package dev.quorate.core.coordination.query;

import dev.quorate.core.runtime.Metrics;

/** What a coordinator counts of queries. The counters named {@code endedBy} say which bound has ended a page before the end of its range. */
record QueryMetrics(
        Metrics.Counter pages,
        Metrics.Counter keysReturned,
        Metrics.Counter steps,
        Metrics.Counter spanSteps,
        Metrics.Counter spanStepsDiffering,
        Metrics.Counter retries,
        Metrics.Counter hedges,
        Metrics.Counter hedgesRefused,
        Metrics.Counter gets,
        Metrics.Counter stepsEndedByGets,
        Metrics.Counter refusedForSize,
        Metrics.Counter endedByLimit,
        Metrics.Counter endedByBytes,
        Metrics.Counter endedByTime,
        Metrics.Counter endedByEntries,
        Metrics.Counter endedByFailure) {
    static QueryMetrics in(Metrics metrics) {
        return new QueryMetrics(
                metrics.counter("query_pages_total", "Pages of queries coordinated"),
                metrics.counter("query_keys_returned_total", "Keys that queries returned"),
                metrics.counter("query_steps_total", "Rounds in which queries asked the owners"),
                metrics.counter("query_span_steps_total", "Rounds in which queries asked the owners for summaries"),
                metrics.counter(
                        "query_span_steps_differing_total", "Rounds of queries in which the owners' summaries parted"),
                metrics.counter("query_steps_retried_total", "Rounds of queries repeated: too few owners could answer"),
                metrics.counter("query_steps_hedged_total", "Slow rounds of queries that asked another owner"),
                metrics.counter("query_steps_hedge_refused_total", "Slow rounds of queries not hedged: budget spent"),
                metrics.counter("query_gets_total", "Keys that queries read by a get: not all owners confirmed them"),
                metrics.counter("query_steps_ended_by_gets_total", "Rounds of queries that ended after 64 gets"),
                metrics.counter(
                        "query_steps_refused_for_size_total", "Rounds of queries given up: no memory for the values"),
                metrics.counter(
                        "query_pages_ended_by_limit_total", "Pages of queries that reached their limit of keys"),
                metrics.counter("query_pages_ended_by_bytes_total", "Pages of queries that ended at 1 MiB"),
                metrics.counter(
                        "query_pages_ended_by_time_total",
                        "Pages of queries that ended after 200 ms or half their timeout"),
                metrics.counter(
                        "query_pages_ended_by_entries_total",
                        "Pages of queries that ended after 10,000 keys, most of them deleted or expired"),
                metrics.counter(
                        "query_pages_ended_by_failure_total",
                        "Pages of queries that ended early, since a later round failed"));
    }
}
