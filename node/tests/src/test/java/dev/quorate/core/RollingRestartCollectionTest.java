package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.Table;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients delete all the time, while one node after the other stops for 45 seconds, every three minutes. The times of collection are the usual ones, and a
 * second of the test stands for 15.
 */
@Tag("full")
class RollingRestartCollectionTest {
    private static final int TICKS_PER_MINUTE = 4;
    private static final int KEYS_PER_TICK = 4;
    private static final int MINUTES = 60;
    private static final LifecycleConfig TIMES = new LifecycleConfig(
            scaled(LifecycleConfig.DEFAULTS.ripening()),
            scaled(LifecycleConfig.DEFAULTS.takeOver()),
            scaled(LifecycleConfig.DEFAULTS.interval()),
            scaled(LifecycleConfig.DEFAULTS.floorDelay()),
            Duration.ofDays(1),
            scaled(LifecycleConfig.DEFAULTS.grace()));

    private ManualCluster cluster;
    private long nextFloor;
    private int ticksOfNextFloor;

    private static Duration scaled(Duration usual) {
        return usual.dividedBy(60 / TICKS_PER_MINUTE);
    }

    static IntStream clusterSizes() {
        return Seeds.runsAllSeeds() ? IntStream.of(3, 5) : IntStream.of(3);
    }

    @ParameterizedTest
    @MethodSource("clusterSizes")
    void onlyTheKeysOfTheLastHalfHourWait(int nodes) {
        assertThat(minutesOfDeletesLeft(nodes)).isLessThan(30);
    }

    private double minutesOfDeletesLeft(int nodes) {
        cluster = new ManualCluster(RingState.of(SlotAllocator.initial(CoreNode.members(nodes), 3, 5)));
        cluster.restartWith(TIMES);
        int ticksPerRestart = 3 * TICKS_PER_MINUTE;
        for (int tick = 0; tick < MINUTES * TICKS_PER_MINUTE; tick++) {
            int turn = tick / ticksPerRestart;
            ManualCluster.Node restarting = cluster.node(1 + turn % nodes);
            if (tick % ticksPerRestart == 0) {
                restarting.stop();
            } else if (tick % ticksPerRestart == 3) {
                restarting.start();
                restarting.learnRing();
            }
            NodeId coordinator = new NodeId(1 + (turn + 1) % nodes);
            for (int key = 0; key < KEYS_PER_TICK; key++) {
                ClientCalls.wrote(cluster, coordinator, ManualCluster.delete(tick + "-" + key));
            }
            keepFloor();
            cluster.pass(Duration.ofSeconds(1));
        }
        long keys = cluster.nodes().stream()
                .flatMap(node -> node.storage.content(Table.DATA).keySet().stream())
                .distinct()
                .count();
        double minutes = (double) keys / (KEYS_PER_TICK * TICKS_PER_MINUTE);
        System.out.printf("%d nodes keep the tombstones of %.1f minutes%n", nodes, minutes);
        return minutes;
    }

    /** As the leading voter does: the floor rises to the ring that all members had two minutes ago. */
    private void keepFloor() {
        if (nextFloor <= cluster.committedRing().floor()) {
            nextFloor = cluster.nodes().stream()
                    .mapToLong(node -> node.ring.version().packed())
                    .min()
                    .orElseThrow();
            ticksOfNextFloor = 0;
        } else if (++ticksOfNextFloor == TIMES.floorDelay().toSeconds()) {
            cluster.commit(edit -> edit.floor(nextFloor));
            cluster.allAdoptTheRing();
        }
    }
}
