package dev.quorate.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/**
 * At level 1, nodes of every release have to compute and encode the same (rules.md U1 and D1). The checksums come from
 * the classes of commit 2a308ad, and must never be renewed.
 */
class FirstLevelTest {
    @Test
    void ringsDeltasAndPlansAreThoseOfTheFirstRelease() {
        CRC32C rings = new CRC32C();
        CRC32C deltas = new CRC32C();
        CRC32C plans = new CRC32C();
        for (int seed = 1; seed <= 200; seed++) {
            AnyRing any = new AnyRing(seed, 1 + seed % 4);
            List<Member> members = any.members();
            RingState first = RingState.genesis(
                    members.stream()
                            .map(member -> new NodeEntry(member, "", "a:1", "a:2", "a:3", NodeStatus.NORMAL))
                            .toList(),
                    any.replicas(),
                    6);
            RingState next = first.edit()
                    .paused(true)
                    .stage(any.anyOf(members), new StagedChange.Weight(2))
                    .plan(Move.MoveKind.MOVE, 0, 0, first.table().owners(0).get(0), new NodeId(1000))
                    .build();
            rings.update(RingCodec.encode(first).toByteArray());
            rings.update(RingCodec.encode(next).toByteArray());
            deltas.update(RingCodec.between(first, next).changes().toByteArray());
            SlotPlan plan = SlotAllocator.plan(
                    first.table(),
                    any.changed(members),
                    Set.of(),
                    first.replicas(),
                    PlacementRules.atLevel(Feature.FIRST_LEVEL));
            plan.moves()
                    .forEach(move -> plans.update(Bytes.utf8(move.slot() + " " + move.from() + " " + move.to())
                            .toByteArray()));
        }
        assertThat(List.of(rings.getValue(), deltas.getValue(), plans.getValue()))
                .containsExactly(3744110542L, 418590688L, 2568611667L);
    }
}
