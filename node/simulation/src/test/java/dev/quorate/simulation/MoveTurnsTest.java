package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ring.StagedChange;
import dev.quorate.simulation.world.SimLoops;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The event loops of a node share its limits for moves, and an idle loop holds up no other. */
class MoveTurnsTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void emptySlotsMoveWithoutPauses(long seed) {
        OperatedCluster site = OperatedCluster.start(seed, SimLoops.MAX);
        site.commit(new StagedChange.Join(), 5);
        assertMovesEndSoon(site);
        site.commit(new StagedChange.Leave(), 4);
        assertMovesEndSoon(site);
    }

    private static void assertMovesEndSoon(OperatedCluster site) {
        assertThat(site.cluster().ring().latest().moves()).isNotEmpty();
        site.pass(2);
        assertThat(site.cluster().ring().latest().moves()).isEmpty();
    }
}
