package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.simulation.workload.SteadyWriter;
import dev.quorate.simulation.world.ClusterSize;
import dev.quorate.simulation.world.LargeCluster;
import dev.quorate.simulation.world.Resizer;
import dev.quorate.simulation.world.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clusters of whole nodes that are far larger than those of the plans. {@code -Dseed} chooses another run. */
@Tag("full")
class LargeClusterTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int NODES = 100;
    private static final int SLOTS = 1024;
    private static final int BATCHES = 4;
    private static final int BATCH = 10;

    /** A deleted key is collected within about a minute, so that collection meets every fault of a short run. */
    private static final LifecycleConfig QUICK_COLLECTION = new LifecycleConfig(
            Duration.ofSeconds(20),
            Duration.ofSeconds(60),
            Duration.ofSeconds(10),
            Duration.ofSeconds(15),
            LifecycleConfig.DEFAULTS.floorInterval(),
            Duration.ofSeconds(20));

    /** One node stops before the last one is back. */
    private static final Duration BETWEEN_RESTARTS = Duration.ofSeconds(37);

    private static final Duration AWAY = Duration.ofSeconds(45);

    private LargeCluster cluster;

    private void bootstrap(ClusterSize size, LifecycleConfig lifecycle) {
        System.out.println("seed " + SEED);
        cluster = LargeCluster.bootstrap(SEED, size, lifecycle);
    }

    @Test
    void aHundredNodesKeepTheirDataThroughALostZoneChurnAndRestarts() {
        bootstrap(new ClusterSize(NODES, BATCHES * BATCH + 2, SLOTS), QUICK_COLLECTION);
        Traffic.Rate before = gossipAtRest();
        SteadyWriter writer = SteadyWriter.start(cluster.fleet(), Duration.ofMillis(100), 0.5);
        cluster.pass(Duration.ofSeconds(30));

        loseAZone();
        assertThat(writer.failedWrites())
                .as("writes that the lost zone has cost, at ten a second")
                .isLessThan(30);
        churn();
        restartInTurn(NODES, NODES, Duration.ofSeconds(3), Duration.ofSeconds(4));
        assertThat(tombstones() / 3)
                .as("deleted keys that were not collected under the faults")
                .isLessThan(writer.deletedKeys() / 2);
        writer.stop();
        cluster.await("all deleted keys are collected", Duration.ofMinutes(10), () -> tombstones() == 0);
        Traffic.Rate after = gossipAtRest();

        assertThat(cluster.verdicts().wrong()).as("living nodes declared DOWN").isZero();
        assertThat(after.messages()).as("messages of gossip").isGreaterThan(0.9 * before.messages());
        assertThat(after.bytes() / (after.messages() / 2))
                .as("members in a digest; every other message is an answer")
                .isCloseTo(NODES, within(1.0));
        assertThat(writer.failedWrites()).isLessThan(writer.writes() / 20);
        assertThat(writer.deletedKeys()).isGreaterThan(writer.writes() / 4);
        assertThat(writer.wrongKeys()).isEmpty();
    }

    @Test
    void deletedKeysAreCollectedWhileSomeNodeIsAlwaysRestarting() {
        int nodes = 30;
        bootstrap(new ClusterSize(nodes, 0, SLOTS), LifecycleConfig.DEFAULTS);
        SteadyWriter writer = SteadyWriter.start(cluster.fleet(), Duration.ofSeconds(1), 1);
        // The restarts begin before the first key may be collected.
        cluster.pass(Duration.ofMinutes(9));

        restartInTurn(nodes, 65, BETWEEN_RESTARTS, AWAY);
        long records = cluster.fleet().first().records().count();
        writer.stop();

        assertThat(cluster.verdicts().wrong()).as("living nodes declared DOWN").isZero();
        assertThat(writer.failedWrites()).isLessThan(writer.writes() / 100);
        assertThat(writer.wrongKeys()).isEmpty();
        assertThat(Duration.ofSeconds(records / 3))
                .as("the time whose deletes are still on the disks, at one key a second and three replicas")
                .isLessThanOrEqualTo(Duration.ofMinutes(25));
    }

    private Traffic.Rate gossipAtRest() {
        return cluster.measure(new DigestEntries(), () -> cluster.pass(Duration.ofSeconds(10)))
                .rateOf("GossipRound");
    }

    private void loseAZone() {
        List<Integer> zone = machinesOf(0, NODES);
        zone.forEach(cluster::cutPower);
        cluster.await(
                "all nodes know of the lost zone",
                Duration.ofSeconds(30),
                () -> cluster.verdicts().allAgreeOn(zone));
        cluster.pass(Duration.ofSeconds(20));

        zone.forEach(cluster::start);
        cluster.await(
                "all nodes know that the zone is back",
                Duration.ofSeconds(30),
                () -> cluster.verdicts().allAgreeOn(List.of()));
        cluster.pass(Duration.ofSeconds(20));
    }

    /** Two nodes get slots and give them up again. The others leave before that, which saves time. */
    private void churn() {
        Resizer resizer = new Resizer(cluster);
        for (int batch = 0; batch < BATCHES; batch++) {
            resizer.remove(resizer.admit(BATCH));
        }
        List<Integer> owners = resizer.admit(2);
        resizer.join();
        resizer.remove(owners);
        assertThat(cluster.ring().active()).hasSize(NODES);
    }

    /** Zone by zone, and again from the beginning, until the last node is back. */
    private void restartInTurn(int nodes, int restarts, Duration between, Duration away) {
        List<Integer> order = IntStream.range(0, 3)
                .boxed()
                .flatMap(zone -> machinesOf(zone, nodes).stream())
                .toList();
        for (int turn = 0; turn < restarts; turn++) {
            cluster.restart(order.get(turn % nodes), away);
            cluster.pass(between);
        }
        cluster.pass(away.minus(between).plusSeconds(5));
    }

    private static List<Integer> machinesOf(int zone, int nodes) {
        return IntStream.rangeClosed(1, nodes)
                .filter(machine -> ClusterSize.zoneOf(machine) == zone)
                .boxed()
                .toList();
    }

    private long tombstones() {
        return cluster.fleet()
                .first()
                .records()
                .flatMap(record -> record.object().siblings().stream())
                .filter(sibling -> !sibling.isValue())
                .count();
    }
}
