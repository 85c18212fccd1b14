package dev.quorate.core.scaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ScalingSettings;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.core.scaling.Hold.HoldReason;
import dev.quorate.core.scaling.ScalingDecision.RackTotal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes have a capacity of 1000, so each should do 600. */
final class ScalingDecisionTest {
    private static final long NOW = 1_800_000_000;

    private final Map<Integer, Work> work = new HashMap<>();
    private final Map<Integer, Duration> down = new HashMap<>();
    private final List<NodeId> lost = new ArrayList<>();
    private RingState ring;

    @ParameterizedTest(name = "{0} nodes with demand {1}, low {2} and peak {3} each: {4} needed, {5} wanted")
    @CsvSource({
        "5, 600, 600, 600, 5, 5",
        "5, 740, 740, 740, 7, 7",
        // Not yet for join-after without a break.
        "5, 740, 500, 740, 7, 5",
        // A fifth more at least.
        "20, 610, 610, 610, 21, 24",
        // Saturated: twice the work is asked for.
        "4, 950, 950, 950, 13, 13",
        "25, 950, 950, 950, 30, 30",
        "30, 950, 950, 950, 30, 30",
        // A fifth fewer were enough; or not quite.
        "10, 480, 480, 480, 8, 8",
        "10, 490, 490, 490, 9, 10",
        "10, 100, 100, 490, 3, 10",
        // A quarter at most, but at least one, and never below the least.
        "20, 10, 10, 10, 3, 15",
        "4, 10, 10, 10, 3, 3",
        "3, 10, 10, 10, 3, 3",
        // Nodes joined or left within leave-after.
        "10, 10, 10, -1, 3, 10",
        // The limit was lowered.
        "32, 600, 600, 600, 30, 30",
    })
    void followsTheTraffic(int nodes, long demand, long low, long peak, int needed, int wanted) {
        cluster(nodes, new Work(demand, low, peak, 0, 0, 0, 0, 0, 0, false));
        assertThat(decision().needed()).isEqualTo(needed);
        assertThat(decision().wanted()).isEqualTo(wanted);
        assertThat(decision().holds()).isEmpty();
    }

    @Test
    void disksCountWithoutACapacity() {
        cluster(4, new Work(5000, 5000, 5000, 0, 850, 1000, 0, 0, 0, false));
        change(edit -> edit.scaling(settings(30, 0, 0)));
        assertThat(decision().wanted()).isEqualTo(5);
        assertThat(decision().explanation().get(0)).contains("20,000 units", "Only the disks decide");
        assertThat(decision().explanation())
                .contains(
                        "The cluster needs 5 nodes. Its data fits on 5 nodes. It must have at least 3 nodes and at most 30.");
    }

    @Test
    void heavierNodesDoMore() {
        cluster(steady(1200), 2, "dc1/r1", "dc1/r1", "dc1/r1", "dc1/r1");
        assertThat(decision().wanted()).isEqualTo(4);
        assertThat(decision().capacity()).isEqualTo(8000);
    }

    @Test
    void aReservationAddsExactlyItsNodesAtOnceUntilItEnds() {
        cluster(10, steady(10));
        change(edit -> edit.scaling(
                new ScalingSettings(3, 30, 1000, 60, Duration.ofMinutes(2), Duration.ofHours(1), 11, NOW + 1)));
        assertThat(decision().wanted()).isEqualTo(11);
        assertThat(decision().explanation()).contains("1 node should join now, because the settings ask for more.");
        change(edit -> edit.scaling(settings(30, 1000, 11)));
        assertThat(decision().wanted()).isEqualTo(8);
    }

    @Test
    void withoutAMostItOnlyTellsWhatIsNeeded() {
        cluster(4, steady(800));
        change(edit -> edit.scaling(settings(0, 1000, 0)));
        assertThat(decision().needed()).isEqualTo(6);
        assertThat(decision().wanted()).isEqualTo(4);
        assertThat(decision().holds()).extracting(Hold::reason).containsExactly(HoldReason.OFF);
    }

