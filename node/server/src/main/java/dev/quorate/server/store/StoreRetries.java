package dev.quorate.server.store;

import java.time.Duration;

/**
 * When a failed request to the store is repeated.
 *
 * @param firstPause doubles with each attempt
 * @param counter runs for each repetition
 */
record StoreRetries(Duration firstPause, Runnable counter) {
    static final int MOST_ATTEMPTS = 5;

    /** Waits before the next attempt, or returns false if there is none. */
    boolean pauseAfter(int attempt) {
        if (attempt >= MOST_ATTEMPTS) {
            return false;
        }
        try {
            Thread.sleep(firstPause.toMillis() << (attempt - 1));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
        counter.run();
        return true;
    }
}
