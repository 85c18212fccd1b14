package dev.quorate.core.ring;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.SlotPlan.SlotMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans keep the event loops of each node even, and pay no move for it (rules.md C10). */
@Tag("full")
class EvenLoopsLawTest {
    private static final int MAX_LOOPS = 16;
    private static final int FIRST_LOG2_SLOTS = 10;

    /** A loop may have so many slots beyond its even share, rounded up. Each split doubles its surplus, so twice as many are allowed after one. */
    private static final int SLACK_SLOTS = 3;

    /** Or this part of its share, if that is more: the ranges of the loops themselves differ by up to 1.5 %. */
    private static final double SLACK_PART = 0.02;

    /** Prints the figures of the manual. */
    @ParameterizedTest
    @CsvSource({"3, 1", "1, 1", "5, 1", "3, 2"})
    void whileAClusterGrowsTo300NodesAndShrinksBack(int racks, int maxWeight) {
        Cluster cluster = new Cluster(1, racks, maxWeight, 3);
        for (int nodes : new int[] {12, 30, 100, 300, 100, 30, 12, 3}) {
            cluster.scaleTo(nodes);
            System.out.printf(
                    "%d racks, weights up to %d, %d nodes, %d slots: the busiest of 2, 4, 7, 12 and 15 loops has %.2f, %.2f, %.2f, %.2f and %.2f times its node's mean%n",
                    racks,
                    maxWeight,
                    nodes,
                    cluster.table.slots(),
                    cluster.busiest(2),
                    cluster.busiest(4),
                    cluster.busiest(7),
                    cluster.busiest(12),
                    cluster.busiest(15));
        }
    }

    @Test
    void whileSingleNodesJoinLeaveAreReplacedAndChangeTheirWeights() {
        forEachSeed(10, seed -> {
            Cluster cluster = new Cluster(seed, seed % 2 == 0 ? 1 : 3 + (int) (seed % 3), 2, 3);
            cluster.scaleTo(24);
            for (int change = 0; change < 60; change++) {
                cluster.changeOne();
            }
        });
    }

    @Test
    void whenTheReplicasAreRaised() {
        forEachSeed(10, seed -> {
            Cluster cluster = new Cluster(seed, 1, 2, 3);
            cluster.scaleTo(10 + cluster.random.nextInt(30));

            assertEven(SlotAllocator.fill(cluster.table, cluster.members, Set.of(), 5)
                    .table());
        });
    }

    @Test
    @WithMistakes
    void eachNodeGivesAndGetsAsManySlotsAsWithUnevenLoops() {
        forEachSeed(100, seed -> {
            AnyRing any = new AnyRing(seed, 1 + (int) (seed % 3));
            int replicas = any.replicas();
            boolean keepsSpread = any.random().nextBoolean();
            SlotTable table = SlotAllocator.initial(any.members(), replicas, 8, true);
            for (int step = 0; step < 4; step++) {
                List<Member> members = any.changed(any.changed(table.members()));
                Set<NodeId> down = any.random().nextBoolean() ? Set.of(any.anyOf(members)) : Set.of();
                SlotTable before = table;
                Supplier<SlotPlan> planning =
                        () -> SlotAllocator.plan(before, members, Set.of(), down, replicas, keepsSpread);

                SlotPlan uneven = Planted.with("C10_LOOPS_ARE_NOT_BALANCED", planning::get);
                SlotPlan even = planning.get();

                assertThat(movesByNode(even)).isEqualTo(movesByNode(uneven));
                table = even.table();
            }
        });
    }

    @Test
    @WithMistakes
    void givingAnySlotsMakesTheLoopsUnevenInAGrowth() {
        assertThatThrownBy(() -> Planted.with("C10_GIVERS_DO_NOT_CHOOSE", () -> new Cluster(1, 3, 1, 3).scaleTo(30)))
                .hasMessageContaining("slots in one of");
    }

    @Test
    @WithMistakes
    void takingAnySlotsMakesTheLoopsUnevenInAShrink() {
        Cluster cluster = new Cluster(1, 3, 1, 3).scaleTo(48);

        assertThatThrownBy(() -> Planted.with("C10_RECEIVERS_DO_NOT_TRADE", () -> cluster.scaleTo(12)))
                .hasMessageContaining("slots in one of");
    }

    /** The sixth node is the second of its rack, which then has to be in every row. */
    @Test
    @WithMistakes
    void giversThatDoNotTradeBecomeUnevenWhereRacksDecideWhichSlotsMove() {
        assertThatThrownBy(() -> Planted.with("C10_GIVERS_DO_NOT_TRADE", () -> new Cluster(1, 5, 1, 3).scaleTo(6)))
                .hasMessageContaining("slots in one of");
    }

