package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.Table;
import dev.quorate.simulation.world.TestStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A collection needs every member, but not at the same moment. There are six members here, so that each key has three outsiders. */
class AbsentMembersTest {
    private static final int MEMBERS = 6;
    private static final NodeId LEADER = new NodeId(1);

    /** Well within the time for which a run waits. */
    private static final Duration RESTART = Duration.ofSeconds(3);

    private final ManualCluster cluster =
            new ManualCluster(RingState.of(SlotAllocator.initial(CoreNode.members(MEMBERS), 3, 5)));

    @BeforeEach
    void collectInSeconds() {
        cluster.restartWith(LifecycleWorld.QUICK);
        cluster.pass(Duration.ofSeconds(1));
    }

    @Test
    void outsidersThatAreNeverUpTogetherDoNotHoldARunUp() {
        String key = keyOfLeader(owners -> true);
        List<ManualCluster.Node> outsiders = outsidersOf(key);
        delete(key);
        outsiders.get(0).stop();
        cluster.pass(Duration.ofSeconds(5));
        takeTurns(outsiders.get(0), outsiders.get(1));
        raiseFloor();
        assertThat(copiesOf(key)).as("while an outsider has not confirmed").isEqualTo(3);

        takeTurns(outsiders.get(1), outsiders.get(2));

        assertThat(copiesOf(key)).isZero();
        assertThat(count("tombstones_postponed_total")).isZero();
    }

    @Test
    void aHolderThatMissesTheFirstProbeDelaysOnlyItsOwnSlots() {
        NodeId holder = cluster.owners(keyOfLeader(owners -> true)).get(1);
        String blocked = keyOfLeader(owners -> owners.contains(holder));
        String free = keyOfLeader(owners -> !owners.contains(holder));
        delete(blocked, free);
        cluster.lose(message ->
                message.request() instanceof PeerRequest.Vouch && message.to().equals(holder));
        cluster.pass(Duration.ofSeconds(16));
        cluster.lose(message -> false);
        raiseFloor();

        assertThat(copiesOf(free)).isZero();
        assertThat(copiesOf(blocked)).isEqualTo(3);

        cluster.pass(Duration.ofSeconds(2));
        raiseFloor();
        assertThat(copiesOf(blocked)).isZero();
    }

    @Test
    void onlyTheBatchesOfAHolderThatMissesTheSecondProbeAreRepeated() {
        NodeId holder = cluster.owners(keyOfLeader(owners -> true)).get(1);
        String blocked = keyOfLeader(owners -> owners.contains(holder));
        String free = keyOfLeader(owners -> !owners.contains(holder));
        delete(blocked, free);
        cluster.pass(Duration.ofSeconds(6));
        cluster.lose(message ->
                message.request() instanceof PeerRequest.Vouch && message.to().equals(holder));
        raiseFloor();

        assertThat(copiesOf(free)).isZero();
        assertThat(copiesOf(blocked)).isEqualTo(3);

        cluster.lose(message -> false);
        cluster.pass(Duration.ofSeconds(12));
        assertThat(copiesOf(blocked)).isZero();
        assertThat(count("tombstones_postponed_total")).isZero();
    }

    @Test
    void aSilentHolderCostsOneTimeoutHoweverManyBatchesItHas() {
        NodeId holder = cluster.owners(keyOfLeader(owners -> true)).get(1);
        delete(keysOfLeader(owners -> owners.contains(holder)).limit(100).toArray(String[]::new));
        List<PeerRequest> probes = new ArrayList<>();
        cluster.lose(message -> message.request() instanceof PeerRequest.Vouch
                && message.to().equals(holder)
                && probes.add(message.request()));
        for (int step = 0; step < 200 && count("tombstones_postponed_total") == 0; step++) {
            cluster.pass(Duration.ofMillis(100));
        }

        assertThat(count("tombstones_postponed_total")).isEqualTo(100);
        assertThat(probes).hasSize(16);
    }

    @Test
    void noRunBeginsWhileAMemberHasBeenAwayForLongerThanARestart() {
        String key = keyOfLeader(owners -> true);
        outsidersOf(key).get(0).stop();
        cluster.pass(LifecycleWorld.QUICK.maxRestart());
        delete(key);
        cluster.pass(Duration.ofSeconds(30));

        assertThat(count("tombstones_questions_repeated_total") + count("tombstones_postponed_total"))
                .isZero();
        assertThat(cluster.node(LEADER).core().shard().collector().status().overdueSeconds())
                .isGreaterThan(20);
    }

