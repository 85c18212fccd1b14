package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.membership.MemberView;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ScalingSettings;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.scaling.Hold;
import dev.quorate.core.scaling.ScalingDecision;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** From the operations of clients, through gossip, to the decision of each node. */
final class AutoscalingTest {
    private static final NodeId FIRST = new NodeId(1);
    private static final String KIB = "ab".repeat(512);

    private final ManualCluster cluster =
            new ManualCluster(RingState.of(SlotAllocator.initial(CoreNode.members(4), 3, 6)));

    @Test
    void nodesAnnounceTheirWorkWhileAutoscalingIsOff() {
        cluster.pass(Duration.ofSeconds(15));
        assertThat(views()).extracting(MemberView::work).doesNotContainNull();
    }

    @Test
    @Tag("full")
    void countsEachReplicaOfReadsAndWritesAndAllNodesSayTheSame() {
        turnOn(60);
        // A second: 10 writes of 5 units on 3 replicas, and 10 reads of 1.3 units on 2.
        eachSecond(75, number -> {
            put("key" + number);
            ClientCalls.answer(delivered(cluster.get(FIRST, "key" + number, 2)));
        });
        ScalingDecision decision = decision(FIRST);
        assertThat(decision.demand()).isBetween(170L, 182L);
        assertThat(decision.wanted()).isEqualTo(5);
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(decision(node.id).explanation()).isEqualTo(decision.explanation()));
    }

    @Test
    @Tag("full")
    void hintsAreNoDemandAndHoldLeavesLikeANodeThatIsDown() {
        turnOn(1000);
        cluster.node(4).disconnect();
        eachSecond(20, number -> put("key" + number));
        cluster.pass(Duration.ofSeconds(80));
        assertThat(decision(FIRST).holds())
                .extracting(Hold::reason)
                .containsExactly(Hold.HoldReason.NODE_DOWN, Hold.HoldReason.HINTS_WAIT);
        assertThat(decision(FIRST).wanted()).isEqualTo(4);

        cluster.node(4).reconnect();
        cluster.pass(Duration.ofSeconds(45));
        assertThat(decision(FIRST).holds()).isEmpty();
        assertThat(decision(FIRST).demand()).isZero();
        assertThat(decision(FIRST).wanted()).isEqualTo(3);
    }

    @Test
    void aChangeOfTheMembersEndsThePeakAtOnce() {
        turnOn(1000);
        cluster.pass(Duration.ofSeconds(45));
        assertThat(decision(FIRST).wanted()).isEqualTo(3);
        var last = cluster.committedRing().node(new NodeId(4));
        change(edit -> edit.node(last.with(new Member(last.id(), 2, "dc1", "r1", "elsewhere"))));
        assertThat(views().get(0).work()).extracting(Work::hasPeak).isEqualTo(false);
        assertThat(decision(FIRST).wanted()).isEqualTo(4);
    }

    @Test
    void namesTheSlotOfAHotKey() {
        turnOn(1000);
        put("hot");
        eachSecond(25, number -> {
            for (int reads = 0; reads < 10; reads++) {
                ClientCalls.answer(delivered(cluster.get(FIRST, reads % 2 == 0 ? "hot" : number + "/" + reads, 2)));
            }
        });
        int slot = cluster.node(1)
                .core()
                .shard()
                .placement("default", Bytes.utf8("hot"))
                .match(place -> place.slot(), failure -> -1);
        assertThat(decision(FIRST).explanation()).anyMatch(line -> line.contains("Slot " + slot + " is hot"));
    }

    private void turnOn(long capacity) {
        change(edit -> edit.scaling(
                new ScalingSettings(3, 9, capacity, 60, Duration.ofSeconds(10), Duration.ofSeconds(30), 0, 0)));
    }

    private void change(UnaryOperator<RingEdit> change) {
        cluster.commit(change);
        cluster.allAdoptTheRing();
    }

    /** Ten times in each second. */
    private void eachSecond(int seconds, IntConsumer operation) {
        for (int number = 0; number < 10 * seconds; number++) {
            operation.accept(number);
            cluster.pass(Duration.ofMillis(100));
        }
    }

    private void put(String key) {
        ClientCalls.wrote(cluster, FIRST, ManualCluster.put(key, KIB, Bytes.EMPTY));
    }

    private <T> T delivered(T operation) {
        cluster.deliver();
        return operation;
    }

    private List<MemberView> views() {
        return cluster.node(FIRST).core().whole().membership().members();
    }

    private ScalingDecision decision(NodeId node) {
        return cluster.node(node).core().whole().autoscaling().decision();
    }
}
