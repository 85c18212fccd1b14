package dev.quorate.core.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage.Entry;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import java.util.List;
import org.junit.jupiter.api.Test;

class SweepTest {
    private static final Member ONLY = new Member(new NodeId(1), 1, "dc1", "rack1", "host1");
    private static final RingState RING =
            RingState.genesis(List.of(new NodeEntry(ONLY, "", "a:1", "a:2", "a:3", NodeStatus.NORMAL)), 1, 4);

    @Test
    void aRestartWithOtherLoopsRepeatsOnlyWhatALoopHadNotCompleted() {
        assertThat(forOneLoop(ofLoop(0, 3, 3), ofLoop(1, 2, 3))).containsExactly(Bytes.owning(new byte[] {2, 2, 0}));
        assertThat(forOneLoop(ofLoop(1, 3, 3))).as("a loop had not begun").isEmpty();
    }

    private static Entry ofLoop(int loop, int reached, int goal) {
        Bytes key = ShardEntries.OF_LOOPS.key(2 << Short.SIZE | loop).concat(Bytes.utf8("sweep"));
        return new Entry(key, Bytes.owning(new byte[] {(byte) reached, (byte) goal, 0}));
    }

    private static List<Bytes> forOneLoop(Entry... former) {
        return ShardEntries.changes(List.of(former), List.of(ShardRange.ALL), RING, Sweep::divide).changes().stream()
                .map(TableMutation::value)
                .filter(value -> value != null)
                .toList();
    }
}
