package dev.quorate.core;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.ChangeRules;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.util.List;

/** Plausible mistakes in the change feed, each of which replaces one rule of docs/internals/changes.md. */
public enum FeedMistake {
    X1_ONLY_COORDINATORS_LOG,
    X1_ENTRIES_HAVE_THE_TIME_OF_THE_WRITE,
    X1_A_PAGE_FORGETS_NO_LOGGED_KEY,
    X2_A_PAGE_DOES_NOT_WAIT_FOR_THE_DISK,
    X2_LOOPS_KEEP_THEIR_CLOCKS,
    X3_A_POSITION_OUTLIVES_ITS_DISK,
    X4_AN_EVENT_SHOWS_ONE_RECORD,
    X4_AN_EVENT_REPAIRS_NOTHING,
    X5_COPIES_ARE_NOT_LOGGED,
    X5_EVERY_COPY_IS_A_CHANGE,
    X5_A_COPY_KEEPS_A_FUTURE_TIME,
    X6_COMPLETE_WITHOUT_A_MEMBER,
    X6_COMPLETE_UNDER_ANY_RING,
    X6_CLOCKS_ARE_TAKEN_TO_BE_EQUAL,
    X7_AN_EXPIRY_IS_NOT_LOGGED,
    X7_THE_OWN_CLOCK_JUDGES_EXPIRY,
    X8_ENDED_RECORDS_GO_EARLY,
    X9_A_CURSOR_NEVER_GETS_TOO_OLD,
    X9_A_TRIMMED_POSITION_IS_ACCEPTED,
    X11_THE_COORDINATOR_OF_A_SCAN_JUDGES_EXPIRY;

    public SafetyRules rules() {
        ChangeRules planted = planted();
        return new SafetyRules(new VersionRules((kept, dropped) -> {})) {
            @Override
            public ChangeRules changes() {
                return planted;
            }
        };
    }

    private ChangeRules planted() {
        return switch (this) {
            case X1_ONLY_COORDINATORS_LOG ->
                new ChangeRules() {
                    @Override
                    public boolean isChange(StoredRecord held, StoredRecord record) {
                        return record.own() != null && super.isChange(held, record);
                    }
                };
            case X1_ENTRIES_HAVE_THE_TIME_OF_THE_WRITE ->
                new ChangeRules() {
                    @Override
                    public long stamp(long nodeTime, VersionedObject object) {
                        return object.siblings().get(0).hybridTime();
                    }
                };
            case X1_A_PAGE_FORGETS_NO_LOGGED_KEY ->
                new ChangeRules() {
                    @Override
                    public boolean forgetsLoggedKeys() {
                        return false;
                    }
                };
            case X2_A_PAGE_DOES_NOT_WAIT_FOR_THE_DISK ->
                new ChangeRules() {
                    @Override
                    public boolean pageWaitsForDisk() {
                        return false;
                    }
                };
            case X2_LOOPS_KEEP_THEIR_CLOCKS ->
                new ChangeRules() {
                    @Override
                    public boolean movesClocks() {
                        return false;
                    }
                };
            case X3_A_POSITION_OUTLIVES_ITS_DISK ->
                new ChangeRules() {
                    @Override
                    public boolean isSameLog(long ofCursor, long ofMember) {
                        return ofCursor != 0;
                    }
                };
            case X4_AN_EVENT_SHOWS_ONE_RECORD ->
                new ChangeRules() {
                    @Override
                    public int ownersOfEvent(int owners) {
                        return 1;
                    }
                };
            case X4_AN_EVENT_REPAIRS_NOTHING ->
                new ChangeRules() {
                    @Override
                    public boolean repairsBeforeEvent() {
                        return false;
                    }
                };
            case X5_COPIES_ARE_NOT_LOGGED ->
                new ChangeRules() {
                    @Override
                    public boolean logsCopy(int copiedSeconds, long oldestKeptSeconds) {
                        return false;
                    }
                };
            case X5_EVERY_COPY_IS_A_CHANGE ->
                new ChangeRules() {
                    @Override
                    public boolean copiesKeepAge() {
                        return false;
                    }
                };
            case X5_A_COPY_KEEPS_A_FUTURE_TIME ->
                new ChangeRules() {
                    @Override
                    public int changedOfCopy(int copiedSeconds, int nowSeconds) {
                        return copiedSeconds;
                    }
                };
            case X6_COMPLETE_WITHOUT_A_MEMBER ->
                new ChangeRules() {
                    @Override
                    public boolean heardAll(List<NodeId> missing) {
                        return true;
                    }
                };
            case X6_COMPLETE_UNDER_ANY_RING ->
                new ChangeRules() {
                    @Override
                    public boolean isSameRing(long ofCoordinator, long ofPage) {
                        return true;
                    }
                };
            case X6_CLOCKS_ARE_TAKEN_TO_BE_EQUAL ->
                new ChangeRules() {
                    @Override
                    public int deliveredBefore(int horizonSeconds, int marginSeconds) {
                        return horizonSeconds;
                    }
                };
            case X7_AN_EXPIRY_IS_NOT_LOGGED ->
                new ChangeRules() {
                    @Override
                    public boolean logsExpiries() {
                        return false;
                    }
                };
            case X7_THE_OWN_CLOCK_JUDGES_EXPIRY ->
                new ChangeRules() {
                    @Override
                    public int clockOfEvent(int ownSeconds, int latestOfPagesSeconds) {
                        return ownSeconds;
                    }
                };
            case X8_ENDED_RECORDS_GO_EARLY ->
                new ChangeRules() {
                    @Override
                    public boolean keepsEndedRecords() {
                        return false;
                    }
                };
            case X9_A_CURSOR_NEVER_GETS_TOO_OLD ->
                new ChangeRules() {
                    @Override
                    public boolean isTooOld(int horizonSeconds, ChangeFeed feed, int nowSeconds) {
                        return false;
                    }
                };
            case X9_A_TRIMMED_POSITION_IS_ACCEPTED ->
                new ChangeRules() {
                    @Override
                    public boolean isTrimmed(long position, long trimmedTo) {
                        return false;
                    }
                };
            case X11_THE_COORDINATOR_OF_A_SCAN_JUDGES_EXPIRY ->
                new ChangeRules() {
                    @Override
                    public boolean ownersJudgeExpiryInScans() {
                        return false;
                    }
                };
        };
    }
}
