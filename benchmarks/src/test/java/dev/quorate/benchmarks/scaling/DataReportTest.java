package dev.quorate.benchmarks.scaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.scaling.DataReport.Aim;
import dev.quorate.benchmarks.scaling.DataReport.Row;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DataReportTest {
    private final List<String> said = new ArrayList<>();
    private final DataReport report = new DataReport(said::add);

    @Test
    void eachAimComparesItsOwnFigures() {
        report.add(Row.SMALL_SNAPSHOT, took(0.5));
        report.add(Row.SNAPSHOT, took(1));
        report.add(Row.COPY, took(3));
        report.add(Row.START, took(5));
        report.add(Row.RESTORE_FILES, took(14));
        report.add(Row.RESTORED_START, took(6));
        report.add(Row.REFILL, new StepCost(1_000, 40, 20_000, 0, 0));
        report.add(Row.REPAIR, new StepCost(10, 10, 9_000, 0, 0));
        // Less processor time than the refill, but for half as many keys.
        report.add(Row.JOIN, new StepCost(500, 100, 17_500, 0, 0));

        assertThat(report.aims())
                .extracting(Aim::ratio, Aim::limit)
                .containsExactly(tuple(2.0, 2.0), tuple(2.5, 2.0), tuple(1.75, 1.5), tuple(0.25, 0.5));
    }

    @Test
    void aRatioIsAnnouncedOnceAsSoonAsItsFiguresAreKnown() {
        report.add(Row.REFILL, new StepCost(1_000, 4, 20_000, 5_000, 150_000));
        assertThat(said)
                .containsExactly(
                        "refill: 1,000 keys in 4.00 s, 250 a second; for each 20.00 us (5.00 of compilers) and 150 B");

        report.add(Row.REPAIR, took(3));
        report.add(Row.RESTORE_FILES, took(1));
        report.add(Row.COPY, took(1));

        assertThat(said)
                .filteredOn(line -> line.contains(", to "))
                .containsExactly("time of a repair, to a refill: 0.75");
        assertThat(report.text())
                .containsPattern("refill +1,000 +4.00 s +250 +20.00 us +5.00 us +150 B")
                .containsPattern("to a refill +0.75\n");
    }

    @Test
    void latencyCountsFromTheIntendedStartAndAColdProcessHasNoAim() {
        report.addCold("refill", window(2, 100), window(90, 100));
        report.add("refill", window(2, 100), LoadWindow.sum(List.of(window(1, 50), window(6, 50))));

        assertThat(report.aims()).singleElement().satisfies(aim -> {
            assertThat(aim.ratio()).isCloseTo(3, within(0.01));
            assertThat(aim.limit()).isEqualTo(2);
        });
        assertThat(report.text()).contains("refill, cold process");
        assertThat(report.isSound()).isTrue();
    }

    @Test
    void aStepThatDidNotDoItsWorkMakesTheReportUnsound() {
        report.expectExactly("keys of the repair", 10, 10);
        report.expectAtLeast("records of a part", 1_001, 1_000);
        assertThat(report.isSound()).isTrue();

        report.expectExactly("keys of the refill", 999, 1_000);
        report.expect("keys of the join", 12, 1, 10);
        report.add("join", window(2, 100), window(0, 0));

        assertThat(report.isSound()).isFalse();
        assertThat(report.text())
                .contains(
                        "keys of the refill: 999, and not 1,000",
                        "keys of the join: 12, and not at most 10",
                        "no operation was answered");
        assertThat(report.json().getAsJsonArray("failedChecks")).hasSize(3);
    }

    @Test
    void oneSlowSnapshotDoesNotMoveTheMedian() {
        assertThat(StepCost.median(List.of(took(3), took(90), took(1), took(2), took(4))))
                .isEqualTo(took(3));
    }

    private static StepCost took(double seconds) {
        return new StepCost(1_000, seconds, 0, 0, 0);
    }

    /** Operations that were late by so much, and then answered at once. */
    private static LoadWindow window(long lateMillis, int operations) {
        Recording recording = new Recording();
        for (int i = 0; i < operations; i++) {
            recording.success(0, lateMillis * 1_000_000, lateMillis * 1_000_000);
        }
        return new LoadWindow(recording.take(), 1, 0, 0);
    }
}
