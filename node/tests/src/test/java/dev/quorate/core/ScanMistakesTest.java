package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule of requests for several slots is needed: without it, a trace fails. */
class ScanMistakesTest {
    enum ScanMistake {
        Q13_ONLY_THE_FIRST_RANGE_IS_CHECKED(ScanTracesTest::anOwnerRefusesOnlyTheRangesOfAnotherRow),
        Q13_A_RANGE_IS_CHECKED_ONLY_BEFORE_ITS_READ(ScanTracesTest::anOwnerRefusesARangeThatIsSplitDuringItsRead),
        Q13_A_RANGE_IS_NOT_CHECKED_AFTER_THE_BARRIER(ScanTracesTest::anOwnerRefusesARangeThatIsSplitDuringItsBarrier),
        Q13_A_PAGE_OF_STORAGE_COVERS_ALL_ITS_RANGES(ScanTracesTest::aStepEndsBeforeARangeThatAnOwnerHasNotReached),
        Q13_A_RANGE_THAT_WAS_NOT_REACHED_IS_EMPTY(ScanTracesTest::aStepEndsBeforeARangeThatAnOwnerHasNotReached);

        @SuppressWarnings("ImmutableEnumChecker") // Each run builds its own cluster.
        private final Consumer<ScanTracesTest> trace;

        ScanMistake(Consumer<ScanTracesTest> trace) {
            this.trace = trace;
        }
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void aTraceCatchesTheMistake(ScanMistake mistake) {
        assertThatThrownBy(() -> Planted.during(mistake.name(), () -> mistake.trace.accept(new ScanTracesTest())))
                .isInstanceOf(AssertionError.class)
                .hasMessageMatching("(?is).*expect(ed|ing).*");
    }
}