    @ParameterizedTest
    @CsvSource({
        "staged leave, CHANGES_STAGED, true",
        "paused, TRANSFERS_PAUSED, true",
        "voters down, VOTERS_DOWN, true",
        "a fifth silent, WORK_UNKNOWN, true",
        "just down, NODE_DOWN, true",
        "long down, NODE_DOWN, false",
        "recovering, RECOVERING, true",
        "hints, HINTS_WAIT, false",
    })
    void holdsLeavesAndPerhapsJoins(String state, HoldReason reason, boolean holdsJoins) {
        cluster(10, steady(850));
        enter(state, 850);
        assertThat(decision().holds())
                .extracting(Hold::reason, Hold::holdsJoins)
                .contains(tuple(reason, holdsJoins));
        assertThat(decision().wanted() == 10).isEqualTo(holdsJoins);
        assertThat(decision().isHeld()).isEqualTo(holdsJoins);

        cluster(10, steady(10));
        assertThat(decision().wanted()).isEqualTo(8);
        enter(state, 10);
        assertThat(decision().wanted()).isEqualTo(10);
    }

    private void enter(String state, long demand) {
        switch (state) {
            case "staged leave" -> change(edit -> edit.stage(new NodeId(9), new StagedChange.Leave()));
            case "paused" -> change(edit -> edit.paused(true));
            case "voters down" -> {
                change(edit -> edit.voters(List.of(new NodeId(1), new NodeId(2), new NodeId(3)), List.of()));
                List.of(2, 3).forEach(voter -> down.put(voter, Duration.ofHours(1)));
            }
            case "a fifth silent" -> List.of(9, 10).forEach(work::remove);
            case "just down" -> down.put(9, Duration.ofMinutes(9));
            case "long down" -> down.put(9, Duration.ofMinutes(10));
            case "recovering" -> move(Move.MoveKind.RECOVER);
            default -> work.put(2, new Work(demand, demand, demand, 0, 0, 0, 0, 0, 0, true));
        }
    }

    @ParameterizedTest
    @CsvSource({"19, 1, false", "20, 1, true", "20, 2, true", "20, 3, false", "100, 10, true", "100, 11, false"})
    void aLargeClusterGrowsWhileUpToATenthOfItsNodesRestartButDoesNotShrink(int nodes, int restarting, boolean grows) {
        restarting(nodes, restarting);
        assertThat(decision().wanted() > nodes).isEqualTo(grows);

        work.replaceAll((node, before) -> steady(10));
        assertThat(decision().wanted()).isEqualTo(nodes);
    }

    @Test
    void nodesThatHaveLongBeenDownCountTowardsThatTenth() {
        restarting(20, 1);
        List.of(10, 11).forEach(node -> down.put(node, Duration.ofHours(1)));

        assertThat(decision().wanted()).isEqualTo(20);
    }

    @Test
    @WithMistakes
    void aLargeClusterThatWaitedForEachRestartWouldNotGrowDuringARollingOne() {
        restarting(30, 0);
        for (int node = 1; node <= 30; node++) {
            down.clear();
            down.put(node, Duration.ofSeconds(20));

            assertThat(decision().wanted()).isGreaterThan(30);
            assertThat(Planted.with(
                            "S4_ANY_RESTART_HOLDS_JOINS", () -> decision().wanted()))
                    .isEqualTo(30);
        }
    }

    /** A cluster that needs more nodes, and whose last ones have just gone down. */
    private void restarting(int nodes, int restarting) {
        cluster(nodes, steady(800));
        change(edit -> edit.scaling(settings(300, 1000, 0)));
        for (int node = nodes - restarting + 1; node <= nodes; node++) {
            down.put(node, Duration.ofSeconds(20));
        }
    }

    /** The three running nodes do the work of three and a half, and the one that is down counts as a node too. */
    @Test
    @WithMistakes
    void theSlotsOfANodeThatIsDownNeedMoreNodes() {
        cluster(4, steady(700));
        down.put(4, Duration.ofHours(1));
        assertThat(decision().wanted()).isEqualTo(5);
        assertThat(Planted.with("NO_STAND_INS", () -> decision().wanted())).isEqualTo(4);
    }

    @Test
    void nodesJoinWhileOthersJoinButNoneLeaves() {
        cluster(5, steady(800));
        move(Move.MoveKind.MOVE);
        assertThat(decision().wanted()).isEqualTo(7);
        work.replaceAll((node, before) -> steady(10));
        assertThat(decision().wanted()).isEqualTo(5);
    }

    @Test
    void aDrainingNodeIsNoNodeButItsWorkCounts() {
        cluster(5, steady(590));
        change(edit -> edit.node(ring.node(new NodeId(5)).with(NodeStatus.DRAINING)));
        assertThat(decision().nodes()).isEqualTo(4);
        assertThat(decision().wanted()).isEqualTo(5);
    }

