package dev.quorate.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.features.TransactionStore.Kind;
import dev.quorate.benchmarks.features.TransactionTable.Row;
import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class TransactionsTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(30);

    private final List<List<Long>> writes = new ArrayList<>();
    private final Target plain = new Target() {
        @Override
        public void start(Operation operation, byte[] key, Completion completion) {
            writes.add(List.of(BenchKey.numberOf(key)));
        }

        @Override
        public void close() {}
    };
    private final TransactionStore store = new TransactionStore(
            Kind.THIS_BUILD,
            plain,
            (keys, completion) ->
                    writes.add(keys.stream().map(BenchKey::numberOf).toList()),
            ServerProcesses.none(),
            3);

    @Test
    void noLoadWritesANewKeyTwice() {
        for (int size : List.of(2, 1, 2)) {
            write(new TransactionLoad(size, 1, true, false));
        }

        assertThat(writes).containsExactly(List.of(3L, 4L), List.of(5L), List.of(6L, 7L));
    }

    @Test
    void aTransactionTakesEachExistingKeyAtMostOnce() {
        write(new TransactionLoad(3, 1, false, false));

        assertThat(writes.get(0)).containsExactlyInAnyOrder(0L, 1L, 2L);
    }

    @Test
    void ratiosCompareTheSameLoadOfTwoBuildsAndThePutsOfOne() {
        TransactionLoad two = new TransactionLoad(2, 64, false, false);
        List<Row> rows = List.of(
                new Row(Kind.THIS_BUILD, two.asPuts(), List.of(turn(1000, 1))),
                new Row(Kind.THIS_BUILD, two, List.of(turn(200, 3))),
                new Row(Kind.OTHER_BUILD, two, List.of(turn(100, 6))));

        assertThat(new TransactionTable(rows, ROUND_TRIP).text().lines())
                .containsExactly(
                        "|Write|In flight|Store|Op/s|To puts|To the other|p50, ms|p50 to the other|Nodes' CPU, us/op|Failed|",
                        "|---|---|---|---|---|---|---|---|---|---|",
                        "|put|64|this build|1000|||1.00||50|0|",
                        "|transaction of 2 keys|64|this build|200|0.200 +- 0.000|2.000 +- 0.000|3.00|0.500 +- 0.000|50|0|",
                        "|transaction of 2 keys|64|the other|100|||6.00||50|0|");
    }

    @Test
    void aTurnWithoutAnAnswerCountsAsAFailureAndNotAsNoRoundTrips() {
        Row row = new Row(Kind.THIS_BUILD, new TransactionLoad(2, 1, true, true), List.of(turn(10, 90), turn(0, 0)));

        assertThat(new TransactionTable(List.of(row), ROUND_TRIP).text())
                .contains("|Round trips|Failed|", "|distant transaction of 2 new keys|", "|3.0|{STALLED_TURN=1}|");
    }

    private void write(TransactionLoad load) {
        store.targetOf(load).start(Target.Operation.PUT, BenchKey.of(0), failure -> {});
    }

    private static Measurement turn(long operations, long latencyMillis) {
        Histogram nanos = new Histogram(4);
        nanos.recordValueWithCount(Duration.ofMillis(latencyMillis).toNanos(), operations);
        return new Measurement(operations, 1, nanos, nanos, new TreeMap<>(), 50, 0);
    }
}
