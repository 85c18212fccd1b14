package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.features.TransactionStore.Kind;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.benchmarks.load.WarmUp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Warms up running stores, and measures the same loads on them by turns. */
record TransactionTurns(List<TransactionStore> stores, Consumer<String> progress) {
    private static final Duration SETTLE = Duration.ofMillis(100);

    /** The load on one store in a step of the warm-up. The compilers work in bursts, so a shorter step could fall between two of them. */
    private static final Duration MAX_STEP = Duration.ofSeconds(5);

    private record Side(TransactionStore store, TransactionTable.Row row) {}

    /**
     * Loads the builds in turn until all are warm in the same step, so that none has had more time. etcd compiles nothing, and gets only the first step.
     *
     * @param limit of the load on each build
     * @return a sentence for the report
     */
    String warmUp(List<TransactionLoad> loads, Duration limit) throws InterruptedException {
        Map<Kind, WarmUp.Step> last = new EnumMap<>(Kind.class);
        Duration length = limit.compareTo(MAX_STEP) < 0 ? limit : MAX_STEP;
        Duration spent = Duration.ZERO;
        while (spent.compareTo(limit) < 0) {
            boolean warm = true;
            for (TransactionStore store : stores) {
                if (store.kind() != Kind.ETCD) {
                    WarmUp.Step step = step(store, loads, length);
                    WarmUp.Step earlier = last.put(store.kind(), step);
                    warm &= earlier != null && WarmUp.isOver(earlier, step);
                    progress.accept(format(
                            "warming up %s: the compilers use %.0f %% of its processor time",
                            store.kind().text(), 100 * step.compilerShare()));
                } else if (spent.isZero()) {
                    step(store, loads, length);
                }
            }
            spent = spent.plus(length);
            if (warm) {
                return format("the nodes were warm after %d s of load.", spent.toSeconds());
            }
        }
        return format(
                "the nodes were not warm after %d s of load, so the rates may be too low. Raise --warm-up.",
                spent.toSeconds());
    }

    private static WarmUp.Step step(TransactionStore store, List<TransactionLoad> loads, Duration length)
            throws InterruptedException {
        ServerProcesses nodes = store.servers();
        long nodesBefore = nodes.cpuMicros();
        long compilersBefore = nodes.compilerCpuMicros();
        List<Double> throughputs = new ArrayList<>();
        for (TransactionLoad load : loads) {
            throughputs.add(take(store, load, length.dividedBy(loads.size())).throughput());
        }
        double compilers = Math.max(0, nodes.compilerCpuMicros() - compilersBefore);
        return new WarmUp.Step(throughputs, compilers / Math.max(1, nodes.cpuMicros() - nodesBefore));
    }

    /** The turns of one load on all stores follow each other directly. */
    List<TransactionTable.Row> measure(List<TransactionLoad> loads, int rounds, Duration turn)
            throws InterruptedException {
        List<List<Side>> groups = loads.stream()
                .map(load -> stores.stream()
                        .map(store -> new Side(store, new TransactionTable.Row(store.kind(), load, new ArrayList<>())))
                        .toList())
                .toList();
        new Turns(0, rounds, progress)
                .takeInGroups(
                        groups,
                        (side, round) -> take(side.store, side.row.load(), turn),
                        (side, measured) -> side.row.rounds().add(measured));
        return groups.stream().flatMap(List::stream).map(Side::row).toList();
    }

    private static Measurement take(TransactionStore store, TransactionLoad load, Duration turn)
            throws InterruptedException {
        // The store draws the keys.
        Load loop = Loads.uniform(store.targetOf(load), load.inFlight(), Mix.onlyPuts(), 1);
        return Loads.measured(loop, store.servers(), SETTLE, turn);
    }
}
