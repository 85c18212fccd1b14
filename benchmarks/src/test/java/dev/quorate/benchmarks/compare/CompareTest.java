package dev.quorate.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.benchmarks.cluster.ClusterShape;
import dev.quorate.benchmarks.compare.StoreFigures.Sample;
import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Margin;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The workloads, turns, tables and chart of a comparison between stores. */
class CompareTest {
    private static final Workload.DataSet DATA = new Workload.DataSet(50, List.of(100, 1000));

    private static final List<Workload> ONLY_GETS = DATA.workloads(
                    List.of(Workload.YcsbMix.C), List.of(KeyDistribution.uniform))
            .subList(0, 1);

    private static final StoreFigures OURS = store("Quorate", 20, 2000, 1000, 1000, 4000, 2000, 1000);
    /** Half as fast with "wins", four times as fast with "loses", and either with "open". */
    private static final StoreFigures THEIRS = store("Other", 10, 1000, 4000, 500, 2000, 8000, 1500);

    /** Two rounds of three workloads. */
    private static StoreFigures store(String name, double cost, double... throughputs) {
        List<String> workloads = List.of("wins", "loses", "open");
        List<Sample> turns = IntStream.range(0, throughputs.length)
                .mapToObj(turn -> new Sample(
                        workloads.get(turn % 3),
                        1,
                        throughputs[turn],
                        cost * 1e2,
                        cost * 1e3,
                        cost,
                        5,
                        cost * 1e8,
                        40_000,
                        20_000,
                        Map.of()))
                .toList();
        return new StoreFigures(name, "its setting", "synced", "Its promise.", turns);
    }

    private static CompareResult result(StoreFigures... stores) {
        return new CompareResult(List.of(stores), 50, 64, 2, new ClusterShape(1, false, 1), false);
    }

    @Test
    void eachWorkloadUsesOnlyValuesOfItsSize() {
        List<Workload> all = DATA.workloads(
                List.of(Workload.YcsbMix.values()), List.of(KeyDistribution.uniform, KeyDistribution.zipf));
        UnaryOperator<byte[]> values = DATA.values();
        SplittableRandom random = new SplittableRandom(1);

        assertThat(all)
                .extracting(Workload::name)
                .hasSize(12)
                .doesNotHaveDuplicates()
                .contains("B (95 % reads), zipf, 1 KB");
        for (Workload workload : all) {
            for (int draw = 0; draw < 500; draw++) {
                assertThat(values.apply(BenchKey.of(workload.keys().choose(random))))
                        .hasSize(workload.name().endsWith("1 KB") ? 1000 : 100);
            }
        }
    }

    @Test
    void ratiosPairTheTurnsOfOneRound() {
        assertThat(result(OURS, THEIRS).text())
                .contains(
                        "| wins | 3,000 | 1,500 (2.00) |",
                        "| loses | 1,500 | 6,000 (0.25) |",
                        "| open | 1,000 | 1,000 (1.15 +- 1.27) |")
                .contains(
                        "| Quorate | 2.00 | 5.0 | 1.59 +- 0.73 | 2.0 % | 1.0 % | 0 |",
                        "- Other (its setting): Its promise.");
    }

    @Test
    void theChartShowsLossesAndCountsAHigherCostAsOne() {
        String svg = CompareChart.svg(result(OURS, THEIRS));

        assertThat(Pattern.compile(">([0-9.]+×[^<]*)<").matcher(svg).results().map(found -> found.group(1)))
                .containsExactly("2.0×", "4.0×", "1.2×", "2.0×", "2.0×", "2.0×");
        assertThat(svg)
                .containsSubsequence(
                        ">wins<", CompareChart.AHEAD, ">loses<", CompareChart.BEHIND, ">open<", CompareChart.UNDECIDED);
        assertThat(svg.substring(svg.indexOf(">p99 latency<")))
                .contains(CompareChart.BEHIND)
                .doesNotContain(CompareChart.AHEAD);
    }

    @Test
    void aTurnWithoutAnAnswerIsAFailureAndGivesNoRatio() {
        CompareResult result = result(OURS, store("Stalled", 10, 0, 1, 1, 0, 1, 1));

        assertThat(result.text()).contains("| wins | 3,000 | 0 (unknown) |", "{STALLED_TURN=2}");
        assertThat(CompareChart.svg(result)).contains("2 failed", "unknown").doesNotContain("NaN", "Infinity");
    }

    @Test
    void aStoreThatKeepsGettingFasterGetsAWarning() {
        StoreFigures cold = store("Cold", 10, 100, 100, 100, 140, 150, 160);
        StoreFigures noisy = store("Noisy", 10, 100, 100, 100, 80, 110, 160);
        StoreFigures slowing = store("Slowing", 10, 140, 150, 160, 100, 100, 100);

        assertThat(result(noisy, cold, slowing).text())
                .containsOnlyOnce("Warning:")
                .contains("Warning: Cold got faster");
    }

