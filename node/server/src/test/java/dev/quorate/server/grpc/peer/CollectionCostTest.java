package dev.quorate.server.grpc.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ManualCluster;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.Table;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts what one collection costs all nodes together, on virtual time: their look-ups and scans of records, and their messages as the wire encodes them.
 * The ring has as many slots as a real one, and the nodes have just started, so that they have yet to find their empty spans.
 */
class CollectionCostTest {
    private static final int NODES = Integer.getInteger("collection.nodes", 12);
    private static final int KEYS = Integer.getInteger("collection.keys", 2000);

    /** Each node looks once at what is due, and then its run is counted. */
    private static final LifecycleConfig TIMES = new LifecycleConfig(
            Duration.ZERO,
            Duration.ofHours(1),
            Duration.ofSeconds(6),
            Duration.ofSeconds(4),
            Duration.ofDays(1),
            Duration.ZERO);

    /** For each collected key. */
    private record Cost(double lookUps, double bytes) {}

    private long bytes;

    @Test
    @Tag("full")
    void aKeyCostsManyNodesAtMostThreeTimesWhatItCostsThree() {
        Cost few = costAt(3);
        Cost many = costAt(NODES);

        assertThat(many.lookUps).isLessThanOrEqualTo(3 * few.lookUps);
        assertThat(many.bytes).isLessThanOrEqualTo(3 * few.bytes);
    }

    private Cost costAt(int nodes) {
        List<Member> members = IntStream.rangeClosed(1, nodes)
                .mapToObj(number -> new Member(new NodeId(number), 1, "dc1", "r" + number, "h" + number))
                .toList();
        ManualCluster cluster = new ManualCluster(
                RingState.of(SlotAllocator.initial(members, 3, SlotAllocator.log2SlotsFor(members, 3))));
        cluster.restartWith(TIMES);
        for (int key = 0; key < KEYS; key++) {
            var unused = cluster.write(cluster.owners("k" + key).get(0), ManualCluster.delete("k" + key));
            cluster.deliver();
        }
        cluster.pass(Duration.ofSeconds(5));
        assertThat(records(cluster)).isEqualTo(3L * KEYS);

        long before = lookUps(cluster);
        bytes = 0;
        cluster.lose(this::count);
        cluster.pass(Duration.ofSeconds(3));
        cluster.commit(edit -> edit);
        long version = cluster.committedRing().version().packed();
        cluster.commit(edit -> edit.floor(version));
        cluster.allAdoptTheRing();
        cluster.pass(Duration.ofMillis(3500));
        assertThat(records(cluster)).isZero();

        Cost cost = new Cost((double) (lookUps(cluster) - before) / KEYS, (double) bytes / KEYS);
        System.out.printf(
                "%d keys, %d nodes: %.1f look-ups and %.0f bytes for each key%n",
                KEYS, nodes, cost.lookUps, cost.bytes);
        return cost;
    }

    /** Loses none. */
    private boolean count(SimMessage message) {
        if (message.request() instanceof PeerRequest.OfCollection) {
            bytes += message.isRequest()
                    ? new WireOperation(1, message.request(), Duration.ofSeconds(10)).size()
                    : new WireAnswer(1, message.reply()).size();
        }
        return false;
    }

    private static long lookUps(ManualCluster cluster) {
        return cluster.nodes().stream()
                .mapToLong(node -> node.storage.gets(Table.DATA) + node.storage.scans(Table.DATA))
                .sum();
    }

    private static long records(ManualCluster cluster) {
        return cluster.nodes().stream()
                .mapToLong(node -> node.storage.content(Table.DATA).size())
                .sum();
    }
}
