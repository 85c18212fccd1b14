package dev.quorate.integration.cluster;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.awaitility.core.ConditionFactory;

/** Waits for conditions that ask a node or run a command. A page of metrics every few milliseconds would take the processor from the work that the test waits for. */
public final class Polls {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(400);

    private Polls() {}

    /** Like {@code await}, but the pauses between polls grow. */
    public static ConditionFactory sparingly(String what) {
        return await(what).pollInterval((polls, last) -> {
            Duration next = FIRST_PAUSE.multipliedBy(polls);
            return next.compareTo(LONGEST_PAUSE) < 0 ? next : LONGEST_PAUSE;
        });
    }
}
