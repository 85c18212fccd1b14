package dev.quorate.core.membership;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.membership.MemberView.Verdict;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.GossipDigest;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clusters with many members, and clusters that many nodes have left. */
class ManyMembersTest {
    private static final Duration SETTLE = Duration.ofSeconds(5);
    private static final int DEPARTED = 1000;

    private static MembershipWorld afterDepartures(long seed, int size) {
        MembershipWorld world = new MembershipWorld(seed, size);
        for (NodeStatus status : List.of(NodeStatus.JOINING, NodeStatus.LEFT)) {
            world.commit(status, IntStream.rangeClosed(size + 1, size + DEPARTED));
            world.nodes().forEach(MembershipWorld.Node::learnRing);
        }
        world.pass(SETTLE);
        return world;
    }

    /** The requests of that kind which are sent from now on. */
    private static List<SimMessage> record(MembershipWorld world, Class<? extends PeerRequest> kind) {
        List<SimMessage> sent = new ArrayList<>();
        world.lose(message -> {
            if (message.isRequest() && kind.isInstance(message.request())) {
                sent.add(message);
            }
            return false;
        });
        return sent;
    }

    private static List<Integer> listedIn(SimMessage round) {
        GossipDigest digest = ((PeerRequest.GossipRound) round.request()).digest();
        return IntStream.range(0, digest.size()).mapToObj(digest::node).toList();
    }

    @Test
    void departedMembersMakeGossipNeitherRarerNorLarger() {
        MembershipWorld world = afterDepartures(1, 5);
        List<SimMessage> rounds = record(world, PeerRequest.GossipRound.class);

        world.pass(Duration.ofSeconds(20));

        assertThat(rounds).as("two a second of each member").hasSizeBetween(190, 210);
        assertThat(rounds).allSatisfy(round -> assertThat(listedIn(round)).containsExactly(1, 2, 3, 4, 5));
    }

    @Test
    void afterManyDeparturesAllMembersServeAsRelays() {
        MembershipWorld world = afterDepartures(1, 20);
        List<SimMessage> relayed = record(world, PeerRequest.ProbeFor.class);

        world.node(20).kill();
        world.pass(Duration.ofSeconds(15));

        assertThat(relayed.stream().map(SimMessage::to).distinct()).hasSizeGreaterThan(8);
    }

    @Test
    void aNodeThatHasLeftStillAnnouncesItsStopToMembersWithAnOlderRing() {
        MembershipWorld world = new MembershipWorld(1, 3);
        MembershipWorld.Node leaving = world.join(4);
        world.pass(SETTLE);
        world.commit(NodeStatus.LEFT, IntStream.of(4));
        leaving.learnRing();

        // Its goodbyes are lost, and it answers no gossip about itself, so only its digest can tell.
        world.lose((from, to, request) -> request instanceof PeerRequest.GossipDelta);
        leaving.membership().shutDown();
        world.heal();
        world.pass(SETTLE);

        assertThat(world.node(1).verdict(4)).isEqualTo(Verdict.SHUTDOWN);
    }

    @Test
    void membersThatDisagreeAboutADepartureKeepEachOtherAlive() {
        MembershipWorld world = new MembershipWorld(1, 4);
        world.join(5);
        world.join(6);
        world.pass(SETTLE);
        world.commit(NodeStatus.LEFT, IntStream.of(5));
        world.node(1).learnRing();
        world.node(2).learnRing();

        world.pass(Duration.ofSeconds(30));

        for (int observer : List.of(1, 2, 3, 4, 6)) {
            assertThat(world.node(observer).membership().members())
                    .allMatch(view -> view.verdict() == Verdict.ALIVE)
                    .allMatch(view -> view.age().compareTo(SETTLE) < 0);
        }
        assertThat(world.node(5).membership().ringOf(new NodeId(1)))
                .as("the departed node hears of the ring without it")
                .isGreaterThan(world.node(5).membership().ringOf(new NodeId(3)));
    }

    @Test
    void aSilentPeerIsForgottenWhenItHasLeft() {
        MembershipWorld world = new MembershipWorld(1, 3);
        MembershipWorld.Node dead = world.join(4);
        world.pass(SETTLE);
        dead.kill();
        world.pass(Duration.ofSeconds(15));
        dead.breakConnections();
        assertThat(world.node(1).peers().heardSince(dead.id, 0)).isTrue();

        world.commit(NodeStatus.LEFT, IntStream.of(4));
        world.node(1).learnRing();

        assertThat(world.node(1).peers().heardSince(dead.id, 0)).isFalse();
        assertThat(world.node(1).peers().heardSince(new NodeId(2), 0)).isTrue();
    }

    @Test
    void nodesThatStartedTogetherProbeDifferentMembersOfALostZone() {
        forEachSeed(3, seed -> {
            MembershipWorld world = new MembershipWorld(seed, 60);
            world.pass(SETTLE);
            IntStream.rangeClosed(21, 60).forEach(number -> world.node(number).kill());

            world.pass(Duration.ofSeconds(20));

            for (int observer = 1; observer <= 20; observer++) {
                assertThat(world.node(observer).membership().members())
                        .allMatch(view ->
                                (view.verdict() == Verdict.DOWN) == (view.node().number() > 20));
            }
        });
    }
}
