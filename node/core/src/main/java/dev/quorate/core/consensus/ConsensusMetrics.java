package dev.quorate.core.consensus;

import dev.quorate.core.runtime.Metrics;

/** The counters of the rounds and requests that one shard coordinates. */
final class ConsensusMetrics {
    final Metrics.Counter requests;
    final Metrics.Counter refusedRequests;
    final Metrics.Counter failedRounds;
    final Metrics.Counter passedOn;
    final Metrics.Counter provenByRead;
    final Metrics.Counter completedBatches;
    final Metrics.Counter unknownOutcomes;
    private final Metrics.Counter reads;
    private final Metrics.Counter prepares;
    private final Metrics.Counter accepts;

    ConsensusMetrics(Metrics metrics) {
        requests = metrics.counter("consensus_requests_total", "Linearizable operations coordinated");
        refusedRequests = metrics.counter(
                "consensus_requests_refused_total", "Linearizable operations refused: too many wait for the key");
        passedOn = metrics.counter(
                "consensus_passed_on_total", "Requests that a limping coordinator left to another owner");
        provenByRead = metrics.counter(
                "consensus_batches_proven_total", "Batches of a limping coordinator answered by another owner's read");
        failedRounds = metrics.counter("consensus_rounds_failed_total", "Rounds without a majority");
        completedBatches =
                metrics.counter("consensus_batches_completed_total", "Batches found applied after a failed round");
        unknownOutcomes =
                metrics.counter("consensus_outcomes_unknown_total", "Linearizable writes with an unknown outcome");
        reads = metrics.counter("consensus_reads_total", "Rounds that confirm a state for reads");
        prepares = metrics.counter("consensus_prepares_total", "Rounds that begin a term");
        accepts = metrics.counter("consensus_accepts_total", "Rounds that propose a state");
    }

    void began(Round.RoundKind kind) {
        switch (kind) {
            case READ -> reads.increment();
            case PREPARE -> prepares.increment();
            case ACCEPT -> accepts.increment();
        }
    }
}
