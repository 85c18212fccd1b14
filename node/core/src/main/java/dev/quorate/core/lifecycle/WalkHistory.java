package dev.quorate.core.lifecycle;

import dev.quorate.core.storage.DueTable;
import java.time.Duration;

/**
 * What the walks of one shard have left behind, and where the next one begins. Keys that wait for a member or a link may pile up for weeks, so a walk that
 * cannot gather them continues where the last one ended. All seconds are those of reminders. Confined to the event loop.
 */
final class WalkHistory {
    /** The keys that a walk gathers. */
    enum WalkScope {
        ALL,
        /** Only {@link HomeKeys}, since a linked cluster would not answer. */
        HOME,
        /** None, since no run can succeed. */
        NONE
    }

    /**
     * @param knownBeforeSeconds an earlier walk has looked up the reminders before this second
     * @param ripeSeconds the walk ends before this second
     */
    record WalkPlan(WalkScope scope, int fromSeconds, int knownBeforeSeconds, int ripeSeconds) {}

    /**
     * @param reachedSeconds the walk has met all reminders before this second
     * @param oldestLeftSeconds of the keys that it should have gathered and did not; {@link DueTable#NEVER} if there is none
     * @param oldestOpenSeconds of the reminders that it left in place and that wait for no link
     * @param bytesForLinks of the records that wait for a link, and that no earlier walk has met
     */
    record WalkResult(int reachedSeconds, int oldestLeftSeconds, int oldestOpenSeconds, long bytesForLinks) {}

    private final long revisitSeconds;
    private int knownBeforeSeconds;
    private int oldestLeftSeconds = DueTable.NEVER;
    private int revisitedAtSeconds;
    private boolean revisiting;
    // The rest concerns the walks for home keys since the links last answered.
    private int homeFromSeconds;
    private int homeKnownBeforeSeconds;
    private int oldestOpenSeconds = DueTable.NEVER;
    private long bytesForLinks;

    /** @param revisit how often a walk goes back to the reminders that earlier ones have left or skipped */
    WalkHistory(Duration revisit) {
        this.revisitSeconds = revisit.toSeconds();
    }

    WalkPlan next(WalkScope scope, int ripeSeconds) {
        // The clock may have been set back.
        knownBeforeSeconds = Math.min(knownBeforeSeconds, ripeSeconds);
        homeFromSeconds = Math.min(homeFromSeconds, ripeSeconds);
        if (revisiting) {
            // The period counts from the end of a revisit, or a long one would leave no time for other walks.
            revisitedAtSeconds = ripeSeconds;
        }
        revisiting = scope != WalkScope.NONE && Math.abs(ripeSeconds - revisitedAtSeconds) >= revisitSeconds;
        if (revisiting) {
            homeFromSeconds = Math.min(homeFromSeconds, oldestOpenSeconds);
            oldestOpenSeconds = DueTable.NEVER;
        }
        return switch (scope) {
            case ALL -> new WalkPlan(scope, 0, revisiting ? 0 : knownBeforeSeconds, ripeSeconds);
            case HOME -> new WalkPlan(scope, homeFromSeconds, homeKnownBeforeSeconds, ripeSeconds);
            case NONE -> new WalkPlan(scope, knownBeforeSeconds, knownBeforeSeconds, ripeSeconds);
        };
    }

    void walked(WalkPlan plan, WalkResult result) {
        knownBeforeSeconds = Math.max(knownBeforeSeconds, result.reachedSeconds);
        if (oldestLeftSeconds >= plan.fromSeconds) {
            oldestLeftSeconds = result.oldestLeftSeconds;
        }
        if (plan.scope == WalkScope.HOME) {
            homeFromSeconds = result.reachedSeconds;
            homeKnownBeforeSeconds = Math.max(homeKnownBeforeSeconds, result.reachedSeconds);
            oldestOpenSeconds = Math.min(oldestOpenSeconds, result.oldestOpenSeconds);
            bytesForLinks += result.bytesForLinks;
        }
    }

    /** The run of the latest walk has left keys, of which the oldest ended then. */
    void postponed(int oldestSeconds) {
        oldestLeftSeconds = Math.min(oldestLeftSeconds, oldestSeconds);
    }

    /** A run has left home keys from this second on. They wait for the next revisit, unless only an answer was missing. */
    void leftAtHome(int seconds, boolean interrupted) {
        if (interrupted) {
            homeFromSeconds = Math.min(homeFromSeconds, seconds);
        } else {
            oldestOpenSeconds = Math.min(oldestOpenSeconds, seconds);
        }
    }

    void linksHaveAnswered() {
        homeFromSeconds = 0;
        homeKnownBeforeSeconds = 0;
        oldestOpenSeconds = DueTable.NEVER;
        bytesForLinks = 0;
    }

    /** When the oldest key ended that was left behind, or an earlier time; {@link DueTable#NEVER} if there is none. */
    int oldestLeftSeconds() {
        return oldestLeftSeconds;
    }

    /** An estimate: a key that is written again still counts. */
    long bytesForLinks() {
        return bytesForLinks;
    }
}
