package dev.quorate.core.gc;

import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.DueTable;

/** Counts the keys that one run has collected, and those that it leaves for the next. */
final class RunProgress {
    private final Metrics.Counter postponed;
    private long collectedKeys;
    private long postponedKeys;
    private int oldestLeftSeconds = DueTable.NEVER;
    private boolean interrupted;

    RunProgress(CollectionCounters counters) {
        this.postponed = counters.postponed();
    }

    void collected(int keys) {
        collectedKeys += keys;
    }

    /** @param oldestSeconds when the oldest of them ended, or an earlier time */
    void postpone(int keys, int oldestSeconds) {
        if (keys > 0) {
            postponed.add(keys);
            postponedKeys += keys;
            oldestLeftSeconds = Math.min(oldestLeftSeconds, oldestSeconds);
        }
    }

    /** Keys are left because an answer was missing or a low watermark did not rise, and not because a member objected. */
    void interrupt() {
        interrupted = true;
    }

    boolean wasInterrupted() {
        return interrupted;
    }

    boolean hasFoundKeys() {
        return collectedKeys + postponedKeys > 0;
    }

    boolean hasCollected() {
        return collectedKeys > 0;
    }

    boolean hasCollectedMost() {
        return collectedKeys > postponedKeys;
    }

    /** When the oldest key ended that waits for the next run, or an earlier time; {@link DueTable#NEVER} if there is none. */
    int oldestLeftSeconds() {
        return oldestLeftSeconds;
    }
}
