package dev.quorate.integration.sdk;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Repetitions;
import dev.quorate.integration.sdk.Situation.Line;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.awaitility.core.ConditionTimeoutException;

/** Repeats a step of a driver. The caller gets the last result in any case, and judges it. */
final class Repeats {
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final String REPEATED = "repeatedWhileStarved";

    interface Step {
        JsonObject perform() throws IOException;
    }

    private Repeats() {}

    /** An SDK gives up after five refusals, which take half a second, and a busy machine can stall a node for longer. */
    static JsonObject whileStarved(Step step) throws IOException {
        Repetitions repetitions = new Repetitions("a step");
        JsonObject result = step.perform();
        while (Line.isStarved(result) && repetitions.mayFollow(result)) {
            result = step.perform();
        }
        if (repetitions.count() > 0) {
            result.addProperty(REPEATED, repetitions.count());
        }
        return result;
    }

    /** Charges the failed calls that {@link #whileStarved} has repeated before this result. */
    static void chargeRepeated(JsonObject result, Budget budget, String client) {
        int repeated = result.has(REPEATED) ? result.get(REPEATED).getAsInt() : 0;
        for (int call = 0; call < repeated; call++) {
            budget.charge(client, "refused or timed out, and repeated");
        }
    }

    /** Waits for a state, for at most {@link Patience#LIMIT}. */
    static JsonObject until(Predicate<JsonObject> isFinal, Step step) throws IOException {
        AtomicReference<JsonObject> last = new AtomicReference<>(step.perform());
        if (isFinal.test(last.get())) {
            return last.get();
        }
        try {
            await().pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(PAUSE)
                    .pollInterval(PAUSE)
                    .until(() -> {
                        last.set(step.perform());
                        return isFinal.test(last.get());
                    });
        } catch (ConditionTimeoutException never) {
            // The caller reports the last result.
        }
        return last.get();
    }
}
