package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule of transactions is needed: without it, a trace fails. */
class TransactionMistakesTest {
    enum Mistake {
        M1_A_RUN_HAS_NO_DIGEST(() -> new TwoRoundCommitTracesTest().twoTransactionsWithOneIdDoNotShareTheirIntents()),
        M2_CHECKS_DROP_THEIR_LOCKS(
                () -> new Level11TransactionTracesTest().ofTwoTransactionsThatCheckEachOthersKeyOneFails()),
        M2_CHECKS_ARE_READ_ONCE(() -> new CheckReadsTracesTest().anAtomicReadSeesAllOfATransferOrNothing()),
        M2_THE_SECOND_READS_GO_BESIDE_THE_LOCKS(
                () -> new CheckReadsTracesTest().ofTwoTransactionsThatCheckEachOthersKeyOneFails()),
        M2_A_READ_IGNORES_A_WRITING_INTENT(() -> new CheckReadsTracesTest().itSeesACommitWhoseKeyIsStillLocked()),
        M2_ABSENCES_LOOK_EQUAL(() -> new CheckReadsTracesTest().aKeyThatCameAndWentIsNotUnchanged()),
        M2_READS_IGNORE_THE_FLOOR(() -> new CheckReadsTracesTest().norIfItsTombstoneIsCollected()),
        M2_A_TOUCH_LOOKS_UNCHANGED(() -> new CheckReadsTracesTest().anAtomicReadHasTheExpiryOfItsMoment()),
        M2_AN_EXPIRY_LOOKS_UNCHANGED(() -> new CheckReadsTracesTest().norForACheck()),
        M2_A_CHECK_HIDES_AN_EXPIRY(() -> new CheckReadsTracesTest().butItDoesNotHideAnExpiry()),
        M2_ANY_INTENT_MAKES_CHECKS_LOCK(() -> new CheckReadsTracesTest().theLockOfACheckDoesNotMakeOtherChecksLock()),
        M2_BOUNDS_ARE_IGNORED(() -> new TransactionOptionsTest().boundsHoldForTheNumberAfterTheIncrement()),
        M2_A_REPEATED_LOCK_RENEWS_A_KEPT_EXPIRY(() -> new TransactionOptionsTest().soDoesARepeatedLock()),
        M8_THE_FIRST_REFUSAL_DECIDES(
                () -> new TransactionTracesTest().aRefusalWaitsForAllKeysAndNamesEachFailedAction()),
        M3_A_GET_IGNORES_THE_INTENT(() -> new TransactionTracesTest().aGetSeesACommitWhoseKeyIsStillLocked()),
        M3_A_SCAN_IGNORES_THE_INTENT(() -> new TransactionTracesTest().soDoesAScan()),
        M3_A_WRITE_IGNORES_THE_INTENT(() -> new TransactionTracesTest().aPlainWriteBuildsOnSuchACommit()),
        M3_A_LOCKED_VALUE_EXPIRES(() -> new TransactionTracesTest().aCommitOutlivesTheValueThatItReplaces()),
        M3_A_LOCKED_TOMBSTONE_IS_COLLECTED(() -> new TransactionTracesTest().aNewKeyIsNotCollectedWhileItIsLocked()),
        M4_AN_ABORT_CREATES_NO_RECORD(() -> new TransactionTracesTest().aGetEndsASlowRunAndTheNextOneCommits()),
        M4_A_COMMIT_IGNORES_CLOSED(() -> new TransactionTracesTest().aGetEndsASlowRunAndTheNextOneCommits()),
        M4_A_LATER_RUN_REPLACES_THE_OUTCOME(() -> new TwoRoundCommitTracesTest().aLaterRunDoesNotReplaceTheOutcome()),
        M4_AN_OUTCOME_CLOSES_NO_RUN(() -> new TwoRoundCommitTracesTest().aRunThatHasMetAnOutcomeStaysClosedWithoutIt()),
        M4_AN_EXPIRY_FORGETS_CLOSED(() -> new TwoRoundCommitTracesTest().aRunThatHasMetAnOutcomeStaysClosedWithoutIt()),
        M4_THE_FLOOR_CLOSES_NO_RUN(() -> new TwoRoundCommitTracesTest().aRunStaysClosedWhenItsRecordIsCollected()),
        M5_SETTLING_SKIPS_THE_ABORT(() -> new TransactionTracesTest().aGetEndsASlowRunAndTheNextOneCommits()),
        M5_RESOLVE_IGNORES_THE_VERSION(() -> new TransactionTracesTest().aLateCopyOfALockIsNotApplied()),
        M5_RESOLVE_IGNORES_THE_RUN(() -> new TransactionTracesTest().aLateResolveLeavesTheNextTransactionAlone()),
        M5_A_COORDINATOR_DROPS_UNDECIDED_INTENTS(
                () -> new TransactionTracesTest().anAttemptThatGivesUpLeavesItsLocksToAnother()),
        M6_THE_TIMER_ENDS_WITH_THE_REQUEST(() -> new Level11TransactionTracesTest().getsWithShortDeadlinesFreeAKey()),
        M6_THE_TIMEOUT_NEVER_GROWS(() -> new TransactionTracesTest().aPollingReaderLetsASlowTransactionCommit()),
        M6_LOCKS_STAY_QUEUED(() -> new TransactionTracesTest().theLocksOfADeadNodeCostOneTimeout()),
        M6_NO_WOUNDS(() -> new TransactionTracesTest().anOlderTransactionDoesNotWaitForAYoungerOne()),
        M6_LATE_LOCKS_KEEP_THEIR_TURNS(() -> new TransactionTracesTest().overloadedKeysGoOnCommitting()),
        M6_ATTEMPTS_BECOME_LATE_ONE_BY_ONE(() -> new TransactionTracesTest().overloadedKeysGoOnCommitting()),
        M6_WAITING_LOCKS_GO_TO_RIVALS(() -> new TwoRoundCommitTracesTest().soDoesALockThatWaitsForItsKey()),
        M6_LATE_LOCKS_NEVER_WAIT(() -> new TransactionTracesTest().aBurstThatFitsIntoItsTimeoutCommitsWhole()),
        M6_EACH_TURN_WAKES_ALL_LOCKS(() -> new TransactionTracesTest().aBurstThatFitsIntoItsTimeoutCommitsWhole()),
        M6_A_RESTART_OVERTAKES_ITS_DROPS(() -> new TransactionTracesTest().aBurstThatFitsIntoItsTimeoutCommitsWhole()),
        M6_AN_ATTEMPT_WAITS_BEHIND_ITS_RUN(
                () -> new TwoRoundCommitTracesTest().aLaterAttemptDoesNotWaitBehindItsOwnRun()),
        M6_SHORT_STEPS_MAKE_RIVALS(() -> new TwoRoundCommitTracesTest().aLockWithLittleTimeStaysAtItsFirstOwner()),
        M6_A_FAILED_LOCK_KEEPS_ITS_TURN(
                () -> new TransactionTracesTest().aLockWhoseConditionFailsLeavesTheKeyToTheOthers()),
        M6_A_RETRY_IS_NOT_LATE(() -> new TransactionTracesTest().aRetryOfAnOldCallLeavesALongQueueToFreshOnes()),
        M6_ONE_RIVAL_IS_AN_OVERLOAD(() -> new TransactionTracesTest().aLateLockKeepsItsTurnInAShortQueue()),
        M6_CLIENTS_CHOOSE_THEIR_AGE(() -> new TransactionTracesTest().aStartTimeInThePastWoundsNoEarlierRun()),
        M6_THE_TIMEOUT_COUNTS_FROM_THE_FIRST_READER(
                () -> new TwoRoundCommitTracesTest().theKeysOfAnAbandonedRunDoNotEachWaitAnew()),
        M7_AN_UNFINISHED_COMMIT_EXPIRES(
                () -> new Level11TransactionTracesTest().aCommitOutlivesTheUsualLifeOfItsRecord()),
        M7_NO_SWEEP(() -> new TransactionTracesTest().theSweepEndsWhatADeadCoordinatorHasLeft()),
        M7_A_READER_RESOLVES_ONLY_ITS_KEY(
                () -> new TwoRoundCommitTracesTest().whoeverFindsAnAbandonedCommitResolvesAllItsKeys()),
        M7_FINISH_PRECEDES_THE_RESOLVES(() -> new TransactionTracesTest().aCommitOutlivesTheUsualLifeOfItsRecord()),
        M8_A_REFUSAL_SKIPS_THE_RECORD(
                () -> new TransactionTracesTest().aConditionThatTheOwnCommitHasBrokenIsNoFailure()),
        M8_AN_ABORTED_RUN_REPORTS_ITS_REFUSAL(() -> new TransactionTracesTest().aRefusalOfAnAbortedRunIsNotReported()),
        M8_A_RECORD_LIVES_TWO_WINDOWS(
                () -> new Level11TransactionTracesTest().aRequestRunsOnceAlthoughTheTimeGoesBackByAWindow()),
        M8_A_DECISION_HAS_NO_WINDOW(() -> new TransactionTracesTest().anAttemptAfterTheEndOfTheRecordIsRefused()),
        M8_ANY_STEP_ENDS_AN_EXPIRED_OUTCOME(
                () -> new TwoRoundCommitTracesTest().aTimeThatIsAheadTakesNoOutcomeFromARepetition()),
        M8_A_LATE_DECISION_LOOKS_LIKE_AN_ABORT(() -> new TransactionTracesTest().withoutItsRecordACommitEndsUnknown()),
        M9_A_TERM_IS_KEPT_OVER_A_STATE(
                () -> new TwoRoundCommitTracesTest().anOwnerThatHasMissedTheRecordLearnsItFromItsVoters()),
        M9_LOCKS_IGNORE_DEAD_OWNERS(() -> new DeadRecordOwnersTest().aTransactionWhoseRecordHasNoMajorityLocksNoKey()),
        M9_LOCKS_IGNORE_A_FAILED_PREPARE(
                () -> new TwoRoundCommitTracesTest().afterAFailedPrepareNoKeyIsLockedUntilARecordAnswers()),
        M9_NOTHING_IS_PREPARED_AHEAD(() -> new TwoRoundCommitTracesTest().aCommitTakesTwoRoundsInARow()),
        M9_A_PREPARE_ENDS_THE_RUN(
                () -> new TwoRoundCommitTracesTest().aCallWhoseEarlierOutcomeExpiresMeanwhileStaysAtomic()),
        M10_READS_DROP_THEIR_LOCKS(() -> new CheckReadsTracesTest().theLocksOfAnAtomicReadCountOnlyAfterItsCommit()),
        M10_READS_SKIP_THE_COMMIT(() -> new CheckReadsTracesTest().theLocksOfAnAtomicReadCountOnlyAfterItsCommit()),
        M11_THE_ANSWER_PRECEDES_THE_DECISION(
                () -> new TwoRoundCommitTracesTest().aCommitIsAnsweredWhenItsRecordIsChosen()),
        M11_A_FEED_IS_ANSWERED_EARLY(() -> new TwoRoundCommitTracesTest().withAFeedItIsAnsweredAfterItsKeys()),
        M11_A_FEED_SHOWS_INTENTS(() -> new TwoRoundCommitTracesTest().aRefusedTransactionLeavesTheFeedQuiet()),
        M12_VOTES_PASS_THE_HOLD(() -> new TransactionTracesTest().aHoldDelaysTransactionsAndNoPlainCall()),
        M12_REPAIRS_PASS_THE_HOLD(() -> new TransactionTracesTest().aHoldKeepsRepairsOut()),
        M12_A_LAPSED_HOLD_COUNTS(() -> new TransactionTracesTest().aHoldThatHasLapsedSaysSo()),
        M13_LOCKS_PRECEDE_THE_RECORD(() -> new Level11TransactionTracesTest().aLockWaitsForItsRecord()),
        M13_A_RESTART_KEEPS_THE_BEGIN_VERSION(() -> new Level11TransactionTracesTest().aCommitIsOnlyForItsOwnRun()),
        M13_A_COMMIT_IGNORES_THE_BEGIN_VERSION(() -> new Level11TransactionTracesTest().aCommitIsOnlyForItsOwnRun()),
        M13_A_COMMIT_OVERWRITES_AN_ABORT(
                () -> new Level11TransactionTracesTest().aGetEndsASlowRunAndTheNextOneCommits()),
        M13_A_COMMIT_CREATES_THE_RECORD(
                () -> new Level11TransactionTracesTest().aCommitWhoseRecordIsGoneChangesNothing()),
        M13_THE_ANSWER_PRECEDES_RESOLVE(() -> new Level11TransactionTracesTest().aCommitIsAnsweredAfterItsKeys()),
        M13_A_FAILED_RECORD_RESTARTS(() -> new Level11TransactionTracesTest().aFailureIsFinal()),
        M13_AN_ABSENT_RECORD_MEANS_NOTHING_WRITTEN(
                () -> new Level11TransactionTracesTest().withoutItsRecordACommitEndsUnknown()),
        M13_NO_WINDOW(() -> new Level11TransactionTracesTest().anAttemptAfterTheEndOfTheRecordIsRefused()),
        M13_A_RESTART_KEEPS_THE_EXPIRY(
                () -> new Level11TransactionTracesTest().aLaterCallWithTheIdOfAnOpenRunGetsAWholeWindow()),
        M13_A_STALE_RUN_IS_SHARED(
                () -> new Level11TransactionTracesTest().aLaterCallWithTheIdOfAnOpenRunGetsAWholeWindow()),
        M13_A_BEGUN_RUN_TAKES_THE_NEW_RULE(() -> new Level11TransactionTracesTest().aLateCommitOfABegunRunStaysOut()),
        M13_A_DECISION_IGNORES_THE_OUTCOME_OF_A_BEGUN_RUN(
                () -> new Level11TransactionTracesTest().aRepetitionAtTheNewLevelFindsTheOutcome()),
        M13_BEGIN_REPLACES_A_NEW_RECORD(
                () -> new Level11TransactionTracesTest().aRepetitionAtANodeThatIsBehindFindsTheOutcome()),
        M13_AN_EXPIRED_OUTCOME_MEANS_NOTHING_WRITTEN(
                () -> new Level11TransactionTracesTest().aBegunCommitWhoseOutcomeHasExpiredInANewRecordEndsUnknown()),
        M14_KEYS_COUNT_ONLY_UNTIL_THE_ANSWER(() -> new TransactionQueueTest().keysCountUntilTheyAreResolved()),
        M14_ONE_KEY_FILLS_THE_LOOP(() -> new TransactionQueueTest().aBusyKeyHoldsUpNoOtherTransaction()),
        M14_THE_LIMIT_IGNORES_THE_LAG(() -> new TransactionQueueTest().fewerKeysStartWhileTheNodesLag()),
        M14_KEYS_COUNT_FOR_EVER(() -> new TransactionQueueTest().keysWhoseOwnerNeverAnswersStopCounting()),
        P15_ANY_ABSENCE_MEETS_THE_CONDITION(() -> new AbsenceTracesTest().aKeyThatCameAndWentHasAnotherAbsence()),
        P15_A_PUT_TAKES_ANY_ABSENCE(() -> new AbsenceTracesTest().aDelayedCreationDoesNotUndoADelete()),
        P15_A_RETRY_CANNOT_CREATE(() -> new AbsenceTracesTest().theRetryOfADelayedCreationTakesItsPlace()),
        P15_AN_ABSENCE_IGNORES_THE_FLOOR(() -> new AbsenceTracesTest().aCollectedTombstoneHidesNoWrite()),
        P15_A_LOWER_VERSION_IS_OLDER(() -> new AbsenceTracesTest().soHasOneThatWasWrittenInAnOldTerm()),
        STEPS_ARE_NOT_HEDGED(() -> new TransactionTracesTest().aTransactionGoesAroundAFrozenOwner()),
        A_LOCK_FORGETS_THE_TTL(() -> new TransactionTracesTest().aLockJudgesAndSetsExpiries()),
        A_REPEATED_LOCK_IGNORES_THE_EXPIRY(() -> new TransactionTracesTest().aRepeatedLockSeesThatItsValueHasExpired()),
        AN_UNLOCKED_VALUE_EXPIRES_UNSEEN(
                () -> new Level11TransactionTracesTest().theFeedReportsAValueThatHasExpiredUnderALock()),
        A_FULL_DISK_REFUSES_ALL_STEPS(() -> new TransactionTracesTest().fullDisksTakeAllStepsThatAddNoValue()),
        A_DROPPED_BUCKET_NEVER_ANSWERS(
                () -> new Level11TransactionTracesTest().aCommitIsFinishedAlthoughABucketWasDropped());

        @SuppressWarnings("ImmutableEnumChecker") // Each run builds its own cluster.
        private final Runnable trace;

        Mistake(Runnable trace) {
            this.trace = trace;
        }
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void aTraceCatchesTheMistake(Mistake mistake) {
        assertThatThrownBy(() -> Planted.during(mistake.name(), mistake.trace))
                .isInstanceOf(AssertionError.class)
                .hasMessageMatching("(?is).*expect(ed|ing).*");
    }
}
