package dev.quorate.simulation.workload;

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
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Takes snapshots of the first cluster as {@code kvctl snapshot create} does, but may be so slow that the parts are many collections apart. */
final class SnapshotOperator {
    private static final long MILLI = 1_000_000;

    /** After the last call, for the nodes that are suspended or whose disks stall. */
    private static final long PATIENCE_NANOS = 1_500 * MILLI;

    private static final double LOST_CALLS = 0.05;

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

    SnapshotOperator(Stage stage) {
        this.stage = stage;
        this.cluster = stage.fleet().first();
        this.random = stage.world().random("snapshot operator", 0);
    }

    /** Repeats its attempts, each faster than the one before, until one is sound. */
    void schedule(SnapshotWorkload.PlannedSnapshot planned) {
        wanted++;
        stage.calls().later(planned.atNanos(), () -> new SnapshotAttempt(planned.spreadNanos()).begin());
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

        SnapshotAttempt(long spreadNanos) {
            this.spreadNanos = spreadNanos;
        }

        void begin() {
            for (int number = 1; number <= cluster.machineCount(); number++) {
                int machine = number;
                long delayNanos = random.pick(List.of(0L, spreadNanos, random.between(0, spreadNanos)));
                stage.calls().later(delayNanos, () -> ask(cluster.process(machine)));
            }
            stage.calls().later(spreadNanos + PATIENCE_NANOS, this::finish);
        }

        private void ask(@Nullable SimProcess process) {
            if (process == null || random.chance(LOST_CALLS)) {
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
            List<SnapshotVerdict> verdicts =
                    parts.stream().map(part -> part.judge(cluster, parts)).toList();
            if (verdicts.stream().map(SnapshotVerdict::quorums).distinct().count() > 1) {
                stage.findings().violated(Violation.SNAPSHOT, "", "the nodes disagree: " + verdicts);
            }
            if (verdicts.isEmpty() || !keep(verdicts.get(0))) {
                stage.calls()
                        .later(random.between(50, 600) * MILLI, () -> new SnapshotAttempt(spreadNanos / 3).begin());
            }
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
