package dev.quorate.core.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.RepairStatus.Activity;
import dev.quorate.core.antientropy.RepairStatus.PeerStatus;
import dev.quorate.core.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepairStatusTest {
    private static final NodeId N2 = new NodeId(2);

    @Test
    void theShardThatIsFurthestBehindDecides() {
        PeerStatus done = new PeerStatus(N2, Activity.WAITING, 30, 0, 5, 0, 0, 0, 0, 100, 1, 2, 10, false, "");
        PeerStatus atWork =
                new PeerStatus(N2, Activity.EXCHANGING, 34, 4, 900, 3, 34, 70, 40, 50, 3, 4, 11, true, "full");

        RepairStatus sum = RepairStatus.sum(
                List.of(new RepairStatus(0, 1, 7, 2, List.of(done)), new RepairStatus(4, 2, 9, 3, List.of(atWork))));

        PeerStatus both =
                new PeerStatus(N2, Activity.EXCHANGING, 64, 4, 900, 3, 34, 70, 40, 150, 4, 6, 10, true, "full");
        assertThat(sum).isEqualTo(new RepairStatus(4, 3, 7, 5, List.of(both)));
    }
}
