package dev.quorate.core.gc;

import dev.quorate.core.storage.DueTable;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the walks of one shard have left behind, and where the next one begins. Keys that wait for a member or a link may pile up for weeks, so a walk that
 * cannot gather them continues where the last one ended, and so does one that follows a walk whose time ran out in vain. All seconds are those of reminders. Confined to the event loop.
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
     * @param remindersAhead whether it could have walked on
     * @param oldestLeftSeconds of the keys that it should have gathered and did not; {@link DueTable#NEVER} if there is none
     * @param oldestOpenSeconds of the reminders that it left in place and that wait for no link
     * @param bytesForLinks of the records that wait for a link, and that no earlier walk has met
     */
    record WalkResult(
            int reachedSeconds,
            boolean remindersAhead,
            int oldestLeftSeconds,
            int oldestOpenSeconds,
            long bytesForLinks) {}

    private final long revisitSeconds;
    private int knownBeforeSeconds;
    private int oldestLeftSeconds = DueTable.NEVER;
    private int revisitedAtSeconds;
    private boolean revisiting;
    private boolean passEnded = true;
    private int allFromSeconds;
    private int recentFromSeconds;
    // The scope of the next walk, if that is one for the recent keys.
    private @Nullable WalkScope recentIsNext;
    private boolean walksRecent;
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
        allFromSeconds = Math.min(allFromSeconds, ripeSeconds);
        WalkScope recent = recentIsNext;
        recentIsNext = null;
        walksRecent = recent != null;
        if (recent != null) {
            int from = (int) Math.max(Math.min(recentFromSeconds, ripeSeconds), ripeSeconds - revisitSeconds);
            // Never for all keys: a run that happens to need no link would count as an answer of the links.
            return new WalkPlan(scope == WalkScope.NONE ? scope : recent, from, from, ripeSeconds);
        }
        revisitIfDue(scope, ripeSeconds);
        return switch (scope) {
            case ALL -> new WalkPlan(scope, allFromSeconds, revisiting ? 0 : knownBeforeSeconds, ripeSeconds);
            case HOME -> new WalkPlan(scope, homeFromSeconds, homeKnownBeforeSeconds, ripeSeconds);
            case NONE -> new WalkPlan(scope, knownBeforeSeconds, knownBeforeSeconds, ripeSeconds);
        };
    }

    /** A revisit may take several walks. The period counts from its end, or a long one would never get to the present. */
    private void revisitIfDue(WalkScope scope, int ripeSeconds) {
        if (revisiting) {
            revisitedAtSeconds = ripeSeconds;
        }
        if (!passEnded) {
            return;
        }
        revisiting = scope != WalkScope.NONE && Math.abs(ripeSeconds - revisitedAtSeconds) >= revisitSeconds;
        if (revisiting) {
            homeFromSeconds = Math.min(homeFromSeconds, oldestOpenSeconds);
            oldestOpenSeconds = DueTable.NEVER;
        }
    }

    void walked(WalkPlan plan, WalkResult result) {
        if (walksRecent) {
            // The other walks will meet these reminders too, and account for them.
            recentFromSeconds = result.reachedSeconds;
            return;
        }
        passEnded = !result.remindersAhead;
        if (plan.scope == WalkScope.ALL) {
            allFromSeconds = passEnded ? 0 : result.reachedSeconds;
        }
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

    /** The latest walk has spent its time on keys that it cannot gather. Passing them all may take hours, so every second walk takes the latest period. */
    void passedOver(WalkScope scope) {
        recentIsNext = walksRecent ? null : scope;
    }

    /** The latest run has collected most of its keys, so the next walk loses little by beginning at the oldest reminder. */
    void collected(WalkScope scope) {
        if (scope == WalkScope.ALL) {
            allFromSeconds = 0;
            passEnded = true;
        }
    }

    /** The run of the latest walk has left keys, of which the oldest ended then. */
    void postponed(int oldestSeconds) {
        oldestLeftSeconds = Math.min(oldestLeftSeconds, oldestSeconds);
    }

    /** A run has left keys from this second on. They wait until a walk goes back, unless only an answer was missing. */
    void left(WalkScope scope, int seconds, boolean interrupted) {
        if (scope == WalkScope.HOME && interrupted) {
            homeFromSeconds = Math.min(homeFromSeconds, seconds);
        } else if (scope == WalkScope.HOME) {
            oldestOpenSeconds = Math.min(oldestOpenSeconds, seconds);
        } else if (interrupted) {
            allFromSeconds = Math.min(allFromSeconds, seconds);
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