    @Test
    void aSavedRunCanBeShownWithSomeOfItsPeers() {
        StoreFigures oneReplica = store("Quorate, R=1", 10, 2, 2, 2, 2, 2, 2);
        CompareResult all = result(OURS, store("Cold 5.0", 10, 1, 1, 1, 1, 1, 1), THEIRS, oneReplica);

        assertThat(all.withPeers(List.of("other")).stores()).containsExactly(OURS, THEIRS, oneReplica);
        assertThatThrownBy(() -> all.withPeers(List.of("etcd"))).hasMessageEndingWith(": Cold 5.0; Other");
    }

    @Test
    void storesWithOtherTurnsAreNotCompared() {
        assertThatThrownBy(() -> result(OURS, store("Short", 10, 1, 1, 1))).hasMessageContaining("the same turns");
    }

    @Test
    void aRunAtFixedRatesAlsoComparesTheMedian() {
        assertThat(new CompareResult(List.of(OURS, THEIRS), 50, 64, 2, new ClusterShape(1, false, 1), true).text())
                .contains("fixed rates, 2 rounds", "| Median, ms |", "| wins | 2.00 | 1.00 (2.00) |");
    }

    @Test
    void aPercentageIsOfTheMaximum() {
        Workload workload = DATA.workloads(List.of(Workload.YcsbMix.A), List.of(KeyDistribution.uniform))
                .get(0);
        Workload twentieth = new Rate.Converter().convert("5%").applyTo(workload, 19_000);

        assertThat(twentieth.rate()).isEqualTo(950);
        assertThat(twentieth.name()).endsWith("100 B, 950 a second (5 % of 19,000)");
        assertThat(new Rate.Converter()
                        .convert("1000")
                        .applyTo(workload, 19_000)
                        .rate())
                .isEqualTo(1000);
    }

    @Test
    void theWidestMarginIsThatOfTheLeastCertainWorkload() {
        StoreFigures answeredOnce = store("Stalled", 10, 0, 1, 1, 1, 1, 1);

        assertThat(StoreFigures.widestMargin(List.of(OURS, THEIRS), false)).isCloseTo(Math.log(3), within(1e-9));
        assertThat(StoreFigures.widestMargin(List.of(OURS, THEIRS), true)).isCloseTo(0, within(1e-9));
        assertThat(StoreFigures.widestMargin(List.of(OURS, answeredOnce), false))
                .isInfinite();
    }

    /** Counts its puts, and fails an operation on request. */
    private static final class FakeStore implements Target {
        final AtomicInteger puts = new AtomicInteger();
        final AtomicBoolean failsNext = new AtomicBoolean();

        @Override
        public void start(Target.Operation operation, byte[] key, Target.Completion completion) {
            puts.addAndGet(operation == Target.Operation.PUT ? 1 : 0);
            if (failsNext.getAndSet(false)) {
                completion.completed("MISSING");
            } else {
                CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS).execute(() -> completion.completed(null));
            }
        }

        @Override
        public void close() {}
    }

    @Test
    void theFirstRoundIsDroppedAndAFailureOutsideOfTheMeasuredStretchCounts() throws InterruptedException {
        FakeStore failsAtFirst = new FakeStore();
        Contender store = new Contender("store", StoreSetting.ETCD, failsAtFirst, ServerProcesses.none());
        List<String> progress = new ArrayList<>();
        Consumer<String> atStartOfRound = line -> {
            progress.add(line);
            failsAtFirst.failsNext.set(true);
        };

        new StoreTurns(List.of(store), ONLY_GETS, 1, atStartOfRound).measure(1, Duration.ofMillis(1), new Margin());

        assertThat(progress).containsExactly("warming up", "round 1/1");
        assertThat(store.figures().turns()).extracting(Sample::failures).containsExactly(Map.of("MISSING", 1L));
    }

    @Test
    void valkeyIsLoadedThroughTheClientThatBatches() throws InterruptedException {
        FakeStore pooled = new FakeStore();
        FakeStore batched = new FakeStore();
        List<Contender> valkey = List.of(
                new Contender("pooled", StoreSetting.VALKEY, pooled, ServerProcesses.none()),
                new Contender("batched", StoreSetting.VALKEY_BATCHED, batched, ServerProcesses.none()));

        new StoreTurns(valkey, ONLY_GETS, 1, line -> {}).prepare(300, Duration.ZERO);

        assertThat(pooled.puts).hasValue(0);
        assertThat(batched.puts).hasValue(300);
    }
}
