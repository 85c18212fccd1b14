package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.simulation.world.SimMessage;
import dev.quorate.simulation.world.TestStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Refills, moves and repairs send pages of records, and give way to the clients of both nodes. {@code MoveCostTest} counts what they cost. */
@Tag("full")
class RecordPagesTest {
    private static final Duration SOON = Duration.ofSeconds(4);

    private final List<SimMessage> seen = new ArrayList<>();
    private FilledCluster world = new FilledCluster(1, 1200);

    @Test
    void aPageIsAnsweredOnlyAfterItsSync() {
        world.fill(key -> key < 10);
        watch();
        world.cluster.hold(message -> message.isRequest() && isPage(message));
        world.repair(1, 3);
        world.cluster.pass(SOON);
        storage(3).holdSyncs();
        world.cluster.releaseAll();
        assertThat(storage(3).hasUnsynced()).isTrue();
        assertThat(seen).noneMatch(message -> message.reply() instanceof PeerReply.RecordsStored);

        storage(3).sync();
        world.cluster.pass(SOON);
        assertThat(seen).anyMatch(message -> message.reply() instanceof PeerReply.RecordsStored);
    }

    @Test
    void aPageThatExceedsABatchOfTheLogIsStoredInSeveral() {
        world.fill(key -> true);
        storage(3).takeBatchesOf(14_000);
        world.repair(1, 3);
        world.cluster.pass(SOON);
        assertThat(world.root(3)).isEqualTo(world.root(1));
        assertThat(storage(3).content(Table.ORDER)).hasSize(world.keys());
    }

    @Test
    void twoVersionsOfAKeyInOnePageAreMerged() {
        world.store(1, key -> key == 0, 1, 1);
        world.store(2, key -> key == 0, 2, 1);
        List<PeerReply> replies = sendToThird(List.of(firstRecordOf(1), firstRecordOf(2)), null);
        assertThat(replies).singleElement().isInstanceOf(PeerReply.RecordsStored.class);
        assertThat(firstRecordOf(3).object().siblings()).hasSize(2);
        assertThat(world.root(3).count()).isOne();
    }

    @Test
    void aPageOfAnUnknownMoveOrBucketIsRefusedRecordByRecord() {
        world.store(1, key -> key == 0, 1, 1);
        KeyedObject known = firstRecordOf(1);
        KeyedObject ofLaterBucket = new KeyedObject(new Key(77, known.key().bytes()), known.object());
        List<PeerReply> replies = sendToThird(List.of(known, ofLaterBucket), new MoveAttempt(5, 0));
        assertThat(replies)
                .singleElement()
                .isInstanceOfSatisfying(
                        PeerReply.RecordsStored.class,
                        stored -> assertThat(stored.refused().values())
                                .containsExactly(PeerReply.Refusal.NO_MOVE, PeerReply.Refusal.NOT_READY));
        assertThat(world.root(3).count()).isZero();
    }

    @Test
    void aMoveWaitsForAnOverloadedReceiverInsteadOfBeginningAgain() {
        world.fill(key -> false);
        world.cluster.hold(message -> message.isRequest() && isPage(message));
        world.moveAllFromThird();
        world.cluster.pass(Duration.ofMillis(500));
        storage(4).refuse(Storage.Pressure.OVERLOADED);
        world.cluster.releaseAll();
        world.cluster.pass(Duration.ofMillis(500));
        assertThat(world.root(4).count()).isZero();

        storage(4).refuse(null);
        world.cluster.pass(SOON);
        assertThat(world.root(4)).isEqualTo(world.root(1));
        assertThat(world.cluster.node(3).count("transfers_set_back_total")).isZero();
    }

    @Test
    void aVersionThatThePeerKeptBackIsFetchedIfItWasConcurrent() {
        assertThat(oneExchangeMergesConcurrentVersions()).isTrue();
    }

    @Test
    @WithMistakes
    void trustingTheTimeOfAWriteIsCaught() {
        assertThat(Planted.with("A7_A_LATER_TIME_SUPERSEDES", this::oneExchangeMergesConcurrentVersions))
                .isFalse();
    }

    private boolean oneExchangeMergesConcurrentVersions() {
        world.store(1, key -> key < 3, 1, 9);
        world.store(3, key -> key < 3, 2, 5);
        world.repair(1, 3);
        world.cluster.pass(SOON);
        assertThat(firstRecordOf(3).object().siblings()).hasSize(2);
        return world.root(1).equals(world.root(3));
    }

    @Test
    void aRecordOfThePeerBehindEmptyPagesIsFetched() {
        assertThat(oneExchangeFetchesTheLastRecord()).isTrue();
    }

    @Test
    @WithMistakes
    void takingTheRestOfASlotForEmptyIsCaught() {
        assertThat(Planted.with("A7_ONE_EMPTY_PAGE_STANDS_FOR_THE_SLOT", this::oneExchangeFetchesTheLastRecord))
                .isFalse();
    }

    private boolean oneExchangeFetchesTheLastRecord() {
        int last = IntStream.range(0, world.keys())
                .boxed()
                .max(Comparator.comparing(key -> world.replica(1).keyspace().hash(world.key(key))))
                .orElseThrow();
        world.store(1, key -> key != last, 1, 1);
        world.store(3, key -> key == last, 1, 1);
        world.repair(1, 3);
        world.cluster.pass(SOON);
        assertThat(world.root(3).count()).isEqualTo(world.keys());
        return world.root(1).equals(world.root(3));
    }

