package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule of wake-ups is needed: without it, a trace fails. */
class WakeUpMistakesTest {
    enum Mistake {
        X19_A_WAKE_UP_DURING_A_ROUND_IS_LOST(WakeUpTracesTest::alsoIfItArrivesDuringARound),
        X19_NOTES_ARE_NOT_RENEWED(WakeUpTracesTest::alsoAfterTheFirstNotesWouldHaveLapsed),
        X19_EVERY_WAKE_UP_COUNTS(WakeUpTracesTest::aLateWakeUpForADeliveredWriteCausesNoRound),
        X20_EVERY_ROUND_IS_PAID(WakeUpTracesTest::eightWritesASecondNeverWaitForATimer),
        X20_EVERY_ROUND_IS_FREE(WakeUpTracesTest::aStreamOfWritesCausesTenRoundsASecond),
        X19_A_MISSING_MEMBER_CAUSES_POLLING(WakeUpTracesTest::aMemberThatIsAwayCausesNoPolling),
        X19_A_CALL_SLEEPS_WITHOUT_A_NOTE(WakeUpTracesTest::aCallPollsIfAMemberHasNoRoomForItsNote);

        @SuppressWarnings("ImmutableEnumChecker") // Each run builds its own cluster.
        private final Consumer<WakeUpTracesTest> trace;

        Mistake(Consumer<WakeUpTracesTest> trace) {
            this.trace = trace;
        }
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void aTraceCatchesTheMistake(Mistake mistake) {
        assertThatThrownBy(() -> Planted.during(mistake.name(), () -> mistake.trace.accept(new WakeUpTracesTest())))
                .isInstanceOf(AssertionError.class)
                .hasMessageMatching("(?is).*expect(ed|ing).*");
    }
}
