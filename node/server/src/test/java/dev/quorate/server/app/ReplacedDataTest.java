package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.membership.MemberView;
import dev.quorate.core.membership.MemberView.Verdict;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Work;
import dev.quorate.core.peer.Work.NodeCondition;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When n1 may delete the data that it has set aside. */
class ReplacedDataTest {
    private static final List<NodeId> IDS = Stream.of(1, 2, 3).map(NodeId::new).toList();
    private static final RingState RING = RingState.of(
            SlotTable.of(
                    1,
                    1,
                    IDS.stream()
                            .map(id -> new Member(id, 1, "dc1", "rack1", "host-" + id))
                            .toList(),
                    List.of(IDS, IDS)),
            List.of(),
            Feature.LATEST_LEVEL);

    @ParameterizedTest
    @CsvSource({"1000, 0, 9000, false", "4500, 0, 5500, true", "1000, 6000, 3000, false", "1000, 6400, 2600, true"})
    void theNodeNeedsTheRoomIfItsDataWouldFillTheRest(long former, long live, long free, boolean needs) {
        assertThat(ReplacedData.needsRoom(former, live, free)).isEqualTo(needs);
    }

    @ParameterizedTest
    @CsvSource({
        "ALIVE, SOUND, 2, 2, true",
        "ALIVE, FILLING, 2, 2, true",
        "ALIVE, RECOVERING, 2, 2, false",
        "ALIVE, UNKNOWN, 2, 2, false",
        "LOCAL_UNREACHABLE, SOUND, 2, 2, false",
        "DOWN, SOUND, 2, 2, false",
        "ALIVE, SOUND, 1, 3, false",
        "ALIVE, SOUND, 3, 1, false"
    })
    void everyOtherMemberMustHaveAllItsData(Verdict verdict, NodeCondition condition, int r, int w, boolean redundant) {
        assertThat(isRedundant(RING, view(3, verdict, condition), r, w)).isEqualTo(redundant);
    }

    @Test
    void theDataStaysWhileAnotherMemberIsVacant() {
        RingState ring = RING.edit().node(RING.node(IDS.get(2)).withoutDisk()).build();
        assertThat(isRedundant(ring, view(3, Verdict.DOWN, NodeCondition.SOUND), 2, 2))
                .isFalse();
    }

    private static boolean isRedundant(RingState ring, MemberView third, int r, int w) {
        return ReplacedData.isRedundant(
                IDS.get(0),
                ring,
                List.of(new Bucket("default", 1, 3, r, w, Bucket.BlindWrites.OVERWRITE_SEEN)),
                List.of(
                        view(1, Verdict.ALIVE, NodeCondition.RECOVERING),
                        view(2, Verdict.ALIVE, NodeCondition.SOUND),
                        third));
    }

    private static MemberView view(int node, Verdict verdict, NodeCondition condition) {
        Work work = new Work(0, 0, 0, 0, 0, 0, 0, 0, 0, false, condition);
        return new MemberView(new NodeId(node), verdict, 1, Duration.ZERO, List.of(), 0, work);
    }
}
