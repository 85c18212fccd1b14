package dev.quorate.integration.sdk;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Tells the attempts that a slow machine causes from those that a situation causes. Every SDK may repeat a read, and some writes, that have had no answer for
 * half a second. If the relay has given the first attempt no fault, such a repetition says nothing about the situation. An earlier one always counts.
 * Guarded by its {@link Relay}.
 */
final class SlowAttempts {
    /** A little less than the SDKs wait, since some of them count in ticks. */
    static final Duration PATIENCE_OF_SDKS = Duration.ofMillis(450);

    /** Of each key in this step, if it has had no fault: the last read, or the request id of the last write. */
    private final Map<Object, Object> lastUndisturbed = new HashMap<>();

    private long stepBeganNanos = System.nanoTime();

    void stepBegins() {
        lastUndisturbed.clear();
        stepBeganNanos = System.nanoTime();
    }

    /** A client cannot have waited for longer than the step has lasted. */
    boolean isRepetition(Object key, Object request) {
        return request.equals(lastUndisturbed.get(key))
                && System.nanoTime() - stepBeganNanos >= PATIENCE_OF_SDKS.toNanos();
    }

    void passed(Object key, Object request, boolean disturbed) {
        if (disturbed) {
            lastUndisturbed.remove(key);
        } else {
            lastUndisturbed.put(key, request);
        }
    }
}