    @Test
    void aRunOfManyChunksPollsEachMemberTwice() {
        cluster.restartWith(LifecycleWorld.QUICK.withChunkKeys(2));
        String[] keys = keysOfLeader(owners -> true).limit(20).toArray(String[]::new);
        delete(keys);
        List<NodeId> polled = new ArrayList<>();
        cluster.lose(message -> {
            if (message.isRequest() && message.request() instanceof PeerRequest.VouchForSpans) {
                polled.add(message.to());
            }
            return false;
        });
        cluster.pass(Duration.ofSeconds(6));
        raiseFloor();

        assertThat(keys).allSatisfy(key -> assertThat(copiesOf(key)).isZero());
        assertThat(polled).hasSize(2 * (MEMBERS - 1));
    }

    @Test
    void theWaitForAnOutsiderDoesNotUseUpTheTimeOfAScan() {
        cluster.restartWith(LifecycleWorld.QUICK.withChunkKeys(2));
        String[] keys = keysOfLeader(owners -> true).limit(20).toArray(String[]::new);
        TestStorage storage = cluster.node(LEADER).storage;
        cluster.commit(edit -> edit.paused(true));
        cluster.allAdoptTheRing();
        for (String key : keys) {
            delete(key);
            cluster.pass(Duration.ofMillis(300));
        }
        // The first chunk takes half of the scan's 24 seconds, and the poll the other half.
        cluster.pass(Duration.ofSeconds(4));
        cluster.commit(edit -> edit.paused(false));
        cluster.allAdoptTheRing();
        storage.holdReads();
        cluster.hold(message -> message.request() instanceof PeerRequest.VouchForSpans);
        cluster.pass(Duration.ofSeconds(13));
        storage.releaseReads();
        cluster.pass(Duration.ofSeconds(13));
        cluster.releaseAll();
        cluster.pass(Duration.ofSeconds(1));

        assertThat(cluster.node(LEADER).core().shard().collector().status().behind())
                .isFalse();
        raiseFloor();
        assertThat(keys).allSatisfy(key -> assertThat(copiesOf(key)).isZero());
    }

    @Test
    void aRunSurvivesASplitOfTheSlots() {
        String[] keys = keysOfLeader(owners -> true).limit(20).toArray(String[]::new);
        delete(keys);
        cluster.pass(Duration.ofSeconds(6));
        while (cluster.committedRing().table().log2Slots() <= ShardRange.MAX_BITS) {
            cluster.commit(RingEdit::split);
        }
        raiseFloor();

        assertThat(keys).allSatisfy(key -> assertThat(copiesOf(key)).isZero());
    }

    /** The one stops before the other is back. */
    private void takeTurns(ManualCluster.Node returning, ManualCluster.Node leaving) {
        leaving.stop();
        returning.start();
        returning.learnRing();
        cluster.pass(RESTART);
    }

    private void raiseFloor() {
        cluster.commit(edit -> edit);
        long version = cluster.committedRing().version().packed();
        cluster.commit(edit -> edit.floor(version));
        cluster.allAdoptTheRing();
        cluster.pass(RESTART);
    }

    private void delete(String... keys) {
        Stream.of(keys).forEach(key -> ClientCalls.wrote(cluster, LEADER, ManualCluster.delete(key)));
    }

    private String keyOfLeader(Predicate<List<NodeId>> hasOwners) {
        return keysOfLeader(hasOwners).findFirst().orElseThrow();
    }

    private Stream<String> keysOfLeader(Predicate<List<NodeId>> hasOwners) {
        return IntStream.range(0, 100_000)
                .mapToObj(number -> "k" + number)
                .filter(key -> cluster.owners(key).get(0).equals(LEADER) && hasOwners.test(cluster.owners(key)));
    }

    private List<ManualCluster.Node> outsidersOf(String key) {
        return cluster.nodes().stream()
                .filter(node -> !cluster.owners(key).contains(node.id))
                .toList();
    }

    private long copiesOf(String key) {
        Keyspace keyspace = cluster.node(LEADER).core().shard().replica().keyspace();
        Bytes hash = keyspace.hash(new Key(1, Bytes.utf8(key))).toBytes();
        return cluster.nodes().stream()
                .filter(node -> node.storage.content(Table.DATA).containsKey(hash))
                .count();
    }

    private long count(String counter) {
        return cluster.node(LEADER).count(counter);
    }
}
