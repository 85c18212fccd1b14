package dev.quorate.integration.sdk;

import dev.quorate.sdk.routing.OwnerOrder;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tells the attempts that a slow machine causes from those that a situation causes. Every SDK may repeat a read, and some writes, that have had no answer for
 * half a second, or whose node owes a pong. If the relay has given the first attempt no fault, such a repetition says nothing about the situation.
 * An earlier one always counts. Guarded by its {@link Relay}.
 */
final class SlowAttempts {
    /** A little less than the SDKs wait, since some of them count in ticks. */
    static final Duration PATIENCE_OF_SDKS = Duration.ofMillis(450);

    /** No SDK finds a pong late before this time. */
    private static final Duration LATE_PONG = Duration.ofNanos(OwnerOrder.HARMLESS_LAG_NANOS);

    /** Of each key in this step, if it has had no fault: the last read, or the request id of the last write. */
    private final Map<Object, Object> lastUndisturbed = new HashMap<>();

    /** The keys of those that have no answer yet. */
    private final Set<Object> unanswered = new HashSet<>();

    private long stepBeganNanos = System.nanoTime();

    void stepBegins() {
        lastUndisturbed.clear();
        unanswered.clear();
        stepBeganNanos = System.nanoTime();
    }

    /** A client cannot have waited for longer than the step has lasted. */
    boolean isRepetition(Object key, Object request) {
        Duration least = unanswered.contains(key) ? LATE_PONG : PATIENCE_OF_SDKS;
        return request.equals(lastUndisturbed.get(key)) && System.nanoTime() - stepBeganNanos >= least.toNanos();
    }

    void passed(Object key, Object request, boolean disturbed) {
        if (disturbed) {
            lastUndisturbed.remove(key);
        } else {
            lastUndisturbed.put(key, request);
            unanswered.add(key);
        }
    }

    void answered(Object key) {
        unanswered.remove(key);
    }
}
