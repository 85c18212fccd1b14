package dev.quorate.core.operation;

import dev.quorate.core.runtime.HybridClock;

/** The times that one attempt may give a latest value or the items of a set: above the first and up to the second, in Unix milliseconds (rules.md T5, N9). */
public record AttemptWindow(long afterMillis, long untilMillis) {
    /** False for numbers that no hybrid time can have, such as microseconds. */
    public boolean isValid() {
        return 0 <= afterMillis && afterMillis < untilMillis && untilMillis <= HybridClock.millisOf(Long.MAX_VALUE);
    }
}
