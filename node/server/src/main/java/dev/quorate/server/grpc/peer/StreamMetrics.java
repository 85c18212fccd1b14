package dev.quorate.server.grpc.peer;

import dev.quorate.core.runtime.Metrics;

/** What a {@link FollowingTransport} counts. The first loop registers the counters too, so that a node with one loop has the same metrics. */
record StreamMetrics(
        Metrics.Counter opened, Metrics.Counter closed, Metrics.Counter postponed, Metrics.Counter relayed) {
    static StreamMetrics of(Metrics metrics) {
        return new StreamMetrics(
                metrics.counter("peer_streams_opened_total", "Streams that event loops beyond the first began to open"),
                metrics.counter("peer_streams_closed_total", "Streams closed after a minute without steady traffic"),
                metrics.counter(
                        "peer_streams_postponed_total", "Openings put off: an event loop opens 16 streams a second"),
                metrics.counter(
                        "peer_requests_relayed_total", "Requests that other event loops sent through the first"));
    }
}
