package dev.quorate.server.store;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether and when a failed request to the store is repeated. All times follow from the timeout of one request, and the comments give them for
 * its default of a minute. Pure functions.
 */
record StoreRetries(Duration timeout) {
    /** Each request gets these, with pauses of up to 15 seconds in all. */
    static final int MIN_ATTEMPTS = 5;

    /** Four minutes, in which a store can restart. */
    private Duration maxOutage() {
        return timeout.multipliedBy(4);
    }

    /**
     * Empty if that attempt was the last. The pause doubles from 1 to 15 seconds, less a random part, so that the nodes do not all return at once.
     *
     * @param elapsed since the first attempt began
     * @param outlastsOutages whether the request goes on after {@link #MIN_ATTEMPTS}
     * @param random from 0 to 1
     */
    Optional<Duration> pauseAfter(int attempt, Duration elapsed, boolean outlastsOutages, double random) {
        if (attempt >= MIN_ATTEMPTS && !(outlastsOutages && elapsed.compareTo(maxOutage()) < 0)) {
            return Optional.empty();
        }
        Duration full =
                attempt < MIN_ATTEMPTS ? timeout.dividedBy(60).multipliedBy(1L << (attempt - 1)) : timeout.dividedBy(4);
        return Optional.of(Duration.ofNanos((long) (full.toNanos() * (1 - random / 2))));
    }

    /** Longer than all attempts of a request and the clean-up after them, so only a step that ignores its timeout lasts so long. */
    Duration stallLimit() {
        return maxOutage().plus(timeout.multipliedBy(3));
    }
}
