package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Fitness;
import dev.quorate.core.ring.Bucket.BlindWrites;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With whom a node compares itself in a cluster that is larger than its group. */
class PeerGroupTest {
    @Test
    @Tag("full")
    void aNodeWhoseNeighboursFallSilentComparesItselfWithOthers() {
        ManualCluster cluster = settled(new ManualCluster(10, 3, BlindWrites.OVERWRITE_SEEN));

        cutOff(cluster, List.of(5, 6, 7));
        cluster.pass(Duration.ofSeconds(60));

        assertThat(IntStream.of(1, 2, 3, 4, 8, 9, 10)
                        .map(node -> fitness(cluster, node).share()))
                .containsOnly(100);
    }

    @Test
    void aNodeThatIsCutOffFromAllKeepsLimping() {
        ManualCluster cluster = settled(new ManualCluster(10, 3, BlindWrites.OVERWRITE_SEEN));

        cutOff(cluster, List.of(5));
        cluster.pass(Duration.ofSeconds(2));

        for (int second = 0; second < 60; second++) {
            assertThat(cluster.node(5).core().shard().monitor().limps()).isTrue();
            cluster.pass(Duration.ofSeconds(1));
        }
    }

    @Test
    void noNodeLimpsWhenTwoDatacentersOfThreeNodesAreCutApart() {
        ManualCluster cluster = settled(inDatacenters("a", "a", "a", "b", "b", "b"));

        cutOff(cluster, List.of(1, 2, 3));
        cluster.pass(Duration.ofSeconds(5));

        assertThat(IntStream.rangeClosed(1, 6)
                        .map(node -> fitness(cluster, node).share()))
                .containsOnly(100);
    }

    @Test
    @Tag("full")
    void aLastingDetourToOtherDatacentersBecomesTheirDistance() {
        ManualCluster cluster = settled(inDatacenters("a", "b", "c"));

        cluster.messagesTake(Duration.ofMillis(20), Duration.ofMillis(21));
        cluster.pass(Duration.ofMinutes(1));
        assertThat(fitness(cluster, 1).networkDelay()).isGreaterThan(Duration.ofMillis(30));
        cluster.pass(Duration.ofMinutes(10));

        assertThat(fitness(cluster, 1).networkDelay()).isLessThan(Duration.ofMillis(3));
    }

    private static ManualCluster inDatacenters(String... names) {
        List<Member> members = IntStream.rangeClosed(1, names.length)
                .mapToObj(number -> new Member(new NodeId(number), 1, names[number - 1], "r" + number, "h" + number))
                .toList();
        return new ManualCluster(RingState.of(SlotAllocator.initial(members, 3, 3)));
    }

    private static ManualCluster settled(ManualCluster cluster) {
        cluster.pass(Duration.ofSeconds(32));
        return cluster;
    }

    private static void cutOff(ManualCluster cluster, List<Integer> island) {
        cluster.lose(message -> island.contains(message.from().number())
                != island.contains(message.to().number()));
    }

    private static Fitness fitness(ManualCluster cluster, int node) {
        return cluster.node(node).core().shard().fitness();
    }
}
