package dev.quorate.simulation.workload;

import dev.quorate.core.NodeCore;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.snapshot.PartQuorum;
import dev.quorate.core.snapshot.SnapshotVerdict;
import dev.quorate.core.snapshot.SnapshotVerdict.SnapshotFinding;
import dev.quorate.simulation.check.SnapshotTimes;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimPart;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Takes snapshots of the first cluster as {@code kvctl snapshot create} does, but may be so slow that the parts are many collections apart. */
final class SnapshotOperator {
    private static final long MILLI = 1_000_000;

    /** After the last call, for the nodes that are suspended or whose disks stall. */
    private static final long PATIENCE_NANOS = 1_500 * MILLI;

    private static final double LOST_CALLS = 0.05;
    private static final long FIRST_HOLD_NANOS = 1_000 * MILLI;
    private static final long MAX_HOLD_NANOS = 30_000 * MILLI;

    /** @param parts those whose nodes have finished them */
    record SoundSnapshot(SnapshotTimes times, List<SimPart> parts, List<PartQuorum> quorums) {
        boolean isMetBy(List<SimPart> some) {
            List<NodeId> nodes = some.stream().map(SimPart::node).toList();
            return quorums.stream().allMatch(quorum -> quorum.isMetBy(nodes));
        }
    }

    private final Stage stage;
    private final SimCluster cluster;
    private final SimRandom random;
    private final List<SoundSnapshot> sound = new ArrayList<>();
    private int wanted;
    private int attempts;

    SnapshotOperator(Stage stage) {
        this.stage = stage;
        this.cluster = stage.fleet().first();
        this.random = stage.world().random("snapshot operator", 0);
    }

    /** Repeats its attempts, each faster than the one before, until one is sound. */
    void schedule(SnapshotWorkload.PlannedSnapshot planned) {
        wanted++;
        stage.calls()
                .later(planned.atNanos(), () -> new SnapshotAttempt(planned.spreadNanos(), FIRST_HOLD_NANOS).hold());
    }

    /** A healed cluster must let all of them succeed. */
    List<SoundSnapshot> awaitAll() {
        stage.await("a sound snapshot", () -> sound.size() == wanted, () -> {});
        return List.copyOf(sound);
    }

    private final class SnapshotAttempt {
        private final long beganNanos = stage.world().now();
        private final long spreadNanos;
        private final List<SimPart> parts = new ArrayList<>();
        private final List<SimProcess> givers = new ArrayList<>();
        private long copiedNanos;
        private int awaited = cluster.machineCount();
        private boolean over;
        private final String id = "attempt" + ++attempts;
        private final long holdNanos;
        private List<SimProcess> holding = List.of();

        SnapshotAttempt(long spreadNanos, long holdNanos) {
            this.spreadNanos = spreadNanos;
            this.holdNanos = holdNanos;
        }

        /** No part is cut before all nodes hold their transactions (transactions.md M12). */
        void hold() {
            List<SimProcess> running = IntStream.rangeClosed(1, cluster.machineCount())
                    .mapToObj(cluster::process)
                    .filter(Objects::nonNull)
                    .toList();
            askAll(
                    running,
                    core -> core.holdTransactions(id, Duration.ofNanos(holdNanos))
                            .thenApply(held -> true),
                    held -> {
                        holding = held;
                        begin();
                    });
        }

        /** {@code then} gets those that have answered with true in time. */
        private void askAll(
                List<SimProcess> processes,
                Function<NodeCore, CompletionStage<Boolean>> question,
                Consumer<List<SimProcess>> then) {
            List<SimProcess> agreeing = new ArrayList<>();
            List<SimProcess> silent = new ArrayList<>(processes);
            ArrayDeque<Consumer<List<SimProcess>>> once = new ArrayDeque<>(List.of(then));
            Runnable end =
                    () -> Optional.ofNullable(once.poll()).ifPresent(first -> first.accept(List.copyOf(agreeing)));
            stage.calls().later(PATIENCE_NANOS / 3, end);
            for (SimProcess process : processes) {
                stage.calls()
                        .later(
                                random.betweenByMagnitude(MILLI / 100, 50 * MILLI),
                                () -> process.loop()
                                        .run(() -> Watched.whenComplete(
                                                question.apply(process.core()), process.loop(), (agrees, failure) -> {
                                                    if (Boolean.TRUE.equals(agrees)) {
                                                        agreeing.add(process);
                                                    }
                                                    silent.remove(process);
                                                    if (silent.isEmpty()) {
                                                        stage.calls().later(0, end);
                                                    }
                                                })));
            }
        }

