package dev.quorate.core.ring;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Owners, voters and fallbacks in several datacenters. */
class DatacenterLawTest {
    @Test
    void noDatacenterHoldsMoreThanItsEvenShareOfARow() {
        forEachSeed(200, DatacenterLawTest::assertPlansAreEvenAndComplete);
    }

    /** In this ring, the first rounding of the shares cannot be reached with single moves. */
    @Test
    void aPlanLeavesNoMoveThatAnotherRoundingOfEqualSharesWouldFind() {
        assertPlansAreEvenAndComplete(153_696_417);
    }

    /** In this ring, a trade for even loops could give a row to a node with too many slots, where one with too few fits. */
    @Test
    void aPlanLeavesNoMoveThatItsOwnTradesMakePossible() {
        assertPlansAreEvenAndComplete(167);
    }

    private static void assertPlansAreEvenAndComplete(long seed) {
        AnyRing any = new AnyRing(seed, 2 + (int) (seed % 3));
        int replicas = any.replicas() + 1;
        SlotTable table = SlotAllocator.initial(any.members(), replicas, 6);
        for (int change = 0; change < 3; change++) {
            table = SlotAllocator.plan(table, any.changed(table.members()), Set.of(), replicas)
                    .table();
            long share = evenShare(table);
            for (int slot = 0; slot < table.slots(); slot++) {
                assertThat(byDatacenter(table, table.owners(slot)).values()).allMatch(owners -> owners <= share);
            }
        }
        assertThat(SlotAllocator.plan(table, table.members(), Set.of(), replicas)
                        .moves())
                .isEmpty();
    }

    @Test
    void noSlotMovesBothOutOfADatacenterAndIntoIt() {
        forEachSeed(200, seed -> {
            AnyRing any = new AnyRing(seed, 3);
            List<Member> members = any.members();
            SlotTable table = SlotAllocator.initial(members, 5, 6);
            List<Member> weighted = members.stream()
                    .map(old ->
                            new Member(old.id(), 1 + any.random().nextInt(9), old.datacenter(), old.rack(), old.host()))
                    .toList();
            Set<String> out = new TreeSet<>();
            Set<String> in = new TreeSet<>();
            for (var move : SlotAllocator.plan(table, weighted, Set.of(), 5).moves()) {
                Member from = table.member(move.from());
                Member to = table.member(move.to());
                if (!from.sharesDatacenterWith(to)) {
                    out.add(move.slot() + from.datacenter());
                    in.add(move.slot() + to.datacenter());
                }
            }
            assertThat(out).noneMatch(in::contains);
        });
    }

    @Test
    void votersStandInAsManyDatacentersAsPossible() {
        forEachSeed(200, seed -> {
            SlotTable table = SlotAllocator.initial(new AnyRing(seed, 4).members(), 3, 0);
            List<NodeId> all = table.members().stream().map(Member::id).toList();
            List<NodeId> voters =
                    RingEdit.votersAmong(table.members(), RingState.of(table).voters(), all.size(), true);
            assertThat(byDatacenter(table, voters))
                    .hasSize(Math.min(voters.size(), byDatacenter(table, all).size()));
            assertThat(RingEdit.votersAmong(table.members(), voters, all.size(), true))
                    .isEqualTo(voters);
        });
    }

    @Test
    void fallbacksOfTheOwnersDatacenterComeFirst() {
        forEachSeed(200, seed -> {
            SlotTable table = SlotAllocator.initial(new AnyRing(seed, 3).members(), 3, 0);
            List<Member> owners = table.owners(0).stream().map(table::member).toList();
            Member failed = owners.get(0);
            List<Boolean> far = PreferenceList.fallbacks(RingState.of(table), 0, table.width(), failed.id()).stream()
                    .map(table::member)
                    .filter(other -> owners.stream().noneMatch(other::sharesHostWith))
                    .map(other -> !other.sharesDatacenterWith(failed))
                    .toList();
            assertThat(far).isSorted();
        });
    }

    /** The rounds in which a row is dealt out, if each datacenter with a host left takes one owner in each. */
    private static long evenShare(SlotTable table) {
        Map<String, Set<String>> hosts = table.members().stream()
                .collect(Collectors.groupingBy(
                        Member::datacenter, Collectors.mapping(Member::host, Collectors.toSet())));
        int rounds = 0;
        for (int left = table.width(); left > 0; rounds++) {
            for (Set<String> own : hosts.values()) {
                left -= own.size() > rounds ? 1 : 0;
            }
        }
        return rounds;
    }

    private static Map<String, Long> byDatacenter(SlotTable table, List<NodeId> nodes) {
        return nodes.stream()
                .map(table::member)
                .collect(Collectors.groupingBy(Member::datacenter, Collectors.counting()));
    }
}
