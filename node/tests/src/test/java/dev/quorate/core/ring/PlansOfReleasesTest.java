package dev.quorate.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** One node may show a plan and another commit it, so all releases have to compute the same plans at a level that they share (rules.md U1). */
class PlansOfReleasesTest {

    /** That of release 1.4.0. It must never be renewed. */
    private static final long LEVEL_11 = 233283263L;

    @Test
    void plansAreThoseOfTheReleaseThatBroughtTheLevel() {
        assertThat(checksum()).isEqualTo(LEVEL_11);
    }

    private static long checksum() {
        CRC32C plans = new CRC32C();
        for (int seed = 1; seed <= 40; seed++) {
            AnyRing any = new AnyRing(seed, 1 + seed % 3);
            int replicas = any.replicas();
            SlotTable table = SlotAllocator.initial(any.members(), replicas, 7, true);
            List<Member> members = any.changed(any.changed(table.members()));
            Set<NodeId> down = seed % 4 == 0 ? Set.of(any.anyOf(members)) : Set.of();
            SlotPlan changed = SlotAllocator.plan(table, members, Set.of(), down, replicas, seed % 2 == 0);
            SlotPlan widened = SlotAllocator.fill(changed.table(), members, down, replicas + 1);
            plans.update(Bytes.utf8(changed.moves() + " " + widened.moves()).toByteArray());
        }
        return plans.getValue();
    }
}
