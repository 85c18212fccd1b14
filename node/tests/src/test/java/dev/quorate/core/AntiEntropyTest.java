package dev.quorate.core;

import static dev.quorate.core.ManualCluster.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.antientropy.RepairStatus;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.simulation.world.SimMessage;
import dev.quorate.simulation.world.TestStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replicas that differ become equal without reads or writes of clients. A node that lost its disk answers no reads
 * until then.
 */
class AntiEntropyTest {
    private static final AntiEntropyConfig SOON = new AntiEntropyConfig(
            true,
            Duration.ofSeconds(30),
            Duration.ofSeconds(2),
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            4,
            50_000,
            32 << 20,
            Duration.ofDays(14));

    private final List<PeerRequest> seen = new ArrayList<>();
    private final ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.OVERWRITE_SEEN, SOON);

    private AntiEntropyTest() {
        // The nodes of a new cluster have to complete exchanges with each other first.
        cluster.pass(Duration.ofSeconds(20));
    }

    @Test
    void aReplicaThatMissedWritesCatchesUpByItself() {
        missedBy(3, "a", "b", "c");
        assertThat(records(3)).isZero();
        cluster.pass(Duration.ofMinutes(1));
        assertThat(records(3)).isEqualTo(3);
        assertAllEqual();
    }

    @Test
    void aNodeThatLearnsFromGossipThatItIsAnOlderCopyRecovers() {
        Runnable restore = cluster.node(1).storage.snapshot();
        cluster.node(1).startAs(5);
        cluster.pass(Duration.ofSeconds(5));
        missedBy(3, "k");
        cluster.node(2).disconnect();
        restore.run();
        cluster.node(1).startAs(2);
        cluster.pass(Duration.ofSeconds(3));

        var read = cluster.get(new NodeId(1), "k", 2);
        cluster.pass(Duration.ofSeconds(10));
        assertThat(ClientCalls.failure(read)).as("not an absence").isNotNull();

        cluster.node(2).reconnect();
        cluster.pass(Duration.ofSeconds(20));
        assertThat(cluster.node(1).core().shard().replica().recovering().count())
                .isZero();
        assertThat(records(1)).isOne();
    }

    @Test
    void anOlderCopyThatRestartsStillWaitsForTheRingsOfItsPeers() {
        cluster.node(1).startAs(5);
        cluster.pass(Duration.ofSeconds(5));
        cluster.node(2).disconnect();
        cluster.node(1).startAs(2);
        cluster.pass(Duration.ofSeconds(3));

        cluster.node(1).startAs(7);

        var recovering = cluster.node(1).core().shard().replica().recovering();
        assertThat(recovering.contains(0)).isTrue();
        assertThat(recovering.countsFrom(0, new NodeId(2)))
                .as("a peer whose ring is not known yet")
                .isFalse();
        cluster.node(2).reconnect();
        cluster.pass(Duration.ofSeconds(20));
        assertThat(recovering.count()).isZero();
    }

    @Test
    void hintsAreDeliveredBeforeReplicasAreCompared() {
        missedByAnUnreachableReplica(3, "a", "b", "c");
        cluster.hold(message -> {
            seen.add(message.request());
            return isHint(message);
        });
        cluster.pass(Duration.ofSeconds(25));
        assertThat(records(3)).isZero();
        long between12 =
                seen.stream().filter(PeerRequest.CompareRoots.class::isInstance).count();
        cluster.dropHeld();
        cluster.pass(Duration.ofSeconds(50));
        assertAllEqual();
        assertThat(between12)
                .as("of n1 and n2, which have no hints for each other")
                .isLessThanOrEqualTo(4);
        for (int node = 1; node <= 3; node++) {
            assertThat(cluster.node(node).count("anti_entropy_keys_compared_total"))
                    .isZero();
        }
    }

    @Test
    void comparisonDoesNotWaitForHintsForEver() {
        missedByAnUnreachableReplica(3, "a", "b", "c");
        cluster.hold(AntiEntropyTest::isHint);
        cluster.pass(Duration.ofMinutes(1));
        assertThat(records(3)).isEqualTo(3);
        assertAllEqual();
    }

    @Test
    void repairByAnOperatorDoesNotWaitForHints() {
        missedByAnUnreachableReplica(3, "a", "b");
        cluster.hold(AntiEntropyTest::isHint);
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(1).core().shard().antiEntropy().repair(null);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(records(3)).isEqualTo(2);
    }

    private void missedByAnUnreachableReplica(int number, String... keys) {
        cluster.node(number).disconnect();
        int coordinator = number;
        for (String key : keys) {
            // Both other nodes in turn: each keeps hints.
            coordinator = coordinator % 3 + 1 == number ? number % 3 + 1 : coordinator % 3 + 1;
            assertThat(cluster.write(new NodeId(coordinator), put(key, "v", Bytes.EMPTY)))
                    .isNotCancelled();
            cluster.deliver();
        }
        // Time for the others to notice.
        cluster.pass(Duration.ofSeconds(2));
        cluster.node(number).reconnect();
    }

    private static boolean isHint(SimMessage message) {
        return message.request() instanceof PeerRequest.Replicate replicate
                && replicate.cause() == PeerRequest.Cause.HINT;
    }

    @Test
    void twoReplicasThatMissedWritesOfEachOtherBothCatchUp() {
        missedBy(3, "a", "shared");
        // The other way round, with one key written on both sides: what n3 sends is lost.
        assertThat(cluster.write(new NodeId(3), put("shared", "alone", Bytes.EMPTY)))
                .isNotDone();
        cluster.node(1).disconnect();
        cluster.node(2).disconnect();
        cluster.pass(Duration.ofSeconds(3));
        cluster.node(1).reconnect();
        cluster.node(2).reconnect();
        cluster.pass(Duration.ofMinutes(2));
        assertAllEqual();
        assertThat(records(1)).isEqualTo(2);
    }

    @Test
    void aPeerThatRefusesRecordsIsComparedWithLessOften() {
        missedBy(3, "a", "b", "c", "d", "e", "f", "g", "h");
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).storage.pagesOf(1);
        }
        cluster.node(3).storage.refuse(Storage.Pressure.STORAGE_FULL);
        watch();
        cluster.pass(Duration.ofMinutes(2));
        long offered = seen.stream()
                .filter(request -> request instanceof PeerRequest.StoreRecords)
                .count();
        // Requests and answers of two nodes, about as often as exchanges follow each other normally.
        assertThat(offered).isBetween(2L, 40L);
        cluster.node(3).storage.refuse(null);
        cluster.pass(Duration.ofMinutes(2));
        assertAllEqual();
    }

    @Test
    void aRecoveringNodeWithAFullDiskRetriesLessOften() {
        missedBy(0, "a", "b", "c");
        cluster.node(3).storage.clear();
        cluster.node(3).start();
        cluster.node(3).storage.fill(true);
        watch();
        cluster.pass(Duration.ofMinutes(2));
        assertThat(status(3).peers()).allMatch(peer -> peer.problem().equals("this node's disk is full"));
        assertThat(seen.stream().filter(request -> request instanceof PeerRequest.SyncRange))
                .hasSizeLessThan(200);
        cluster.node(3).storage.fill(false);
        cluster.pass(Duration.ofSeconds(40));
        assertThat(status(3).recoveringSlots()).isZero();
        assertAllEqual();
    }

    @Test
    void answersAreNoLargerThanTheyNeedToBe() {
        for (int i = 0; i < 100; i++) {
            write("large" + i, 9_000);
        }
        wipeTheThird(300_000);
        assertThat(status(3).peers()).allMatch(peer -> peer.problem().isEmpty());
        assertThat(records(3)).isEqualTo(100);
        assertThat(status(3).recoveringSlots()).isZero();
    }

    @Test
    void aRecordTooLargeForAMessageDoesNotBlockOthers() {
        for (int i = 0; i < 100; i++) {
            write("small" + i, 10);
        }
        write("large", 9_000);
        wipeTheThird(8_500);
        assertThat(records(3)).isEqualTo(100);
        assertThat(status(3).recoveringSlots()).isZero();
        assertThat(cluster.get(new NodeId(3), "small1", 1)).isCompleted();
        cluster.node(1).disconnect();
        cluster.node(2).disconnect();
        cluster.pass(Duration.ofSeconds(2));
        CompletableFuture<Result<ClientAnswer>> answer = cluster.get(new NodeId(3), "large", 1);
        cluster.pass(Duration.ofSeconds(10));
        assertThat(answer.join().<Boolean>match(absent -> false, unknown -> true))
                .isTrue();
    }

    private void write(String key, int bytes) {
        assertThat(cluster.write(new NodeId(1), put(key, "ab".repeat(bytes / 2), Bytes.EMPTY)))
                .isNotCancelled();
        cluster.deliver();
    }

    private void wipeTheThird(long largestMessage) {
        cluster.carryMessagesOf(largestMessage);
        cluster.node(3).storage.clear();
        cluster.node(3).start();
        cluster.pass(Duration.ofSeconds(20));
    }

    @Test
    void anExchangeContinuesAfterTheNodeWasBusy() {
        String[] keys = IntStream.range(0, 50).mapToObj(i -> "k" + i).toArray(String[]::new);
        missedBy(0, keys);
        cluster.node(3).storage.clear();
        cluster.node(3).start();
        cluster.hold(message -> message.request() instanceof PeerRequest.SyncRange);
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(3).storage.refuse(Storage.Pressure.OVERLOADED);
        cluster.releaseAll();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(records(3)).isZero();
        cluster.node(3).storage.refuse(null);
        watch();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(records(3)).isEqualTo(keys.length);
        assertThat(cluster.node(3).count("anti_entropy_exchanges_incomplete_total"))
                .isZero();
    }

    @Test
    void aBusyNodeRepairsAtATenthOfTheRate() {
        String[] keys = IntStream.range(0, 1_000).mapToObj(i -> "k" + i).toArray(String[]::new);
        missedBy(3, keys);
        IntStream.rangeClosed(1, 3).forEach(node -> cluster.node(node).storage.load = 80);

        cluster.pass(Duration.ofMinutes(1));

        assertThat(records(3)).isEqualTo(keys.length);
        long delayNanos = IntStream.rangeClosed(1, 3)
                .mapToLong(node -> cluster.node(node).count("throttle_repair_delay_nanos_total"))
                .sum();
        // The keys cost 200 ms, in place of 20. The last few do not add up to a delay.
        assertThat(Duration.ofNanos(delayNanos)).isGreaterThan(Duration.ofMillis(150));
    }

    @Test
    void equalReplicasExchangeRootsOnly() {
        for (int i = 0; i < 50; i++) {
            assertThat(cluster.write(new NodeId(1), put("k" + i, "v", Bytes.EMPTY)))
                    .isNotCancelled();
            cluster.deliver();
        }
        cluster.pass(Duration.ofSeconds(90));
        watch();
        cluster.pass(Duration.ofMinutes(5));
        assertThat(seen).isNotEmpty().allMatch(request -> request instanceof PeerRequest.CompareRoots);
    }

    @Test
    void aRepairRequestedDuringAnExchangeStartsAnotherOne() {
        long before = exchangesOfTheFirstWithTheThird();
        cluster.hold(message -> message.to().number() == 3);
        assertThat(cluster.node(1).core().shard().antiEntropy().repair(new NodeId(3)))
                .isEqualTo(1);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.node(1).core().shard().antiEntropy().repair(new NodeId(3)))
                .isEqualTo(1);
        cluster.releaseAll();
        cluster.pass(Duration.ofSeconds(2));
        assertThat(exchangesOfTheFirstWithTheThird()).isEqualTo(before + 2);
    }

    private long exchangesOfTheFirstWithTheThird() {
        return status(1).peers().stream()
                .filter(peer -> peer.node().number() == 3)
                .mapToLong(RepairStatus.PeerStatus::completedExchanges)
                .sum();
    }

    @Test
    void aWriteUnderWayDoesNotCountAsADifference() {
        cluster.hold(message -> message.request() instanceof PeerRequest.Replicate
                && message.to().number() == 3);
        assertThat(cluster.write(new NodeId(1), put("k", "v", Bytes.EMPTY))).isNotCancelled();
        cluster.deliver();
        long before = cluster.node(1).count("anti_entropy_exchanges_total");
        assertThat(cluster.node(1).core().shard().antiEntropy().repair(new NodeId(3)))
                .isEqualTo(1);
        cluster.pass(Duration.ofSeconds(1));
        cluster.releaseAll();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.node(1).count("anti_entropy_exchanges_total")).isGreaterThan(before);
        assertThat(cluster.node(1).count("anti_entropy_keys_compared_total")).isZero();
    }

    @Test
    void aWipedNodeAnswersNoReadsBeforeExchangesWithAllOtherOwners() {
        missedBy(0, "a", "b");
        cluster.node(3).disconnect();
        cluster.node(2).disconnect();
        cluster.node(1).storage.clear();
        cluster.node(1).start();
        cluster.node(3).reconnect();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(records(1)).isEqualTo(2);
        assertThat(status(1).recoveringSlots()).isEqualTo(8);

        // It has all records of n3, but does not answer reads yet.
        assertThat(cluster.get(new NodeId(1), "a", 1)).isNotNull();
        assertThat(cluster.node(1).count("reads_while_recovering_total")).isEqualTo(1);

        cluster.node(2).reconnect();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(status(1).recoveringSlots()).isZero();
        assertThat(cluster.get(new NodeId(1), "a", 1)).isCompleted();
        assertThat(cluster.node(1).count("reads_while_recovering_total")).isEqualTo(1);
        // The same after a restart.
        cluster.node(1).start();
        cluster.deliver();
        assertThat(status(1).recoveringSlots()).isZero();
    }

    @Test
    void aRecoveringNodeFinishesEvenIfItsStorageRefusesWrites() {
        cluster.node(1).storage.clear();
        cluster.node(1).start();
        cluster.deliver();
        cluster.node(1).storage.refuse(Storage.Pressure.OVERLOADED);
        cluster.pass(Duration.ofSeconds(10));
        assertThat(status(1).recoveringSlots()).isZero();
    }

    @Test
    void aWipedNodeDoesNotRecheckLeavesThatAnotherPeerHasFixed() {
        String[] keys = IntStream.range(0, 1000).mapToObj(i -> "k" + i).toArray(String[]::new);
        missedBy(0, keys);
        cluster.node(3).storage.clear();
        cluster.node(3).start();
        cluster.pass(Duration.ofSeconds(2));
        assertThat(records(3)).isEqualTo(keys.length);
        assertThat(status(3).recoveringSlots()).isZero();
    }

    /** The normal pace, 1000 keys a second here, is for exchanges that are not urgent. */
    @Test
    void aWipedNodeCopiesFasterThanNodesThatOnlyCompare() {
        AntiEntropyConfig slow = new AntiEntropyConfig(
                true,
                SOON.interval(),
                SOON.settle(),
                SOON.retry(),
                SOON.callTimeout(),
                SOON.sessions(),
                1000,
                SOON.bytesPerSecond(),
                SOON.scrubPeriod());
        ManualCluster patient = new ManualCluster(3, 3, Bucket.BlindWrites.OVERWRITE_SEEN, slow);
        patient.pass(Duration.ofSeconds(20));
        int keys = 2000;
        for (int i = 0; i < keys; i++) {
            assertThat(patient.write(new NodeId(1), put("k" + i, "v", Bytes.EMPTY)))
                    .isNotCancelled();
            patient.deliver();
        }
        patient.node(3).storage.clear();
        patient.node(3).start();
        Duration took = Duration.ZERO;
        while (patient.node(3).core().shard().antiEntropy().status().recoveringSlots() > 0 && took.toSeconds() < 10) {
            patient.pass(Duration.ofMillis(10));
            took = took.plusMillis(10);
        }
        assertThat(patient.node(3)
                        .core()
                        .shard()
                        .replica()
                        .tree()
                        .root(0, 1 << 16)
                        .count())
                .isEqualTo(keys);
        assertThat(took).isLessThan(Duration.ofMillis(1500));
    }

    @Test
    void aWipedNodeRefusesIfAbsentForALostKey() {
        missedBy(0, "a");
        cluster.node(3).disconnect();
        cluster.node(1).storage.clear();
        cluster.node(1).start();
        cluster.pass(Duration.ofSeconds(5));
        CompletableFuture<Result<ClientAnswer>> answer = cluster.write(new NodeId(1), ifAbsent("a"));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(ClientCalls.failure(answer).kind()).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);

        cluster.node(3).reconnect();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(ClientCalls.failure(ClientCalls.write(cluster, new NodeId(1), ifAbsent("a")))
                        .kind())
                .isEqualTo(Failure.Kind.PRECONDITION_FAILED);
    }

    /** From the level of majority removals on, the one owner that has the key is not enough to tell. */
    @ParameterizedTest
    @ValueSource(ints = {Feature.OLDEST_LEVEL, Feature.LATEST_LEVEL})
    void aWipedNodeRefusesForwardedIfAbsentForALostKey(int level) {
        RingState ring = RingState.of(SlotAllocator.initial(CoreNode.members(5), 3, 3), List.of(), level);
        ManualCluster five =
                new ManualCluster(ring, Bucket.BlindWrites.OVERWRITE_SEEN, SOON, ReplicationConfig.DEFAULTS);
        five.pass(Duration.ofSeconds(20));
        List<NodeId> owners = five.owners("a");
        NodeId outsider = IntStream.rangeClosed(1, 5)
                .mapToObj(NodeId::new)
                .filter(node -> !owners.contains(node))
                .findFirst()
                .orElseThrow();
        assertThat(five.write(owners.get(0), put("a", "v", Bytes.EMPTY))).isNotCancelled();
        five.deliver();
        five.node(owners.get(1)).disconnect();
        five.hold(message -> message.request() instanceof PeerRequest.SyncRange);
        five.node(owners.get(0)).storage.clear();
        five.node(owners.get(0)).start();
        five.pass(Duration.ofSeconds(5));
        // Whichever owner receives each of them first.
        for (int i = 0; i < 8; i++) {
            CompletableFuture<Result<ClientAnswer>> answer = five.write(outsider, ifAbsent("a"));
            five.pass(Duration.ofSeconds(1));
            assertThat(ClientCalls.failure(answer).kind())
                    .isEqualTo(
                            ring.allows(Feature.MAJORITY_REMOVALS)
                                    ? Failure.Kind.NODE_STARTING
                                    : Failure.Kind.PRECONDITION_FAILED);
        }
        five.node(owners.get(2)).disconnect();
        CompletableFuture<Result<ClientAnswer>> answer = five.write(outsider, ifAbsent("a"));
        five.pass(Duration.ofSeconds(1));
        assertThat(answer.join().<Failure.Kind>match(answered -> null, Failure::kind))
                .isEqualTo(Failure.Kind.NODE_STARTING);
    }

    private static ClientWrite ifAbsent(String key) {
        ClientWrite put = put(key, "w", Bytes.EMPTY);
        return new ClientWrite(
                put.bucket(),
                put.key(),
                put.value(),
                put.contextToken(),
                put.consistency(),
                put.w(),
                put.pw(),
                false,
                true,
                put.requestId(),
                1,
                null);
    }

    @Test
    void aLeafThatDoesNotMatchItsRecordsIsComputedAgain() {
        missedBy(0, "a");
        assertThat(cluster.node(2)
                        .storage
                        .commit(new WriteBatch().andAdd(new LeafDelta(17, 99, 1)))
                        .toCompletableFuture())
                .isCompleted();
        cluster.node(2).start();
        cluster.pass(Duration.ofMinutes(2));
        assertThat(cluster.node(2).count("merkle_leaves_corrected_total")).isEqualTo(1);
        assertAllEqual();
        watch();
        cluster.pass(Duration.ofMinutes(2));
        assertThat(seen).isNotEmpty().allMatch(request -> request instanceof PeerRequest.CompareRoots);
    }

    @Test
    void computingASlotOfWrongLeavesLeavesTimeForOtherWork() {
        missedBy(0, "a");
        WriteBatch wrong = new WriteBatch();
        for (int leaf = 0; leaf < 1 << 13; leaf++) {
            wrong.andAdd(new LeafDelta(leaf, 99, 1));
        }
        assertThat(cluster.node(2).storage.commit(wrong).toCompletableFuture()).isCompleted();
        cluster.node(2).start();
        for (int second = 0; second < 60 && cluster.node(2).count("merkle_leaves_corrected_total") == 0; second++) {
            cluster.pass(Duration.ofSeconds(1));
        }
        assertThat(cluster.node(2).count("merkle_leaves_corrected_total")).isBetween(1L, 5_000L);
        cluster.pass(Duration.ofMinutes(3));
        assertThat(cluster.node(2).count("merkle_leaves_corrected_total")).isEqualTo(1 << 13);
        assertAllEqual();
    }

    @Test
    void aDataDirectoryWithoutAHashTreeGetsOneAtTheStart() {
        missedBy(0, "a", "b", "c");
        ManualCluster.Node node = cluster.node(2);
        long root = node.core().shard().replica().tree().root(0, 1 << 16).xor();
        node.storage.clear(Table.META);
        node.storage.clear(Table.MERKLE);
        node.start();
        cluster.deliver();
        assertThat(node.core().shard().replica().tree().root(0, 1 << 16).xor()).isEqualTo(root);
        assertThat(status(2).recoveringSlots()).isZero();
    }

    @Test
    void aDamagedRecordIsReplacedAndItsLeafIsRightAgain() {
        missedBy(0, "a");
        cluster.node(2).storage.damageData();
        assertThat(cluster.get(new NodeId(1), "a", 3)).isNotNull();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(cluster.node(2).count("records_rescued_total")).isEqualTo(1);
        assertThat(status(2).suspectLeaves()).isZero();
        assertAllEqual();
    }

    @Test
    void aLeafThatCannotBeCorrectedNowIsNotComputedAgainAndAgain() {
        missedBy(0, "a");
        TestStorage storage = cluster.node(2).storage;
        storage.damageData();
        assertThat(cluster.get(new NodeId(1), "a", 3)).isNotNull();
        cluster.deliver();
        assertThat(status(2).suspectLeaves()).isEqualTo(1);
        storage.refuse(Storage.Pressure.STORAGE_FULL);
        int before = storage.scans(Table.DATA);
        cluster.pass(Duration.ofSeconds(20));
        assertThat(storage.scans(Table.DATA) - before).isLessThan(20);
        storage.refuse(null);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(status(2).suspectLeaves()).isZero();
    }

    private void missedBy(int number, String... keys) {
        if (number > 0) {
            cluster.node(number).disconnect();
        }
        for (String key : keys) {
            int coordinator = number == 1 ? 2 : 1;
            assertThat(cluster.write(new NodeId(coordinator), put(key, "v", Bytes.EMPTY)))
                    .isNotCancelled();
            cluster.deliver();
        }
        if (number > 0) {
            cluster.node(number).reconnect();
        }
    }

    private void watch() {
        cluster.hold(message -> {
            seen.add(message.request());
            return false;
        });
    }

    private RepairStatus status(int number) {
        return cluster.node(number).core().shard().antiEntropy().status();
    }

    private long records(int number) {
        return cluster.node(number)
                .core()
                .shard()
                .replica()
                .tree()
                .root(0, 1 << 16)
                .count();
    }

    private void assertAllEqual() {
        for (int number = 2; number <= 3; number++) {
            assertThat(cluster.node(number).core().shard().replica().tree().root(0, 1 << 16))
                    .as("n%s", number)
                    .isEqualTo(cluster.node(1).core().shard().replica().tree().root(0, 1 << 16));
        }
    }
}
