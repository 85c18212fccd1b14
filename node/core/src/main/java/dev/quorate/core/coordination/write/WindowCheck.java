package dev.quorate.core.coordination.write;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.Metrics;
import org.jspecify.annotations.Nullable;

/** Keeps the time of a latest value or of a set's items within the window of its attempt (rules.md T5, N9). Confined to the event loop. */
final class WindowCheck {
    /** The windows of a call's earlier attempts may come from a node that has restarted, whose times are up to 20 seconds ahead (rules.md A15). */
    private static final long MOST_AHEAD_MILLIS = 30_000;

    private final NodeContext node;
    private final Metrics.Counter missed;

    WindowCheck(NodeContext node) {
        this.node = node;
        this.missed = node.metrics()
                .counter("write_windows_missed_total", "Attempts that needed a later time than their client allowed");
    }

    /** Null unless the window lacks a time from {@code neededTime} on. After a later one, the client may have written the key again. */
    @Nullable
    Failure objectionTo(@Nullable AttemptWindow window, long neededTime) {
        if (window == null) {
            return null;
        }
        long neededMillis = HybridClock.millisOf(neededTime);
        if (neededMillis > window.untilMillis()) {
            missed.increment();
            return Failure.of(Failure.Kind.OVERLOADED)
                    .with("node", node.self())
                    .with(
                            "cause",
                            "the attempt has missed its window by " + (neededMillis - window.untilMillis()) + " ms")
                    .with(Failure.NEEDED_MILLIS, neededMillis);
        }
        long aheadMillis = window.afterMillis() - neededMillis;
        if (aheadMillis > MOST_AHEAD_MILLIS) {
            return Failure.of(Failure.Kind.REQUEST_INVALID)
                    .with("field", "window")
                    .with(
                            "cause",
                            "it begins " + aheadMillis + " ms ahead, and the limit is " + MOST_AHEAD_MILLIS
                                    + ": compute it from the cluster's time");
        }
        return null;
    }

    /** The hybrid time of a write to which there is no objection. */
    static long timeIn(@Nullable AttemptWindow window, long neededTime) {
        return window == null ? neededTime : Math.max(neededTime, HybridClock.ofMillis(window.afterMillis() + 1));
    }
}
