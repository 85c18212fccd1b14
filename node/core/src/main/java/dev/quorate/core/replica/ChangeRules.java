package dev.quorate.core.replica;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The decisions of the change feed on which its promises depend (changes.md), each in one method without state. Overridden only by planted mistakes. */
public class ChangeRules {
    /** Whether a record with a new digest is logged, whoever sent it. Ballots alone change nothing that a client sees (X1). */
    public boolean isChange(@Nullable StoredRecord held, StoredRecord record) {
        if (!Ballots.areIn(record.object())) {
            return true;
        }
        RegisterState before = RegisterState.of(held == null ? null : held.object());
        RegisterState after = RegisterState.of(record.object());
        return before.version() != after.version() || before.expiryMillis() != after.expiryMillis();
    }

    /** The stamp of an entry is this node's time, so a late write lands ahead of every reader (X1). */
    public long stamp(long nodeTime, VersionedObject object) {
        return nodeTime;
    }

    /** Whether a key is logged again once a reader may have passed its entry (X1). */
    public boolean forgetsLoggedKeys() {
        return true;
    }

    /** Whether a page waits until its entries, its records and the clock's mark are durable (X2). */
    public boolean pageWaitsForDisk() {
        return true;
    }

    /** Whether every loop moves its clock to the end of a page (X2). */
    public boolean movesClocks() {
        return true;
    }

    /** Whether a cursor's position refers to the log that the member has now (X3). */
    public boolean isSameLog(long ofCursor, long ofMember) {
        return ofCursor == ofMember;
    }

    /** The owners whose records an event merges (X4). */
    public int ownersOfEvent(int owners) {
        return owners / 2 + 1;
    }

    /** Whether a majority holds what an event shows (X4). */
    public boolean repairsBeforeEvent() {
        return true;
    }

    /** Whether a copy of that age gets an entry (X5). */
    public boolean logsCopy(int copiedSeconds, long oldestKeptSeconds) {
        return copiedSeconds >= oldestKeptSeconds;
    }

    /** Whether a record that a transfer or recovery brings keeps the time of its last change (X5). */
    public boolean copiesKeepAge() {
        return true;
    }

    /** The time in the record of a copy. One that is ahead of this node's clock could hide an expiry that is still to come here (X5). */
    public int changedOfCopy(int copiedSeconds, int nowSeconds) {
        return Math.min(copiedSeconds, nowSeconds);
    }

    /** Whether enough members have answered for a complete page (X6). */
    public boolean heardAll(List<NodeId> missing) {
        return missing.isEmpty();
    }

    /** Whether a member's page was read under the ring by which the members were chosen (X6). */
    public boolean isSameRing(long ofCoordinator, long ofPage) {
        return ofCoordinator == ofPage;
    }

    /** What changed before this second, by any node's clock, has been delivered (X6). */
    public int deliveredBefore(int horizonSeconds, int marginSeconds) {
        return horizonSeconds - marginSeconds;
    }

    /** Whether an expiry is logged when it passes (X7). */
    public boolean logsExpiries() {
        return true;
    }

    /** The clock by which an event hides expired values. The member that logged an expiry will not log it again (X7). */
    public int clockOfEvent(int ownSeconds, int latestOfPagesSeconds) {
        return Math.max(ownSeconds, latestOfPagesSeconds);
    }

    /** Whether ended records stay as long as entries do (X8). */
    public boolean keepsEndedRecords() {
        return true;
    }

    /** Whether a cursor may need ended records or copies that are gone (X9). */
    public boolean isTooOld(int horizonSeconds, ChangeFeed feed, int nowSeconds) {
        return horizonSeconds < feed.oldestHorizonAt(nowSeconds);
    }

    /** Whether entries after a position were removed (X9). */
    public boolean isTrimmed(long position, long trimmedTo) {
        return position < trimmedTo;
    }

    /** Whether a member with another log than the cursor knows has lost keys that no other member can list (X12). */
    public boolean hasLostOnlyReplicas(int replicas, long logOfCursor, long logOfMember) {
        return replicas == 1 && logOfCursor != logOfMember;
    }

    /** Whether a scan of a bucket with a feed shows a value only if it has not expired on some owner (X11). */
    public boolean ownersJudgeExpiryInScans() {
        return true;
    }
}
