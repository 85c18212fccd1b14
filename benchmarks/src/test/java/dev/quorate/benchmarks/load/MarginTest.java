package dev.quorate.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

class MarginTest {
    private static final Margin TENTH = new Margin(0.1);

    /** How many rounds a comparison of four rounds takes, if its margin depends on their number like this. */
    private static int rounds(Margin margin, IntToDoubleFunction widestAfter) throws InterruptedException {
        List<Integer> kept = new ArrayList<>();
        new Turns(1, 4, line -> {}, margin.extension(() -> widestAfter.applyAsDouble(kept.size())))
                .take(List.of("a"), (side, round) -> round, (side, round) -> kept.add(round));
        return kept.size();
    }

    @Test
    void roundsAreAddedUntilTheMarginIsReached() throws InterruptedException {
        assertThat(rounds(TENTH, done -> 0.65 / done)).isEqualTo(7);
        assertThat(rounds(TENTH, done -> 0)).isEqualTo(4);
        assertThat(TENTH.text(0.093)).contains("10 % was reached", "9.3 %");
    }

    @Test
    void aMarginThatStaysWideEndsAtTheBoundAndIsReported() throws InterruptedException {
        assertThat(rounds(TENTH, done -> 0.3)).isEqualTo(20);
        assertThat(TENTH.text(0.3)).contains("10 % was not reached", "30.0 %");
    }

    @Test
    void withoutTheOptionNothingIsAdded() throws InterruptedException {
        assertThat(rounds(new Margin(), done -> 0.3)).isEqualTo(4);
        assertThat(new Margin().text(0.3)).isEmpty();
    }
}
