package dev.quorate.integration.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A passing trial has hardly any failures, so it would not show that the check accepts too many. */
final class ToleranceTest {
    private static final Tolerance FEW = Tolerance.few(Duration.ofNanos(2));

    private static Load.Failed failed(String client, long atNanos) {
        return new Load.Failed(atNanos, client, "put", null);
    }

    @Test
    void aPhaseWithoutAFaultToleratesNoFailure() {
        assertThat(Tolerance.NONE.tooMany(List.of(failed("a", 0)))).hasSize(1);
    }

    @Test
    void failuresAreCountedForEachClient() {
        List<Load.Failed> failures = LongStream.range(0, 7)
                .mapToObj(at -> failed(at % 2 == 0 ? "a" : "b", at))
                .toList();

        assertThat(FEW.tooMany(failures)).containsExactly(failed("a", 6));
    }

    @Test
    void timeCountsFromTheBeginningOfThePhase() {
        assertThat(FEW.tooLate(List.of(failed("a", 12), failed("b", 13)), 10)).containsExactly(failed("b", 13));
    }
}
