package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket.BlindWrites;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which owners get a write at once, and which with a later message. A put that overwrites is offered first, and one that keeps siblings is not. */
@ParameterizedClass
@EnumSource(names = {"OVERWRITE_SEEN", "SIBLING"})
class SpareOwnersTest {
    private final BlindWrites policy;
    private final NodeId first;
    private final NodeId second;
    private final NodeId third;
    private final List<SimMessage> delivered = new ArrayList<>();
    private ManualCluster cluster;

    SpareOwnersTest(BlindWrites policy) {
        this.policy = policy;
        this.cluster = new ManualCluster(3, 3, policy);
        this.first = cluster.owners("k").get(0);
        this.second = cluster.owners("k").get(1);
        this.third = cluster.owners("k").get(2);
    }

    @BeforeEach
    void settle() {
        cluster.pass(Duration.ofSeconds(40));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 2"})
    void aWriteGoesAtOnceToItsQuorumAndAtLeastToAMajority(int w, int peersAtOnce) {
        ClientCalls.begun(cluster.write(first, ClientCalls.withW("k", "v", "id", 1, w)));

        assertThat(receivers(false)).hasSize(peersAtOnce);
        assertThat(receivers(true)).hasSize(2 - peersAtOnce);
    }

    @Test
    void theAnswerDoesNotWaitForTheSpareOwner() {
        cluster.hold(SimMessage::deferred);

        var put = ClientCalls.write(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));

        assertThat(answer(put).report().acknowledged()).containsExactlyInAnyOrder(first, second);
    }

