package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule of indexes is needed: without it, a trace fails. */
class IndexMistakesTest {
    enum Mistake {
        IX1_THE_CLOCK_GIVES_THE_VERSION(() -> writes().aCoordinatorWithASlowerClockRevivesAnEntry()),
        IX1_THE_LAST_ARRIVAL_WINS(() -> writes().aLateDeleteHidesNoLaterEntry()),
        P11_TERMS_IGNORE_THE_FLOOR(() -> writes().theBallotsOfEntriesGrowAcrossTheCollectionOfTheirKey()),
        IX2_THE_ACCEPT_PRECEDES_THE_ENTRIES(
                () -> writes().aWriteWhoseEntryReachesNoMajorityIsNotAppliedAndNeverAppears()),
        IX2_ONE_OWNER_IS_ENOUGH(() -> writes().aWriteWhoseEntryReachesNoMajorityIsNotAppliedAndNeverAppears()),
        IX2_THE_OWN_RECORD_COUNTS_AS_THE_LATEST(() -> writes().aCoordinatorThatHasMissedAChangeStoresTheEntryAgain()),
        IX2_A_RETRY_KEEPS_EARLIER_ENTRIES(() -> writes().aWriteStoresAgainWhatAQueryHasDeletedBeforeItsAccept()),
        IX2_A_FAILED_STORE_WITHDRAWS_EARLIER_PROPOSALS(
                () -> writes().afterALostAcceptTheSameFailureHasAnUnknownOutcome()),
        IX2_THE_OTHERS_ARE_ASKED_BEFORE_THE_OWN_MERGE(
                () -> writes().anOwnerThatLosesItsDiskAfterItsAnswerRecoversTheEntry()),
        IX3_ENTRIES_ARE_DELETED_BEFORE_THE_ACCEPT(
                () -> writes().aWriteStoresAgainWhatAQueryHasDeletedBeforeItsAccept()),
        IX3_NOTHING_IS_DELETED(() -> new IndexClientsTest().aKeyMovesWithItsField()),
        IX4_A_QUERY_TRUSTS_THE_ENTRY(() -> writes().aQueryRemovesTheEntryWhoseDeleteACrashHasLost()),
        IX4_A_QUERY_ASKS_ONE_OWNER(() -> writes().anEntryThatOneOwnerLacksIsFound()),
        IX5_A_READ_IS_ENOUGH_TO_DELETE(() -> writes().aWriteStoresAgainWhatAQueryHasDeletedBeforeItsAccept()),
        IX5_A_REPAIR_DOES_NOT_CHECK(() -> writes().aLateRepairLeavesAnEntryThatHasBecomeRight()),
        IX5_NOTHING_IS_REPAIRED(() -> writes().aQueryRemovesTheEntryWhoseDeleteACrashHasLost()),
        IX6_AN_INTENT_HAS_NO_ENTRIES(() -> writes().theCommitOfATransactionNeedsNoFurtherEntry()),
        IX6_AN_INTENT_REPLACES_THE_ENTRIES(() -> writes().theAbortOfATransactionNeedsNoFurtherEntry()),
        IX7_AN_EXPIRED_VALUE_IS_JUST_COLLECTED(
                () -> new IndexClientsTest().collectionRemovesAnExpiredValueWithItsEntries()),
        IX8_A_VOTER_TAKES_AN_OLDER_PROPOSER(
                () -> builds().anAcceptThatWasComputedBeforeTheIndexIsRefusedAfterItsBuild()),
        IX9_AN_OWNER_ANSWERS_BEFORE_IT_KNOWS_THE_INDEX(() -> builds().aBuildWaitsForAnOwnerThatDoesNotKnowTheIndex()),
        IX9_A_BUILD_ASKS_A_MAJORITY(() -> builds().aBuildWaitsForAnOwnerThatIsDownAndNamesIt()),
        IX9_A_BUILD_TRUSTS_THE_HIGHEST_STATE(() -> builds().aBuildSettlesAProposalThatOnlyOneOwnerHas()),
        IX9_A_LATE_BUILDER_FINISHES_BY_NAME(() -> builds().aLateBuilderCannotFinishAnIndexThatWasRebuilt()),
        IX10_THE_HOLD_LETS_ENTRIES_PASS(() -> writes().aSnapshotFailsNoWriteAndRestoresACompleteIndex()),
        IX11_A_LOSS_REBUILDS_NOTHING(() -> builds().anUnsafeReplacementRebuildsTheIndex()),
        IX11_A_RESTART_FORGETS_THE_LOSS(() -> builds().aLostDiskRebuildsTheIndexOfABucketWithOneReplica()),
        IX11_A_WIPED_OWNER_LISTS_ENTRIES(() -> builds().aLostDiskRebuildsTheIndexOfABucketWithOneReplica()),
        IX11_AN_OLDER_COPY_JUDGES_BY_ITS_OWN_RING(() -> builds().anOlderCopyRebuildsAnIndexThatItsRingLacks()),
        IX12_AN_ENTRY_THAT_LIVES_AGAIN_IS_NOT_LISTED(() -> new IndexClientsTest().aKeyMovesWithItsField()),
        IX12_AN_UNLISTED_ENTRY_COUNTS_AS_DELETED(() -> writes().anEntryThatOneOwnerLacksIsFound());

        @SuppressWarnings("ImmutableEnumChecker") // Each run builds its own cluster.
        private final Runnable trace;

        Mistake(Runnable trace) {
            this.trace = trace;
        }
    }

    private static IndexTracesTest writes() {
        return new IndexTracesTest();
    }

    private static IndexBuildTest builds() {
        return new IndexBuildTest();
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void aTraceCatchesTheMistake(Mistake mistake) {
        assertThatThrownBy(() -> Planted.during(mistake.name(), mistake.trace::run))
                .isInstanceOf(AssertionError.class)
                .hasMessageMatching("(?is).*expect(ed|ing).*");
    }
}
