package dev.quorate.benchmarks.features;

import dev.quorate.benchmarks.features.TransactionStore.Kind;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.benchmarks.load.WarmUpTurns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Warms up running stores, and measures the same loads on them by turns. */
record TransactionTurns(List<TransactionStore> stores, Consumer<String> progress) {
    private static final Duration SETTLE = Duration.ofMillis(100);

    private record Side(TransactionStore store, TransactionTable.Row row) {}

    /** See {@link WarmUpTurns#run}. */
    String warmUp(List<TransactionLoad> loads, Duration limit) throws InterruptedException {
        List<WarmUpTurns.Store> all = stores.stream()
                .map(store -> new WarmUpTurns.Store(
                        store.kind().text(),
                        store.servers(),
                        store.kind() != Kind.ETCD,
                        loads.stream()
                                .<WarmUpTurns.Turn>map(load -> length -> take(store, load, length))
                                .toList()))
                .toList();
        return new WarmUpTurns(all, progress).run(limit);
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
