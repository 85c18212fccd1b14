package dev.quorate.core.coordination.write;

import dev.quorate.core.runtime.Metrics;

/** Counts the offers and repetitions that leave the usual path. */
record OfferMetrics(
        Metrics.Counter hedged,
        Metrics.Counter rebuilt,
        Metrics.Counter givenUp,
        Metrics.Counter withoutPartner,
        Metrics.Counter repetitionsFound,
        Metrics.Counter repetitionsInDoubt) {
    static OfferMetrics of(Metrics metrics) {
        return new OfferMetrics(
                metrics.counter("offers_hedged_total", "Offers of writes sent to another owner: the partner was late"),
                metrics.counter(
                        "offers_rebuilt_total", "Writes built again: the partner held something that they had missed"),
                metrics.counter(
                        "offers_given_up_total",
                        "Offers that ended with an unknown outcome before their coordinator stored them"),
                metrics.counter(
                        "offers_without_partner_total", "Sloppy writes stored although no other owner had taken them"),
                metrics.counter("repetitions_found_total", "Repeated writes whose earlier attempt an owner had stored"),
                metrics.counter(
                        "repetitions_in_doubt_total",
                        "Repeated writes of which too few owners could tell whether they were stored"));
    }
}