    @Test
    @WithMistakes
    void tradesThatIgnoreTheLimitsPutTwoReplicasIntoOneRack() {
        assertThatThrownBy(
                        () -> Planted.with("C10_TRADES_IGNORE_THE_LIMITS", () -> new Cluster(1, 3, 1, 3).scaleTo(30)))
                .hasMessageContaining("racks of slot");
    }

    private static Map<String, Integer> movesByNode(SlotPlan plan) {
        Map<String, Integer> counts = new TreeMap<>();
        for (SlotMove move : plan.moves()) {
            counts.merge("from " + move.from(), 1, Integer::sum);
            counts.merge("to " + move.to(), 1, Integer::sum);
        }
        return counts;
    }

    private static void assertEven(SlotTable table) {
        for (int loops = 2; loops <= MAX_LOOPS; loops++) {
            int slack = table.log2Slots() > FIRST_LOG2_SLOTS ? 2 * SLACK_SLOTS : SLACK_SLOTS;
            for (Map.Entry<NodeId, Integer> busiest : busiestLoops(table, loops).entrySet()) {
                double share = table.slotsOf(busiest.getKey()) / (double) loops;
                if (busiest.getValue() > Math.ceil(share) + Math.max(slack, SLACK_PART * share)) {
                    throw new AssertionError(String.format(
                            "among %d nodes, %s has %d slots in one of %d loops, and %.1f in the mean",
                            table.members().size(), busiest.getKey(), busiest.getValue(), loops, share));
                }
            }
        }
    }

    /** By node, the slots of its busiest loop. */
    private static Map<NodeId, Integer> busiestLoops(SlotTable table, int loops) {
        Map<NodeId, Integer> busiest = new TreeMap<>();
        for (ShardRange range : ShardRange.divide(table, loops)) {
            Map<NodeId, Integer> slots = new TreeMap<>();
            for (int slot = range.firstSlot(table.log2Slots()); slot < range.endSlot(table.log2Slots()); slot++) {
                table.owners(slot).forEach(owner -> slots.merge(owner, 1, Integer::sum));
            }
            slots.forEach((node, count) -> busiest.merge(node, count, Math::max));
        }
        return busiest;
    }

    /** A table that follows its members, and is checked after each plan. */
    private static final class Cluster {
        final Random random;
        final List<Member> members = new ArrayList<>();
        private final int racks;
        private final int maxWeight;
        private int lastNumber;
        SlotTable table;

        Cluster(long seed, int racks, int maxWeight, int founders) {
            this.random = new Random(seed);
            this.racks = racks;
            this.maxWeight = maxWeight;
            while (members.size() < founders) {
                join();
            }
            this.table = SlotAllocator.initial(members, 3, FIRST_LOG2_SLOTS);
        }

        /** In the steps of an autoscaler: a fifth more, or a quarter fewer. The newest nodes leave first. */
        Cluster scaleTo(int nodes) {
            while (members.size() != nodes) {
                int now = members.size();
                int next = nodes > now
                        ? Math.min(nodes, now + (now + 4) / 5)
                        : Math.max(nodes, now - Math.max(1, now / 4));
                while (members.size() < next) {
                    join();
                }
                members.subList(next, members.size()).clear();
                plan();
            }
            return this;
        }

        void changeOne() {
            int index = random.nextInt(members.size());
            Member any = members.get(index);
            switch (random.nextInt(4)) {
                case 0 -> join();
                case 1 -> members.remove(index);
                case 2 -> members.set(index, member(++lastNumber, any.rack()));
                default -> members.set(index, member(any.id().number(), any.rack()));
            }
            plan();
        }

        private void join() {
            members.add(member(++lastNumber, "r" + members.size() % racks));
        }

        private Member member(int number, String rack) {
            return new Member(new NodeId(number), 1 + random.nextInt(maxWeight), "dc1", rack, "h" + number);
        }

        private void plan() {
            while (table.log2Slots() < SlotAllocator.log2SlotsFor(members, 3)) {
                table = RingState.of(table).edit().split().build().table();
            }
            table = SlotAllocator.plan(table, members, Set.of(), 3).table();
            int spread = (int)
                    Math.min(3, members.stream().map(Member::rack).distinct().count());
            for (int slot = 0; slot < table.slots(); slot++) {
                Set<String> used = table.owners(slot).stream()
                        .map(owner -> table.member(owner).rack())
                        .collect(Collectors.toSet());
                assertThat(used.size()).as("racks of slot %d", slot).isEqualTo(spread);
            }
            assertEven(table);
        }

        /** The highest ratio of a loop's slots to the mean of its node. */
        double busiest(int loops) {
            return busiestLoops(table, loops).entrySet().stream()
                    .mapToDouble(node -> node.getValue() * loops / (double) table.slotsOf(node.getKey()))
                    .max()
                    .orElseThrow();
        }
    }
}