    @Test
    void theSpareOwnerCountsIfANeededOneIsSilent() {
        cluster.hold(message -> message.to().equals(second));

        var put = ClientCalls.write(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        cluster.pass(Duration.ofMillis(20));

        assertThat(answer(put).report().acknowledged()).containsExactlyInAnyOrder(first, third);
    }

    @Test
    void theReadsAndWritesOfAMomentHaveOneSpareOwner() {
        for (int key = 0; key < 50; key++) {
            ClientCalls.begun(cluster.write(first, ManualCluster.put("written" + key, "v", Bytes.EMPTY)));
            ClientCalls.begun(cluster.get(first, "read" + key, 2));
        }

        assertThat(receivers(false)).hasSize(1);
        assertThat(receivers(true)).hasSize(1).doesNotContainAnyElementsOf(receivers(false));
    }

    @ParameterizedTest
    @CsvSource({"0", "1", "2"})
    void nothingIsDeferredWhileAnOwnerLimps(int position) {
        cluster.node(cluster.owners("k").get(position)).storage.fill(true);
        cluster.pass(Duration.ofSeconds(2));
        cluster.node(cluster.owners("k").get(position)).storage.fill(false);
        cluster.pass(Duration.ofSeconds(2));

        ClientCalls.begun(cluster.write(first, ManualCluster.put("k", "v", Bytes.EMPTY)));

        assertThat(receivers(false)).containsExactlyInAnyOrder(second, third);
    }

    @ParameterizedTest
    @ValueSource(strings = {"east", "west"})
    void nothingIsDeferredIfTheSpareOwnerStoresWritesMuchFaster(String itsDatacenter) {
        List<Member> members = Stream.of(first, second, third)
                .sorted()
                .map(id -> new Member(id, 1, id.equals(third) ? itsDatacenter : "east", "r" + id, "h" + id))
                .toList();
        startWithOneRow(members);
        for (int write = 0; write < 10; write++) {
            cluster.hold(message -> message.to().equals(second) && message.request() instanceof PeerRequest.Keyed);
            ClientCalls.begun(cluster.write(first, ManualCluster.put("k", "v", Bytes.EMPTY)));
            cluster.pass(Duration.ofMillis(10));
            cluster.releaseAll();
            cluster.pass(Duration.ofMillis(40));
        }

        ClientCalls.begun(cluster.write(first, ManualCluster.put("k", "v", Bytes.EMPTY)));

        assertThat(receivers(false)).containsExactlyInAnyOrder(second, third);
    }

    @Test
    void nothingIsDeferredIfTheOwnDiskIsSlowButDoesNotLimp() {
        for (int write = 0; write < 100; write++) {
            cluster.node(first).storage.holdSyncs();
            ClientCalls.begun(cluster.write(first, ManualCluster.put("k" + write, "v", Bytes.EMPTY)));
            cluster.pass(Duration.ofMillis(16));
            cluster.node(first).storage.sync();
            cluster.pass(Duration.ofMillis(1));
        }
        assertThat(cluster.node(first).core().shard().fitness().share()).isEqualTo(100);

        ClientCalls.begun(cluster.write(first, ManualCluster.put("k", "v", Bytes.EMPTY)));

        assertThat(receivers(false)).containsExactlyInAnyOrder(second, third);
    }

    /** The spare owner's call would time out, and the write would leave a hint. */
    @Test
    void nothingIsDeferredShortlyBeforeTheDeadline() {
        ClientCalls.begun(cluster.node(first)
                .core()
                .router()
                .write(ManualCluster.put("k", "v", Bytes.EMPTY), PeerTransport.DEFERRAL)
                .toCompletableFuture());

        assertThat(receivers(false)).containsExactlyInAnyOrder(second, third);
    }

    @Test
    void aRefusalOfTheNeededOwnerHurriesTheSpareOne() {
        ClientCalls.wrote(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        assertThat(cluster.hurried()).isEmpty();

        cluster.node(second).storage.fill(true);
        ClientCalls.begun(cluster.write(first, ManualCluster.put("k", "w", Bytes.EMPTY)));

        assertThirdGetsItAtOnce();
    }

    /** The write would otherwise wait until its coordinator has fetched the ring. A plain one has to, so this one has a context. */
    @Test
    void aRefusalForAnOutdatedRowHurriesTheSpareOwner() {
        startWithOneRow(CoreNode.members(3));
        Bytes context = answer(ClientCalls.write(cluster, first, ManualCluster.put("k", "first", Bytes.EMPTY)))
                .contextToken();
        cluster.commit(edit -> edit.setOwner(0, 1, second));
        cluster.node(second).learnRing();
        cluster.hold(message -> message.deferred() || !(message.request() instanceof PeerRequest.Keyed));

        ClientCalls.begun(cluster.write(first, ManualCluster.put("k", "v", context)));
        cluster.deliver();

        assertThat(cluster.hurried()).containsExactly(third);
    }

    @Test
    void readsOfAllOwnersDoNotKeepTheWritesWithOnePeer() {
        Set<NodeId> needed = new HashSet<>();
        for (int key = 0; key < 100; key++) {
            ClientCalls.begun(cluster.write(first, ManualCluster.put("k" + key, "v", Bytes.EMPTY)));
            needed.addAll(receivers(false));
            ClientCalls.begun(cluster.get(first, "k", 3));
            cluster.pass(Duration.ofMillis(10));
        }

        assertThat(needed).containsExactlyInAnyOrder(second, third);
    }

    private void startWithOneRow(List<Member> members) {
        RingState ring = RingState.of(SlotTable.of(1, 0, members, List.of(List.of(first, second, third))));
        cluster = new ManualCluster(ring, policy, AntiEntropyConfig.disabled(), ReplicationConfig.DEFAULTS);
        settle();
    }

    /** A refused offer goes to the next owner, so nothing has been deferred that would have to be hurried. */
    private void assertThirdGetsItAtOnce() {
        List<NodeId> atOnce = receivers(false);
        assertThat(policy == BlindWrites.SIBLING ? List.copyOf(cluster.hurried()) : atOnce)
                .contains(third);
    }

    /** Of the requests that are on their way, and of those that their answers lead to. */
    private List<NodeId> receivers(boolean deferred) {
        if (!cluster.onTheWay().isEmpty()) {
            delivered.clear();
        }
        while (!cluster.onTheWay().isEmpty()) {
            SimMessage next = cluster.onTheWay().remove(0);
            delivered.add(next);
            cluster.deliver(next);
        }
        return delivered.stream()
                .filter(message -> message.isRequest() && message.request() instanceof PeerRequest.Keyed)
                .filter(message -> message.deferred() == deferred)
                .map(SimMessage::to)
                .distinct()
                .toList();
    }
}
