package dev.quorate.simulation;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.peer.WireSizes;
import dev.quorate.core.ring.RingCodec;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.simulation.workload.SteadyWriter;
import dev.quorate.simulation.world.ClusterSize;
import dev.quorate.simulation.world.LargeCluster;
import dev.quorate.simulation.world.Resizer;
import dev.quorate.simulation.world.Traffic;
import java.time.Duration;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Measures what a {@link LargeCluster} costs at rest, how fast it notices a failure, and what joins take. Each measurement continues the same run. */
final class ScaleSimulation {
    /** The times until all nodes know that one has lost its power, and that it is back. */
    record Detection(Duration ofFailure, Duration ofReturn) {}

    /**
     * The cost of one join of nodes, from their admission to the end of the moves.
     *
     * @param maxRingBytes of the ring that has the most moves
     * @param traffic includes that of the writes
     */
    record Join(
            Duration time,
            int moves,
            int ringChanges,
            int maxRingBytes,
            Traffic traffic,
            long writes,
            long failedWrites) {}

    /** Longer than the intervals of all regular messages but those of repair, which come every ten minutes. */
    private static final Duration REST = Duration.ofSeconds(60);

    private static final Duration DETECTION_LIMIT = Duration.ofSeconds(60);
    private static final Duration SETTLE = Duration.ofSeconds(10);
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);

    private final LargeCluster cluster;
    private final WireSizes sizes;
    private final int founders;
    private RingState withMostMoves;

    ScaleSimulation(long seed, ClusterSize size, WireSizes sizes) {
        this.cluster = LargeCluster.bootstrap(seed, size, LifecycleConfig.DEFAULTS);
        this.sizes = sizes;
        this.founders = size.founders();
        this.withMostMoves = cluster.ring();
        cluster.fleet().first().ring().onChange(ring -> {
            if (ring.moves().size() > withMostMoves.moves().size()) {
                withMostMoves = ring;
            }
        });
    }

    Traffic rest() {
        return cluster.measure(sizes, () -> cluster.pass(REST));
    }

    int ringBytes() {
        return RingCodec.encode(cluster.ring()).length();
    }

    Detection failOneNode() {
        cluster.cutPower(founders);
        Duration ofFailure = cluster.await(
                "all nodes know of the failure",
                DETECTION_LIMIT,
                () -> cluster.verdicts().allAgreeOn(List.of(founders)));
        cluster.start(founders);
        Duration ofReturn = cluster.await(
                "all nodes know of the return",
                DETECTION_LIMIT,
                () -> cluster.verdicts().allAgreeOn(List.of()));
        cluster.pass(SETTLE);
        return new Detection(ofFailure, ofReturn);
    }

    /** So many spare machines join together, while a client writes 100 keys a second. */
    Join join(int nodes) {
        SteadyWriter writer = SteadyWriter.start(cluster.fleet(), WRITE_INTERVAL, 0);
        cluster.pass(SETTLE);
        withMostMoves = cluster.ring();
        int changesBefore = cluster.fleet().first().ring().changes();
        long beganNanos = cluster.fleet().world().now();

        Resizer resizer = new Resizer(cluster);
        Traffic traffic = cluster.measure(sizes, () -> {
            resizer.admit(nodes);
            resizer.join();
        });

        Duration time = Duration.ofNanos(cluster.fleet().world().now() - beganNanos);
        int changes = cluster.fleet().first().ring().changes() - changesBefore;
        writer.stop();
        return new Join(
                time,
                withMostMoves.moves().size(),
                changes,
                RingCodec.encode(withMostMoves).length(),
                traffic,
                writer.writes(),
                writer.failedWrites());
    }

    IntSummaryStatistics slotsOfNodes() {
        SlotTable table = cluster.ring().table();
        return table.members().stream()
                .mapToInt(member -> table.slotsOf(member.id()))
                .summaryStatistics();
    }

    /** If each node had so many event loops: the keys of the busiest loop in the cluster, as a multiple of the mean. */
    double busiestLoop(int loops) {
        SlotTable table = cluster.ring().table();
        ShardRange division = ShardRange.divide(table, loops).get(0);
        // Each of these equal parts of the hashes lies in one slot and on one loop.
        int bits = Math.max(table.log2Slots(), ShardRange.MAX_BITS);
        SortedMap<NodeId, int[]> partsByLoop = new TreeMap<>();
        for (long part = 0; part < 1L << bits; part++) {
            KeyHash first = new KeyHash(part << (Long.SIZE - bits), 0);
            for (NodeId owner : table.owners(first.slot(table.log2Slots()))) {
                partsByLoop.computeIfAbsent(owner, node -> new int[loops])[division.loopOf(first)]++;
            }
        }
        IntSummaryStatistics parts =
                partsByLoop.values().stream().flatMapToInt(Arrays::stream).summaryStatistics();
        return parts.getMax() / parts.getAverage();
    }

    long wrongVerdicts() {
        return cluster.verdicts().wrong();
    }
}
