package dev.quorate.core.gc;

import dev.quorate.core.storage.DueTable;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the next scan of a shard begins, and keeps what the scans have left behind. Keys that wait for a member or a link may pile up for weeks,
 * so a scan that cannot gather them continues where the last one ended, and so does one that follows a scan whose time ran out in vain. All seconds are
 * those of expiry entries. Confined to the event loop.
 */
final class ScanSchedule {
    /** The keys that a scan gathers. */
    enum ScanScope {
        ALL,
        /** Only {@link LocalKeys}, since a linked cluster would not answer. */
        LOCAL,
        /** None, since no run can succeed. */
        NONE
    }

    /**
     * @param seenBeforeSeconds an earlier scan has looked up the entries before this second
     * @param eligibleBeforeSeconds the scan ends before this second
     */
    record ScanPlan(ScanScope scope, int fromSeconds, int seenBeforeSeconds, int eligibleBeforeSeconds) {}

    /**
     * @param reachedSeconds the scan has met all entries before this second
     * @param entriesAhead whether it could have scanned on
     * @param oldestLeftSeconds of the keys that it should have gathered and did not; {@link DueTable#NEVER} if there is none
     * @param oldestOpenSeconds of the entries that it left in place and that wait for no link
     * @param bytesForLinks of the records that wait for a link, and that no earlier scan has met
     */
    record ScanResult(
            int reachedSeconds,
            boolean entriesAhead,
            int oldestLeftSeconds,
            int oldestOpenSeconds,
            long bytesForLinks) {}

    private final long revisitSeconds;
    private final ScanCursor allKeys = new ScanCursor();
    // It begins anew each time that the links answer.
    private final ScanCursor localKeys = new ScanCursor();
    // For the latest period alone, while the other scans pass old keys that they cannot gather.
    private final ScanCursor recentKeys = new ScanCursor();
    private ScanCursor current = allKeys;
    // The scope of the next scan, if that is one of the recent keys.
    private @Nullable ScanScope recentIsNext;
    private boolean passEnded = true;
    private boolean revisiting;
    private int revisitedAtSeconds;
    private int oldestLeftSeconds = DueTable.NEVER;
    // These two are what the scans of local keys have met.
    private int oldestOpenSeconds = DueTable.NEVER;
    private long bytesForLinks;

    /** @param revisit how often a scan goes back to the entries that earlier ones have left or skipped */
    ScanSchedule(Duration revisit) {
        this.revisitSeconds = revisit.toSeconds();
    }

    ScanPlan next(ScanScope scope, int eligibleBeforeSeconds) {
        // The clock may have been set back.
        List.of(allKeys, localKeys, recentKeys).forEach(cursor -> cursor.resetTo(eligibleBeforeSeconds));
        ScanScope recent = recentIsNext;
        recentIsNext = null;
        if (recent != null) {
            current = recentKeys;
            int from = (int) Math.max(recentKeys.fromSeconds(), eligibleBeforeSeconds - revisitSeconds);
            // Never for all keys: a run that happens to need no link would count as an answer of the links.
            return new ScanPlan(scope == ScanScope.NONE ? scope : recent, from, from, eligibleBeforeSeconds);
        }
        current = scope == ScanScope.LOCAL ? localKeys : allKeys;
        revisitIfDue(scope, eligibleBeforeSeconds);
        int seen = current.seenBeforeSeconds();
        return switch (scope) {
            case ALL -> new ScanPlan(scope, current.fromSeconds(), revisiting ? 0 : seen, eligibleBeforeSeconds);
            case LOCAL -> new ScanPlan(scope, current.fromSeconds(), seen, eligibleBeforeSeconds);
            case NONE -> new ScanPlan(scope, seen, seen, eligibleBeforeSeconds);
        };
    }

    /** A revisit may take several scans. The period counts from its end, or a long one would never get to the present. */
    private void revisitIfDue(ScanScope scope, int eligibleBeforeSeconds) {
        if (revisiting) {
            revisitedAtSeconds = eligibleBeforeSeconds;
        }
        if (!passEnded) {
            return;
        }
        revisiting = scope != ScanScope.NONE && Math.abs(eligibleBeforeSeconds - revisitedAtSeconds) >= revisitSeconds;
        if (revisiting) {
            localKeys.rewindTo(oldestOpenSeconds);
            oldestOpenSeconds = DueTable.NEVER;
        }
    }

    void scanned(ScanPlan plan, ScanResult result) {
        if (plan.scope != ScanScope.NONE || current == recentKeys) {
            current.moveTo(result.reachedSeconds);
        }
        if (current == recentKeys) {
            // The other scans will meet these entries too, and account for them.
            return;
        }
        allKeys.noteSeen(result.reachedSeconds);
        passEnded = !result.entriesAhead;
        if (oldestLeftSeconds >= plan.fromSeconds) {
            oldestLeftSeconds = result.oldestLeftSeconds;
        }
        if (plan.scope == ScanScope.ALL && passEnded) {
            allKeys.rewindTo(0);
        } else if (plan.scope == ScanScope.LOCAL) {
            oldestOpenSeconds = Math.min(oldestOpenSeconds, result.oldestOpenSeconds);
            bytesForLinks += result.bytesForLinks;
        }
    }

    /** The latest scan has spent its time on keys that it cannot gather. Passing them all may take hours, so every second scan takes the latest period. */
    void passedOver(ScanScope scope) {
        recentIsNext = current == recentKeys ? null : scope;
    }

    /** The latest run has collected most of its keys, so the next scan loses little by beginning at the oldest entry. */
    void collected(ScanScope scope) {
        if (scope == ScanScope.ALL) {
            allKeys.rewindTo(0);
            passEnded = true;
        }
    }

    /** For the status: the latest scan or its run has left keys, of which the oldest ended then. */
    void noteOverdue(int oldestSeconds) {
        oldestLeftSeconds = Math.min(oldestLeftSeconds, oldestSeconds);
    }

    /** A run has left keys from this second on. They wait until a scan goes back, unless only an answer was missing. */
    void rewindFor(ScanScope scope, int seconds, boolean interrupted) {
        if (interrupted) {
            (scope == ScanScope.LOCAL ? localKeys : allKeys).rewindTo(seconds);
        } else if (scope == ScanScope.LOCAL) {
            oldestOpenSeconds = Math.min(oldestOpenSeconds, seconds);
        }
    }

    void linksHaveAnswered() {
        localKeys.resetTo(0);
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
