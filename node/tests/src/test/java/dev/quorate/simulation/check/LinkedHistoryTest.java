package dev.quorate.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.simulation.check.History.Evidence;
import dev.quorate.simulation.check.History.Intent;
import dev.quorate.simulation.check.History.Seen;
import dev.quorate.simulation.check.History.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Histories of two linked clusters. The first has N = 3 and has acknowledged one write; the second has N = 1. */
class LinkedHistoryTest {
    private final History history = new History(Evidence.WHITE_BOX, List.of(3, 1));
    private long now;
    private final Write written = write(1, 2);

    @Test
    void theOtherClusterMayLackAWrite() {
        read(2, 1, false);

        assertThat(invariants()).isEmpty();
    }

    @Test
    void theOtherClusterMustShowAWriteOnceBothWereEqual() {
        history.clustersAreEqual(++now);
        read(2, 1, false);

        assertThat(invariants()).containsExactly("I5");
    }

    @Test
    void quorumsMeetByTheReplicasOfTheirOwnCluster() {
        read(1, 1, false);
        assertThat(invariants()).isEmpty();

        write(2, 1);
        read(2, 1, false);
        assertThat(invariants()).containsExactly("I5");
    }

    @Test
    void theLastReadOfEachClusterMustShowEverything() {
        read(2, 1, true);
        read(1, 3, true, written.value());

        assertThat(invariants()).containsOnly("I1");
    }

    private Write write(int cluster, int w) {
        Write write = history.invoke(new Intent("key", "writer", false, Seen.NOTHING, w, true), ++now);
        write.cluster = cluster;
        write.acknowledged(++now, List.of());
        return write;
    }

    private void read(int cluster, int r, boolean last, String... values) {
        history.read("key", "reader", r, ++now, ++now, last, List.of(values)).cluster = cluster;
    }

    private List<String> invariants() {
        return HistoryChecker.check(history).stream().map(Violation::invariant).toList();
    }
}
