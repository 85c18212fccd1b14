package dev.quorate.core.coordination.write;

import dev.quorate.core.operation.Failure;
import dev.quorate.core.runtime.Metrics;

/**
 * The failures of writes that would make a key too large. They all have the kind {@code TOO_MANY_SIBLINGS}, whatever
 * the type of the bucket. Confined to the event loop.
 */
final class SizeRefusals {
    private final Metrics.Counter refused;

    SizeRefusals(Metrics metrics) {
        this.refused = metrics.counter("siblings_refused_total", "Writes refused: too many siblings");
    }

    Failure tooManySiblings(int siblings, int limit) {
        refused.increment();
        return Failure.of(Failure.Kind.TOO_MANY_SIBLINGS)
                .with("siblings", siblings)
                .with("limit", limit);
    }

    Failure tooLarge(long bytes, long limitBytes) {
        refused.increment();
        return Failure.of(Failure.Kind.TOO_MANY_SIBLINGS).with("bytes", bytes).with("limit_bytes", limitBytes);
    }

    /** For a limit that only one type has. That type counts the refusal in a metric of its own. */
    static Failure full(String cause) {
        return Failure.of(Failure.Kind.TOO_MANY_SIBLINGS).with("cause", cause);
    }
}