        private void begin() {
            for (int number = 1; number <= cluster.machineCount(); number++) {
                int machine = number;
                long delayNanos = random.pick(List.of(0L, spreadNanos, random.between(0, spreadNanos)));
                stage.calls().later(delayNanos, () -> ask(cluster.process(machine)));
            }
            stage.calls().later(spreadNanos + PATIENCE_NANOS, this::finish);
        }

        private void ask(@Nullable SimProcess process) {
            if (process == null || !holding.contains(process) || random.chance(LOST_CALLS)) {
                answered();
                return;
            }
            long flushNanos = random.betweenByMagnitude(MILLI / 100, 200 * MILLI);
            process.loop().run(() -> {
                if (process.core().obstacleToSnapshot() != null) {
                    stage.calls().met("snapshot_parts_refused");
                    stage.calls().later(0, this::answered);
                    return;
                }
                Watched.whenComplete(process.core().prepareSnapshot(), process.loop(), (prepared, failure) -> {
                    if (failure == null) {
                        stage.calls().later(flushNanos, () -> copy(process));
                    }
                });
            });
        }

        private void copy(SimProcess process) {
            if (!over && runs(process)) {
                parts.add(SimPart.of(process));
                givers.add(process);
                copiedNanos = stage.world().now();
            }
            answered();
        }

        private boolean runs(SimProcess process) {
            return cluster.process(process.machine()) == process;
        }

        private void answered() {
            if (--awaited == 0) {
                finish();
            }
        }

        private void finish() {
            if (over) {
                return;
            }
            over = true;
            askAll(holding, core -> core.releaseTransactions(id), this::judge);
        }

        /** @param kept the nodes that have stored no record of a transaction meanwhile */
        private void judge(List<SimProcess> kept) {
            if (givers.stream().anyMatch(giver -> runs(giver) && !kept.contains(giver))) {
                stage.calls().met("snapshots_with_a_lapsed_hold");
                again(Math.min(2 * holdNanos, MAX_HOLD_NANOS));
                return;
            }
            List<SnapshotVerdict> verdicts =
                    parts.stream().map(part -> part.judge(cluster, parts)).toList();
            if (verdicts.stream().map(SnapshotVerdict::quorums).distinct().count() > 1) {
                stage.findings().violated(Violation.SNAPSHOT, "", "the nodes disagree: " + verdicts);
            }
            if (verdicts.isEmpty() || !keep(verdicts.get(0))) {
                again(holdNanos);
            }
        }

        private void again(long nextHoldNanos) {
            stage.calls()
                    .later(
                            random.between(50, 600) * MILLI,
                            () -> new SnapshotAttempt(spreadNanos / 3, nextHoldNanos).hold());
        }

        private boolean keep(SnapshotVerdict verdict) {
            stage.calls().met("snapshots_" + verdict.finding().name().toLowerCase(Locale.ROOT));
            // A node that starts again removes its unfinished part.
            List<SimPart> finished = IntStream.range(0, parts.size())
                    .filter(index -> runs(givers.get(index)))
                    .mapToObj(parts::get)
                    .toList();
            SoundSnapshot snapshot =
                    new SoundSnapshot(new SnapshotTimes(beganNanos, copiedNanos), finished, verdict.quorums());
            if (verdict.finding() != SnapshotFinding.SOUND || !snapshot.isMetBy(finished)) {
                return false;
            }
            if (!verdict.recovering().isEmpty()) {
                stage.calls().met("snapshots_with_a_recovering_part");
            }
            sound.add(snapshot);
            return true;
        }
    }
}