    @Test
    void nodesJoinTheSmallestDatacenterAndThereTheSmallestRack() {
        cluster(steady(890), 1, "east/a", "east/a", "east/b", "east/b", "west/a", "west/a", "west/b");
        assertThat(decision().racks())
                .containsExactly(
                        new RackTotal("east", "a", 2, 3),
                        new RackTotal("east", "b", 2, 3),
                        new RackTotal("west", "a", 2, 3),
                        new RackTotal("west", "b", 1, 2));
    }

    @Test
    void nodesLeaveTheLargestRackAndEachDatacenterKeepsItsShare() {
        cluster(steady(10), 1, "dc/a", "dc/b", "dc/b", "dc/c", "dc/d");
        assertThat(decision().racks()).extracting(RackTotal::wanted).containsExactly(1, 1, 1, 1);
        cluster(steady(10), 1, "dc/a", "dc/b", "dc/c", "dc/d");
        assertThat(decision().wanted()).as("three racks are enough").isEqualTo(3);
        cluster(steady(10), 1, "a/r", "b/r", "c/r", "d/r");
        assertThat(decision().wanted()).isEqualTo(4);
        assertThat(decision().holds()).extracting(Hold::reason).containsExactly(HoldReason.PLACEMENT);
    }

    @Test
    void racksThatHoldAllDataGrowTogether() {
        cluster(steady(700), 1, "dc/a", "dc/b", "dc/c");
        assertThat(decision().racks()).extracting(RackTotal::wanted).containsExactly(2, 2, 2);
        assertThat(decision().neededForTraffic()).isEqualTo(6);

        cluster(steady(350), 1, "dc/a", "dc/a", "dc/b", "dc/b", "dc/c", "dc/c");
        assertThat(decision().wanted()).as("the sum would fit on four nodes").isEqualTo(6);
    }

    @Test
    void theSpareNodesOfOneRackDoNotHideTheFullDiskOfAnother() {
        cluster(stored(800, 4000), 1, "dc/a", "dc/a", "dc/a", "dc/b", "dc/c");
        List.of(1, 2, 3).forEach(node -> work.put(node, stored(267, 4000)));
        work.put(5, stored(800, 1000));

        assertThat(decision().racks()).extracting(RackTotal::wanted).containsExactly(3, 1, 2);
        assertThat(decision().explanation().get(1))
                .endsWith("dc/a has 3 and needs 1, dc/b has 1 and needs 1, dc/c has 1 and needs 2.");

        change(edit -> edit.scaling(settings(5, 1000, 0)));
        assertThat(decision().racks())
                .as("at the limit, a spare node makes room")
                .extracting(RackTotal::wanted)
                .containsExactly(2, 1, 1);
    }

    @Test
    void aNodeLeavesTheRackThatCanSpareItAndNotTheLargest() {
        cluster(stored(750, 4000), 1, "dc/a", "dc/a", "dc/a", "dc/b", "dc/b", "dc/c", "dc/c");
        List.of(1, 2, 3).forEach(node -> work.put(node, stored(500, 1000)));

        assertThat(decision().racks()).extracting(RackTotal::wanted).containsExactly(3, 1, 2);
    }

    private static Work stored(int usedMiB, int diskMiB) {
        return new Work(10, 10, 10, 0, usedMiB, diskMiB, 0, 0, 0, false);
    }

    @Test
    void noneLeavesIfThatWouldFillADisk() {
        cluster(5, new Work(10, 10, 10, 0, 100, 1000, 0, 0, 0, false));
        work.put(2, new Work(10, 10, 10, 0, 100, 140, 0, 0, 0, false));
        assertThat(decision().wanted()).isEqualTo(5);
        assertThat(decision().explanation())
                .contains("Autoscaling cannot remove nodes now, because n2 would then use 125 of its 140 MiB of disk.");
    }

    @Test
    void aHotKeyAddsNoNodesAndIsNamed() {
        cluster(6, steady(300));
        List.of(2, 3, 4).forEach(node -> work.put(node, new Work(850 + node, 850, 850, 0, 0, 0, 0, 41, 65, false)));
        assertThat(decision().wanted()).isEqualTo(6);
        assertThat(decision().explanation())
                .contains(
                        "n4 does 2.8 times the work of the median node. Slot 41 is hot: it has 65 % of the work of n4."
                                + " More nodes will not help a hot key.");
    }

