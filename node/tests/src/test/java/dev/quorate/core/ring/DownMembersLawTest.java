package dev.quorate.core.ring;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.SlotPlan.SlotMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The allocator for any racks, datacenters and weights, with any members down. */
final class DownMembersLawTest {
    @Test
    void aMemberThatIsDownGetsOrLosesASlotOnlyWhereTheLimitsDemandIt() {
        forEachSeed(400, seed -> {
            AnyRing any = new AnyRing(seed, 1 + (int) (seed % 3));
            int replicas = any.replicas();
            SlotTable table = SlotAllocator.initial(any.members(), replicas, 7, true);
            for (int step = 0; step < 4; step++) {
                List<Member> members = SlotTable.sortedById(any.changed(table.members()));
                Set<NodeId> down = new TreeSet<>();
                int oneIn = 1 + any.random().nextInt(8);
                members.stream()
                        .filter(member -> any.random().nextInt(oneIn) == 0)
                        .forEach(member -> down.add(member.id()));

                SlotPlan plan = SlotAllocator.plan(table, members, Set.of(), down, replicas, false);

                check(table, plan, down, new FaultDomains(members, replicas, true));
                table = plan.table();
            }
        });
    }

    private static void check(SlotTable before, SlotPlan plan, Set<NodeId> down, FaultDomains domains) {
        SlotTable after = plan.table();
        for (int slot = 0; slot < after.slots(); slot++) {
            assertThat(keepsLimits(after.owners(slot), domains)).isTrue();
        }
        for (SlotMove move : plan.moves()) {
            if (move.to() != null && down.contains(move.to())) {
                for (Member running : after.members()) {
                    List<NodeId> row = new ArrayList<>(after.owners(move.slot()));
                    row.set(row.indexOf(move.to()), running.id());
                    assertThat(!down.contains(running.id()) && keepsLimits(row, domains))
                            .as("%s could have gone to %s", move, running.id())
                            .isFalse();
                }
            }
            if (move.from() != null && down.contains(move.from()) && after.width() >= before.width()) {
                assertThat(keepsLimits(before.owners(move.slot()), domains))
                        .as("%s was not needed", move)
                        .isFalse();
            }
        }
    }

    private static boolean keepsLimits(List<NodeId> row, FaultDomains domains) {
        int[] nodes = row.stream()
                .flatMapToInt(owner -> IntStream.range(0, domains.nodes())
                        .filter(node -> domains.member(node).id().equals(owner)))
                .toArray();
        return mostInOne(nodes, domains::hostOf) <= 1
                && mostInOne(nodes, domains::rackOf) <= domains.rackLimit()
                && mostInOne(nodes, domains::datacenterOf) <= domains.datacenterLimit();
    }

    private static long mostInOne(int[] nodes, IntUnaryOperator domainOf) {
        return IntStream.of(nodes)
                .mapToLong(node -> IntStream.of(nodes)
                        .filter(other -> domainOf.applyAsInt(other) == domainOf.applyAsInt(node))
                        .count())
                .max()
                .orElse(0);
    }
}
