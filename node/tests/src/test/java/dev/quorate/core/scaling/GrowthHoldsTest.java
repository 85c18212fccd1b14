package dev.quorate.core.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Growth;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.ring.StagedReplicas;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GrowthHoldsTest {
    private final RingState ring =
            RingState.of(SlotAllocator.initial(List.of(new Member(new NodeId(1), 1, "dc", "rack", "host")), 1, 2));

    @Test
    void noNodeJoinsWhileMoreReplicasAreStaged() {
        assertThat(holdsOfJoins(ring.edit().stage(new StagedReplicas(3, new TreeMap<>()))))
                .anyMatch(text -> text.startsWith("more replicas are staged"));
    }

    @Test
    void noNodeJoinsBetweenTheLastCopyAndTheEndOfAGrowth() {
        Growth switching = new Growth(Growth.GrowthPhase.SWITCHING, 2, 1, new TreeMap<>(), 0);

        assertThat(holdsOfJoins(ring.edit().growth(switching))).contains("the replicas are being raised");
    }

    private static Stream<String> holdsOfJoins(RingEdit edit) {
        return Holds.of(edit.build(), List.of(), List.of()).stream()
                .filter(Hold::holdsJoins)
                .map(Hold::because);
    }
}