    @Test
    void explainsWithTheNumbers() {
        cluster(5, steady(740));
        assertThat(decision().explanation())
                .containsExactly(
                        "The cluster has 5 nodes and does 3,700 units of work a second. That is 74 % of its capacity of 5,000, and the target is 60 %.",
                        "The cluster needs 7 nodes. Its data fits on 1 node, and its traffic on 7. It must have at least 3 nodes and at most 30.",
                        "2 nodes should join now, because the cluster has needed more for 2 min.");
        cluster(5, new Work(100, 100, Work.NO_PEAK, NOW, 0, 0, 7, 0, 0, false));
        assertThat(decision().explanation())
                .contains(
                        "No node leaves before 2027-01-15 09:00:00 UTC, which is 1 h after a node last started, joined or left.",
                        "n1 refused 7 % of its operations, or took over 100 ms for them, although it is below the"
                                + " target. The capacity may be set too high.");
    }

    @Test
    void givesNoFiguresBeforeANodeHasReportedItsLoad() {
        cluster(3, steady(0));
        work.clear();
        assertThat(decision().explanation())
                .containsExactly(
                        "The cluster has 3 nodes, whose load is not known yet.",
                        "The cluster needs 3 nodes. It must have at least 3 nodes and at most 30.",
                        "No node needs to join or leave.",
                        "Autoscaling cannot add or remove nodes now, because the load of n1, n2, n3 is not known yet.");
    }

    @Test
    void saysWhatHoldsAChangeBackAndHowToGoOn() {
        cluster(5, steady(740));
        change(edit -> edit.paused(true));
        assertThat(decision().explanation())
                .endsWith(
                        "2 nodes should join as soon as possible, because the cluster has needed more for 2 min.",
                        "Autoscaling cannot add or remove nodes now, because transfers are paused. Run 'kvctl cluster resume'.");
    }

    /** Rules.md S6. */
    @Test
    void anOverdueMemberWithoutASuccessorAsksForOneMoreNodeInItsRackEvenAtTheLimit() {
        cluster(steady(10), 1, "dc1/r1", "dc1/r2", "dc1/r3");
        change(edit -> edit.scaling(settings(3, 1000, 0)));
        down.put(2, Duration.ofMinutes(1));
        assertThat(decision().wanted()).isEqualTo(3);

        lost.add(new NodeId(2));

        assertThat(decision().nodes()).isEqualTo(3);
        assertThat(decision().racks())
                .extracting(ScalingDecision.RackTotal::wanted)
                .containsExactly(1, 2, 1);
        assertThat(decision().explanation())
                .contains("1 node should join now, because n2 stays down, and the other nodes cannot take its place.");
    }

    @Test
    void anOverdueMemberAddsNoSecondNodeBeyondTheLimit() {
        cluster(4, steady(10));
        change(edit -> edit.scaling(settings(3, 1000, 0)));
        down.put(2, Duration.ofHours(3));
        lost.add(new NodeId(2));

        assertThat(decision().wanted()).isEqualTo(4);
    }

    private static Work steady(long demand) {
        return new Work(demand, demand, demand, 0, 0, 0, 0, 0, 0, false);
    }

    /** A reservation has just ended. */
    private static ScalingSettings settings(int most, long capacity, int reserved) {
        return new ScalingSettings(
                3, most, capacity, 60, Duration.ofMinutes(2), Duration.ofHours(1), reserved, reserved == 0 ? 0 : NOW);
    }

    private void cluster(int nodes, Work each) {
        cluster(each, 1, Collections.nCopies(nodes, "dc1/r1").toArray(String[]::new));
    }

    private void cluster(Work each, double weight, String... places) {
        work.clear();
        down.clear();
        List<Member> members = new ArrayList<>();
        for (String place : places) {
            int number = members.size() + 1;
            String[] labels = place.split("/", 2);
            members.add(new Member(new NodeId(number), weight, labels[0], labels[1], "h" + number));
            work.put(number, each);
        }
        ring = RingState.of(SlotAllocator.initial(members, 3, 6));
        change(edit -> edit.scaling(settings(30, 1000, 0)));
    }

    private void move(Move.MoveKind kind) {
        List<NodeId> owners = ring.table().owners(0);
        NodeId other = ring.nodes().keySet().stream()
                .filter(node -> !owners.contains(node))
                .findFirst()
                .orElseThrow();
        change(edit -> edit.plan(kind, 0, 0, owners.get(0), other));
    }

    private void change(UnaryOperator<RingEdit> change) {
        ring = change.apply(ring.edit()).build();
    }

    private ScalingDecision decision() {
        List<ScalingMember> members = ring.active().stream()
                .map(entry -> new ScalingMember(
                        entry,
                        work.get(entry.id().number()),
                        down.get(entry.id().number())))
                .toList();
        return new ScalingDecision(ring, members, lost, NOW);
    }
}
