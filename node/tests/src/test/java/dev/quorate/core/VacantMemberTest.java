package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.ring.SlotAllocator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The cluster has given up the disk of n3, whose process still runs and is connected (rules.md Y6, Y7). */
class VacantMemberTest {
    private static final NodeId VACANT = new NodeId(3);

    private ManualCluster cluster;
    private RingVersion before;

    private void vacate() {
        cluster = new ManualCluster(RingState.of(SlotAllocator.initial(CoreNode.members(3), 3, 3)));
        cluster.pass(Duration.ofSeconds(2));
        before = cluster.committedRing().version();
        cluster.commit(edit -> edit.node(cluster.committedRing().node(VACANT).withoutDisk()));
        cluster.node(1).learnRing();
        cluster.node(2).learnRing();
    }

    @Test
    void quorumsKeepTheirSizeAndTheFormerDiskCountsForNone() {
        vacate();

        assertThat(put(2)).isInstanceOf(Result.Answered.class);
        assertThat(put(3)).as("three acknowledgements").isInstanceOf(Result.Failed.class);

        cluster.node(2).kill();
        assertThat(put(2)).isInstanceOf(Result.Failed.class);
    }

    @Test
    @WithMistakes
    void anAcknowledgementOfTheFormerDiskIsCaught() {
        assertThatThrownBy(() -> Planted.during(
                        "Y7_A_VACANT_MEMBER_ACKNOWLEDGES", this::quorumsKeepTheirSizeAndTheFormerDiskCountsForNone))
                .hasMessageContaining("three acknowledgements");
    }

    @Test
    void ownersKeepNoHintsForIt() {
        vacate();

        put(2);

        assertThat(cluster.nodes()).allMatch(node -> node.count("hints_kept_total") == 0);
    }

    @Test
    void itsRequestsAreRefused() {
        vacate();
        List<PeerReply> replies = new ArrayList<>();

        cluster.node(1)
                .core()
                .router()
                .onPeerRequest(VACANT, new PeerRequest.AskHintCredits(1, 1), Duration.ofSeconds(1), replies::add);
        cluster.node(1)
                .core()
                .router()
                .onPeerRequest(VACANT, PeerRequest.ReadAccepted.INSTANCE, Duration.ofSeconds(1), replies::add);

        assertThat(replies).containsExactly(PeerReply.Refused.NOT_READY, PeerReply.Refused.NOT_READY);
    }

    /** With a later ring, the disk would pass the floor, and look up to date once another disk has its place. */
    @Test
    void itStopsServingAndKeepsItsRingWhenItLearnsOfIt() {
        vacate();
        NodeCore former = cluster.node(VACANT).core();

        former.whole().topology().pullFrom(new NodeId(1), later -> {});
        cluster.pass(Duration.ofSeconds(1));

        assertThat(former.whole().ring().state().version())
                .as("the ring on the disk")
                .isEqualTo(before);
        assertThat(former.state()).isEqualTo(NodeState.OLD_COPY);
    }

    @Test
    @WithMistakes
    void aFormerDiskThatFollowsTheRingIsCaught() {
        assertThatThrownBy(() -> Planted.during(
                        "Y6_A_FORMER_DISK_FOLLOWS_THE_RING", this::itStopsServingAndKeepsItsRingWhenItLearnsOfIt))
                .hasMessageContaining("the ring on the disk");
    }

    private Result<ClientAnswer> put(int w) {
        CompletableFuture<Result<ClientAnswer>> result = cluster.write(
                new NodeId(1),
                new ClientWrite(
                        "",
                        Bytes.utf8("k"),
                        Bytes.utf8("v"),
                        Bytes.EMPTY,
                        Consistency.DEFAULT,
                        OptionalInt.of(w),
                        OptionalInt.empty(),
                        false,
                        false,
                        Bytes.EMPTY,
                        1,
                        Mode.STRICT));
        cluster.pass(Duration.ofSeconds(3));
        return result.getNow(null);
    }
}
