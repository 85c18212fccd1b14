package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule of summaries is needed: without it, a trace fails. */
class SpanMistakesTest {
    enum Mistake {
        Q10_A_HIGHER_PROMISE_IS_SETTLED(SpanTracesTest::aStateBelowAHigherPromiseIsReadByAGet),
        Q10_AN_INTENT_IS_SETTLED(SpanTracesTest::aCountWaitsForACommitWhoseKeyIsStillLocked),
        Q10_A_LINEARIZABLE_VALUE_ENDS_AT_ITS_SECOND(SpanTracesTest::aLinearizableValueEndsAtItsMillisecond),
        Q10_BALLOTS_ARE_NOT_HASHED_WITH_THEIR_KEYS(SpanTracesTest::ownersWithEqualBallotsOfOtherKeysDiffer),
        Q10_A_SUMMARY_SKIPS_THE_BARRIER(SpanTracesTest::aBlockingCountHasOnlyWhatNoCrashUndoes),
        Q10_A_RECOVERING_OWNER_SUMMARISES(SpanTracesTest::anOwnerThatHasLostItsDiskSummarisesNothing),
        Q10_A_REVERSE_QUERY_SKIPS_THE_KEY_BELOW_A_SPAN(SpanTracesTest::aCountBackwardsHasTheKeysAtTheCuts),
        Q11_ONE_OWNER_IS_TRUSTED(SpanTracesTest::anOwnerThatLacksTheLastKeysDoesNotEndTheRange),
        Q11_THE_END_HAS_NO_DIGEST(SpanTracesTest::anOwnerThatLacksTheLastKeysDoesNotEndTheRange),
        Q11_A_MAJORITY_CONFIRMS(SpanTracesTest::aBlockingCountRepairsTheOwnerOutsideOfItsMajority),
        Q12_A_NEW_KEY_LEAVES_ITS_SUMMARY(SpanTracesTest::aNewKeyAmongDeletedOnesIsShown),
        Q12_A_WRITE_DURING_THE_LISTING_IS_MISSED(SpanTracesTest::aWriteDuringTheListingSpoilsItsSpan),
        Q12_A_SPAN_STANDS_FOR_ITS_DROPPED_NEIGHBOUR(SpanTracesTest::aNewKeyAmongDeletedOnesIsShown),
        Q12_KEPT_SPANS_OVERLAP(SpanTracesTest::countsAndQueriesFollowPutsDeletesAndErasures),
        Q12_A_SUMMARY_OUTLIVES_ITS_FIRST_VALUE(SpanTracesTest::aSummaryEndsWithItsFirstValue),
        Q12_A_SUMMARY_SURVIVES_AN_ERASURE(SpanTracesTest::noSummarySurvivesAnErasure),
        Q12_A_SUMMARY_SURVIVES_THE_REPAIR_OF_AN_ENTRY(SpanTracesTest::norTheRepairOfAMissingEntry);

        @SuppressWarnings("ImmutableEnumChecker") // Each run builds its own cluster.
        private final Consumer<SpanTracesTest> trace;

        Mistake(Consumer<SpanTracesTest> trace) {
            this.trace = trace;
        }
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void aTraceCatchesTheMistake(Mistake mistake) {
        assertThatThrownBy(() -> Planted.during(mistake.name(), () -> mistake.trace.accept(new SpanTracesTest())))
                .isInstanceOf(AssertionError.class)
                .hasMessageMatching("(?is).*expect(ed|ing).*");
    }
}
