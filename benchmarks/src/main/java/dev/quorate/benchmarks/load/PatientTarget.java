package dev.quorate.benchmarks.load;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Retries operations that nodes refused as OVERLOADED, after a short pause. For writing all keys before a measurement, which can be faster than the
 * disk; never for measuring. Does not close its target.
 */
public final class PatientTarget implements Target {
    private static final String REFUSED = "OVERLOADED";
    private static final long PAUSE_MILLIS = 100;
    /** For a minute: a node that refuses for so long does not recover. */
    private static final int MOST_ATTEMPTS = 600;

    private final Target target;
    private final ScheduledExecutorService pauses = Loads.timer("bench-patience");

    public PatientTarget(Target target) {
        this.target = target;
    }

    @Override
    public void start(Operation operation, byte[] key, Completion completion) {
        attempt(operation, key, completion, 1);
    }

    private void attempt(Operation operation, byte[] key, Completion completion, int number) {
        target.start(operation, key, failure -> {
            if (number == MOST_ATTEMPTS || !REFUSED.equals(failure)) {
                completion.completed(failure);
            } else {
                Runnable again = () -> attempt(operation, key, completion, number + 1);
                var unused = pauses.schedule(again, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    @Override
    public void close() {
        pauses.shutdownNow();
    }
}
