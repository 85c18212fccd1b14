package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.ring.BucketType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each of the rules O8 to O15 is needed: without it, a trace fails for the reason that the rule gives. */
class OfferMistakesTest {
    private static final OfferedWritesTest OFFERED = new OfferedWritesTest();
    private static final RepeatedWritesTest REPEATED = new RepeatedWritesTest();
    private static final PartitionedWritesTest PARTITIONED = new PartitionedWritesTest();

    enum OfferMistake {
        O8_THE_COORDINATOR_STORES_FIRST(
                () -> OFFERED.aWriteThatHasMissedAnotherIsBuiltAgainBeforeItIsStored(BucketType.SIBLINGS),
                OfferWorld.COPIES),
        O9_THE_PARTNER_TAKES_ANY_OFFER(
                () -> OFFERED.aWriteThatHasMissedAnotherIsBuiltAgainBeforeItIsStored(BucketType.SIBLINGS),
                OfferedWritesTest.VALUES),
        O9_THE_SECOND_BUILD_IGNORES_THE_RECORD(
                () -> OFFERED.aWriteThatHasMissedAnotherIsBuiltAgainBeforeItIsStored(BucketType.SIBLINGS),
                OfferedWritesTest.VALUES),
        O9_FIVE_OWNERS_ARE_NOT_READ_FIRST(() -> OFFERED.fiveOwnersAreReadFirst(), OfferedWritesTest.VALUES),
        O10_A_SECOND_BUILD_WHILE_AN_OWNER_IS_SILENT(
                () -> OFFERED.noSecondCopyIsBuiltWhileAnOwnerIsSilent(), OfferWorld.COPIES),
        O11_A_LATER_WRITE_COVERS_AN_OPEN_OFFER(
                () -> OFFERED.overlappingAddsKeepAllItemsAndOneInterval(), OfferedWritesTest.VALUES),
        O11_THE_OWN_INTERVAL_STAYS_OPEN(
                () -> OFFERED.aLaterAddDoesNotCoverAnOfferThatWasGivenUp(), OfferedWritesTest.VALUES),
        O12_AN_OBJECTION_IS_IGNORED(
                () -> PARTITIONED.aPutThatHasMissedAValueIsNotStoredWithAFallback(), OfferWorld.COPIES),
        O13_A_REPETITION_DOES_NOT_ASK(
                () -> REPEATED.aRepetitionDoesNotUndoWhatFollowedItsFirstAttempt(BucketType.LATEST), OfferWorld.COPIES),
        O13_AN_ASKED_OWNER_TAKES_EARLIER_OFFERS(
                () -> REPEATED.anOwnerThatWasAskedTakesNoEarlierOffer(false), OfferWorld.COPIES),
        O13_AN_ASKED_OWNER_TAKES_EARLIER_SECOND_OFFERS(
                () -> REPEATED.anOwnerThatWasAskedTakesNoEarlierOffer(true), OfferWorld.COPIES),
        O13_AN_ASKED_OWNER_BUILDS_EARLIER_ATTEMPTS(
                () -> REPEATED.anOwnerThatWasAskedBuildsNoEarlierAttempt(), OfferWorld.COPIES),
        O13_THE_PARTNER_NOTES_NO_CALL(
                () -> REPEATED.aCopyThatOnlyThePartnerHoldsIsFoundAndBroughtToAQuorum(), OfferWorld.COPIES),
        O13_THE_COORDINATOR_NOTES_NO_CALL(
                () -> REPEATED.theCoordinatorKnowsACopyWhilePartnerAndThirdOwnerAreLate(), OfferWorld.COPIES),
        O13_AN_OPEN_OFFER_SAYS_NO(() -> REPEATED.aCoordinatorWithAnOpenOfferCannotTell(), OfferWorld.COPIES),
        O13_A_YOUNG_PROCESS_SAYS_NO(() -> REPEATED.aRestartedPartnerCannotTell(), OfferWorld.COPIES),
        O13_A_YOUNG_PROCESS_TAKES_OFFERS(
                () -> REPEATED.aRestartedOwnerTakesNoOfferThatIsOlderThanItsProcess(), OfferWorld.COPIES),
        O13_AN_OLD_OWNER_SAYS_NO(() -> REPEATED.theOldOwnerOfAFlippedSlotCannotTell(), OfferWorld.COPIES),
        O13_A_NEW_OWNER_SAYS_NO(() -> REPEATED.theNewOwnerOfASlotCannotTell(), OfferWorld.COPIES),
        O13_TWO_REPETITIONS_WITH_ONE_NUMBER_ARE_TAKEN(
                REPEATED::ofTwoRepetitionsWithOneNumberOnlyOneIsStored, OfferWorld.COPIES),
        O14_THE_NO_OF_A_MAJORITY_IS_ENOUGH(() -> REPEATED.ofFiveOwnersFourMustDenyACall(), OfferWorld.COPIES),
        O14_A_YES_IS_ACKNOWLEDGED_AT_ONCE(
                () -> REPEATED.aCopyThatOnlyThePartnerHoldsIsFoundAndBroughtToAQuorum(), "on one disk"),
        O14_A_REPETITION_WAITS_FOR_ALL_OWNERS(
                () -> REPEATED.aRepetitionWhoseFirstAttemptIsLostReplacesTheOldValue(BucketType.LATEST),
                RepeatedWritesTest.SUCCESS),
        O14_A_FALLBACK_FORWARDS_THE_REPETITION_OF_ITS_WRITE(
                () -> PARTITIONED.aFallbackThatHasStoredAWriteAnswersItsRepetition(BucketType.SIBLINGS),
                OfferWorld.COPIES),
        O14_A_THIRD_ATTEMPT_OVERLOOKS_THE_SECOND(
                PARTITIONED::anAddIsNotAcknowledgedWhileACopyFromTheOtherSideMayFollow, PartitionedWritesTest.REFUSAL),
        O14_A_FAR_OWNER_REPEATS_THE_VERDICT_OF_A_LOCAL_QUORUM(
                () -> new DatacentersTest().aRepetitionInAnotherDatacenterDoesNotReportWhatHeldOnlyInTheFirst(),
                "AT_ONCE"),
        O15_A_DELETE_IS_STORED_ALONE(
                () -> PARTITIONED.aDeleteWithoutAMajorityIsRefused(BucketType.SIBLINGS, true),
                PartitionedWritesTest.REFUSAL),
        O15_A_FALLBACK_COORDINATES_A_DELETE(
                () -> PARTITIONED.aDeleteWithoutAMajorityIsRefused(BucketType.LATEST, false),
                PartitionedWritesTest.REFUSAL);

        @SuppressWarnings("ImmutableEnumChecker") // Each run builds its own cluster.
        private final Runnable trace;

        private final String failingCheck;

        OfferMistake(Runnable trace, String failingCheck) {
            this.trace = trace;
            this.failingCheck = failingCheck;
        }
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void theMistakeIsCaught(OfferMistake mistake) {
        assertThatThrownBy(() -> Planted.during(mistake.name(), mistake.trace))
                .hasMessageContaining(mistake.failingCheck);
    }
}
