package dev.quorate.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.benchmarks.load.ColdStart.Second;
import dev.quorate.benchmarks.load.ColdStartResult.Starts;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ColdStartTest {
    /** Each digit is a second of 100 answers that take so many milliseconds. In a 0, all fail. */
    private static List<Second> seconds(String millis) {
        return millis.chars()
                .mapToObj(digit -> {
                    Histogram response = Recording.emptyHistogram();
                    if (digit != '0') {
                        response.recordValueWithCount((digit - '0') * 1_000_000L, 100);
                    }
                    return new Second(response, digit == '0' ? Map.of("OVERLOADED", 100L) : Map.of(), 50_000, 10_000);
                })
                .toList();
    }

    private static ColdStart start(String first, String later) {
        return ColdStart.of(3, seconds(first), seconds(later));
    }

    private static String report(ColdStart ours, ColdStart theirs) {
        return new ColdStartResult(
                        100, List.of(new Starts("Ours", List.of(ours)), new Starts("Theirs", List.of(theirs))))
                .text();
    }

    @Test
    void nodesAreWarmWhenTheMedianStaysWithinTwiceTheWarmOne() {
        assertThat(start("9999333333", "22222").secondsUntilWarm()).isEqualTo(4);
        assertThat(start("9922299922222", "").secondsUntilWarm()).isEqualTo(8);
        assertThat(start("22222", "").secondsUntilWarm()).isEqualTo(1);
    }

    @Test
    void aShortPauseLaterDoesNotCount() {
        assertThat(start("999222229922222229", "").secondsUntilWarm()).isEqualTo(3);
    }

    @Test
    void secondsOfFailuresAreSlowAndNeverTheWarmOnes() {
        ColdStart start = start("00000222222", "");

        assertThat(start.secondsUntilWarm()).isEqualTo(5);
        assertThat(start.warm().medianMicros()).isCloseTo(2000, within(5.0));
        assertThat(start("00000", "").becameWarm()).isFalse();
    }

    @Test
    void nodesThatAreEvenlySlowUntilTheBurstNeverBecameWarm() {
        assertThat(start("9999999999", "22222").becameWarm()).isFalse();
    }

    @Test
    void theReportHasEachIntervalAndTheRatio() {
        assertThat(report(start("99992222222222222222", ""), start("99999999222222222222", "")))
                .contains(
                        "| 0 to 15 s | 100 | 2.00 | 9.0 | 500 | 20 % |",
                        "| 15 to 20 s | 100 | 2.00 | 2.0 | 500 | 20 % |",
                        "| Theirs | 3.0 | 8 | 0.50 | 1.0 | 1.00 | 0 |",
                        "warning: Ours was still compiling");
    }

    @Test
    void theReportNamesTheReasonsOfFailures() {
        assertThat(report(start("00222222", ""), start("22222222", "")))
                .contains("Failures of Ours: {OVERLOADED=200}")
                .doesNotContain("Failures of Theirs");
    }

    @Test
    void aTimeBeyondTheMeasurementGivesOnlyABound() {
        ColdStart soon = start("9999222222", "");
        ColdStart never = start("9999999999", "22222");

        assertThat(report(soon, never)).contains("| over 10 | below 0.40 |");
        assertThat(report(never, soon)).contains("| 4 | above 2.50 |");
        assertThat(report(never, never)).contains("| over 10 | unknown |");
    }
}