    @Test
    void anExchangeThatHasFallenSilentLosesItsTurn() {
        world.fill(key -> true);
        world.cluster.hold(
                message -> message.from().number() == 1 && message.request() instanceof PeerRequest.SyncRange);
        world.repair(1, 3);
        world.cluster.pass(Duration.ofSeconds(1));
        world.repair(2, 3);
        world.cluster.pass(Duration.ofSeconds(3));
        assertThat(world.root(3).count()).isZero();
        assertThat(world.cluster.node(2).count("anti_entropy_slots_postponed_total"))
                .isOne();

        world.cluster.pass(Duration.ofSeconds(3));
        assertThat(world.root(3)).isEqualTo(world.root(2));
    }

    @Test
    void peersLeaveASlotToTheNodeThatIsRecoveringIt() {
        world.fill(key -> false);
        watch();
        world.cluster.hold(
                message -> message.from().number() == 3 && message.request() instanceof PeerRequest.SyncRange);
        world.wipe(3);
        world.repairAll();
        world.cluster.pass(Duration.ofSeconds(6));
        assertThat(seen).noneMatch(RecordPagesTest::isPage);

        world.cluster.releaseAll();
        world.cluster.pass(SOON);
        assertThat(world.root(3)).isEqualTo(world.root(1));
    }

    @Test
    void aRepairThatWaitsForItsTurnDoesNotHoldUpARecovery() {
        world.fill(key -> false);
        world.cluster.hold(message -> message.isRequest()
                && message.from().number() == 3
                && message.request() instanceof PeerRequest.SyncRange);
        world.wipe(3);
        world.repair(1, 3);
        world.cluster.pass(SOON);
        assertThat(world.cluster.node(1).count("anti_entropy_slots_postponed_total"))
                .isPositive();

        world.replica(1).recovering().begin(0);
        world.cluster.node(1).core().shard().antiEntropy().recoverSoon();
        world.cluster.pass(SOON);
        assertThat(world.replica(1).recovering().count()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 100", "3, 100"})
    void thePressureOfEitherNodeSlowsARefill(int busyNode, int leastMillis) {
        world = new FilledCluster(1, 6000);
        world.fill(key -> false);
        world.cluster.node(2).disconnect();
        world.wipe(3);
        if (busyNode != 0) {
            storage(busyNode).load = 80;
        }
        world.cluster.pass(SOON);
        assertThat(world.root(3)).isEqualTo(world.root(1));
        // The keys cost 120 ms in place of 30.
        assertThat(delayMillis(3, "recovery")).isBetween((long) leastMillis, leastMillis + 35L);
    }

    @Test
    void thePressureOfTheReceiverSlowsAMove() {
        world.fill(key -> false);
        storage(4).load = 80;
        world.moveAllFromThird();
        world.cluster.pass(SOON);
        assertThat(world.root(4)).isEqualTo(world.root(1));
        // The keys cost 117 ms in place of 12.
        assertThat(delayMillis(3, "transfer")).isGreaterThan(100);
    }

    @ParameterizedTest
    @CsvSource({"1, 3, 1", "1, 3, 3", "3, 1, 1", "3, 1, 3"})
    void pagesAreShortIfEitherNodeHasClients(int leader, int peer, int withClients) {
        world.fill(key -> true);
        watch();
        world.repair(leader, peer);
        for (int step = 0; step < 400; step++) {
            // 1,000 reads a second.
            IntStream.range(0, 10)
                    .forEach(read -> world.replica(withClients).work().read(KeyHash.LOWEST, 1));
            world.cluster.pass(Duration.ofMillis(10));
        }
        assertThat(world.root(3)).isEqualTo(world.root(1));
        assertThat(seen.stream()
                        .map(FilledCluster::recordsIn)
                        .filter(records -> records > BackgroundThrottle.SHORT_PAGE_KEYS))
                .as("only a leader without clients sends a first long page")
                .hasSize(leader == 1 && withClients == 3 ? 1 : 0);
    }

    private long delayMillis(int node, String activity) {
        return world.cluster.node(node).count("throttle_" + activity + "_delay_nanos_total") / 1_000_000;
    }

    private List<PeerReply> sendToThird(List<KeyedObject> records, @Nullable MoveAttempt attempt) {
        List<PeerReply> replies = new ArrayList<>();
        PeerRequest page = new PeerRequest.StoreRecords(
                KeyHash.LOWEST, records, attempt, world.replica(1).node().asOf(), false);
        world.cluster.node(3).core().router().onPeerRequest(new NodeId(1), page, SOON, replies::add);
        world.cluster.pass(SOON);
        return replies;
    }

    private KeyedObject firstRecordOf(int node) {
        StoredRecord record = new RecordCodec()
                .decode(storage(node).content(Table.DATA).values().iterator().next());
        return new KeyedObject(record.key(), record.object());
    }

    private TestStorage storage(int node) {
        return world.cluster.node(node).storage;
    }

    private static boolean isPage(SimMessage message) {
        return message.request() instanceof PeerRequest.StoreRecords;
    }

    private void watch() {
        world.cluster.lose(message -> !seen.add(message));
    }
}
