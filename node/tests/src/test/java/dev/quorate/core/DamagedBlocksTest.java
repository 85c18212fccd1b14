package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.A;
import static dev.quorate.core.ConsensusWorld.B;
import static dev.quorate.core.ConsensusWorld.C;
import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.ConsensusWorld.E;
import static dev.quorate.core.ConsensusWorld.acceptsOf;
import static dev.quorate.core.ConsensusWorld.requests;
import static dev.quorate.core.ConsensusWorld.rounds;
import static dev.quorate.simulation.check.RegisterCall.Verb.GET;
import static dev.quorate.simulation.check.RegisterCall.Verb.PUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.LostKeys;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Growth;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.ring.TransactionBuckets;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Table;
import dev.quorate.core.transfer.TransferStatus;
import dev.quorate.core.version.Ballots;
import dev.quorate.simulation.world.TestStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The erasure of a damaged block (rules.md R7). Each of its steps has a sequence of events that goes wrong without it. */
class DamagedBlocksTest {
    private static final Duration REPAIR = Duration.ofSeconds(2);

    private ConsensusWorld world;

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void theAnswersAreRightWithEachStep(ErasureMistake mistake) {
        assertThat(problemAfterTraceOf(mistake)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void aMissingStepIsCaught(ErasureMistake mistake) {
        assertThat(Planted.with(mistake, () -> problemAfterTraceOf(mistake))).isPresent();
    }

    private Optional<String> problemAfterTraceOf(ErasureMistake mistake) {
        return switch (mistake) {
            case R7_OWNED_SLOTS_DO_NOT_RECOVER -> problemAfter(3, this::aVoterIsAskedBeforeItHasRecovered);
            case R7_RECEIVED_SLOTS_DO_NOT_RECOVER -> problemAfter(3, this::aMoveEndsAfterItsReceiverLostTheRecord);
            case R7_MOVES_GO_ON ->
                problemAfter(1, this::aReceiverLosesTheOnlyRecordBeforeTheFlip).or(this::recordLeftBehind);
            case R7_LEAVES_STAY_VALID -> problemAfter(3, this::aVoterRecovers);
            case R7_AN_EARLIER_EXCHANGE_COUNTS -> problemAfter(3, this::anExchangeOutlastsTheErasure);
            case R7_ROUNDS_GO_ON -> problemAfter(3, this::aCoordinatorLosesItsRecordDuringAnAccept);
            case R7_THE_REMOVAL_IS_NOT_LOGGED -> aMemberErasesBetweenTheQuestionsOfACollection();
            case R7_THE_LOSS_IS_NOT_NOTED -> problemAfter(1, this::theOnlyOwnerLosesItsRecord);
            case R7_THE_ERASURE_DOES_NOT_WAIT_FOR_THE_SYNC -> problemAfter(3, this::aVoterLosesPowerDuringTheRepair);
        };
    }

    private Optional<String> problemAfter(int owners, Runnable trace) {
        world = new ConsensusWorld(owners);
        world.makeRivals();
        trace.run();
        return world.problem();
    }

    private void damage(int node) {
        world.node(node).storage.findDamagedBlock();
        world.pass(REPAIR);
    }

    /** From now on, a read at C finds the value only through A or its successor. */
    private void writeToAAndB() {
        world.refuse(rounds(B, C)
                .or(rounds(C, B))
                .or(message -> (message.request() instanceof PeerRequest.Replicate
                                || message.request() instanceof PeerRequest.StoreRecords)
                        && message.to().number() == C));
        world.call(B, PUT);
    }

    private void aVoterIsAskedBeforeItHasRecovered() {
        writeToAAndB();
        world.refuse(requests(PeerRequest.CompareRoots.class, A, B));
        damage(A);
        world.call(C, GET);
    }

    private void aVoterRecovers() {
        writeToAAndB();
        // The exchange with C would correct the leaf.
        Runnable withC = world.park(requests(PeerRequest.CompareRoots.class, A, C));
        damage(A);
        withC.run();
        assertThat(recovering(A)).isZero();
        world.call(C, GET);
    }

    private void anExchangeOutlastsTheErasure() {
        writeToAAndB();
        Runnable equalRoots = world.park(message -> !message.isRequest()
                && message.request() instanceof PeerRequest.CompareRoots
                && message.from().number() == B);
        replica(A).recovering().begin(0);
        world.node(A).core().shard().antiEntropy().recoverSoon();
        world.pass(REPAIR);
        damage(A);
        equalRoots.run();
        world.call(C, GET);
    }

    private void aVoterLosesPowerDuringTheRepair() {
        writeToAAndB();
        world.node(A).storage.holdSyncs();
        damage(A);
        world.restart(A);
        world.call(C, GET);
    }

    private void aCoordinatorLosesItsRecordDuringAnAccept() {
        world.refuse(rounds(C, A).or(rounds(A, B)));
        Runnable accept = world.park(acceptsOf(C));
        world.call(C, PUT);
        damage(C);
        accept.run();
        world.call(A, GET);
    }

    private void aMoveEndsAfterItsReceiverLostTheRecord() {
        writeToAAndB();
        world.refuse(message -> message.request() instanceof PeerRequest.CompareRoots
                && message.from().number() == C);
        world.beginMoveFromAToD();
        damage(D);
        world.restart(D);
        world.finishMove(A, B, C, D, E);
        world.call(C, GET);
    }

    private void aReceiverLosesTheOnlyRecordBeforeTheFlip() {
        world.call(A, PUT);
        Runnable lastComparison = world.park(requests(PeerRequest.CompareRoots.class, A, D));
        world.beginMoveFromAToD();
        damage(D);
        lastComparison.run();
        world.pass(REPAIR);
        world.finishMove(A, B, C, D, E);
        world.call(D, GET);
    }

    private Optional<String> recordLeftBehind() {
        boolean whole = world.node(D).storage.content(Table.DATA).size() == 1
                && !replica(D).lost().affects(0);
        return whole
                ? Optional.empty()
                : Optional.of("the new owner reports a loss, although the old one had everything");
    }

    private void theOnlyOwnerLosesItsRecord() {
        world.call(A, PUT);
        damage(A);
        world.restart(A);
        world.call(A, GET);
    }

    /** The member may have received the value and sent it on meanwhile, so its two answers prove nothing (rules.md G5). */
    private static Optional<String> aMemberErasesBetweenTheQuestionsOfACollection() {
        MergingWorld keys = new MergingWorld(BucketType.LATEST);
        keys.putAt(keys.a, "v");
        keys.deleteAt(keys.a);
        keys.askFirstQuestion();
        keys.cluster.node(keys.d).storage.findDamagedBlock();
        keys.cluster.pass(Duration.ofMillis(100));
        keys.nextRing();
        keys.raiseFloor();
        return keys.entries(Table.DATA) == 3 ? Optional.empty() : Optional.of("the tombstone was collected");
    }

    @Test
    void aReadThatBeganBeforeTheErasureReturnsNoErasedRecordAndNoAbsence() {
        LifecycleWorld keys = new LifecycleWorld();
        keys.put("v", null);
        TestStorage storage = keys.cluster.node(keys.a).storage;
        List<Lookup> found = new ArrayList<>();
        storage.holdReads();
        keys.replica(keys.a).records().read(keys.key(), keys.hash(), found::add);
        storage.findDamagedBlock();
        keys.cluster.pass(REPAIR);
        storage.releaseReads();
        assertThat(found).singleElement().isInstanceOf(Lookup.Damaged.class);
    }

    @Test
    void aTermEndsWithTheErasure() {
        world = new ConsensusWorld(3);
        world.call(A, PUT);
        damage(A);
        List<Ballots> sent = new ArrayList<>();
        world.refuse(rounds(A, B).or(rounds(A, C)).and(message -> !sent.add(ConsensusWorld.sent(message))));
        world.call(A, PUT);
        assertThat(sent.get(0).accepted()).as("the first round is a prepare").isZero();
    }

    @Test
    void aCounterOpensANewShareAfterTheErasure() {
        MergingWorld keys = new MergingWorld(BucketType.COUNTER);
        keys.increment(keys.a, 1);
        keys.increment(keys.a, 2);
        keys.cluster.node(keys.a).storage.findDamagedBlock();
        keys.cluster.pass(REPAIR);
        keys.increment(keys.a, 4);
        assertThat(keys.values()).containsExactly("7");
    }

    @Test
    void theHintsAndRemindersOfErasedRecordsGo() {
        LifecycleWorld keys = new LifecycleWorld();
        keys.without(keys.c, () -> keys.put("v", Duration.ofSeconds(5)));
        assertThat(keys.entries(Table.HINTS)).isPositive();
        assertThat(keys.entries(Table.DUE)).isPositive();
        keys.cluster.nodes().forEach(node -> node.storage.findDamagedBlock());
        keys.cluster.pass(REPAIR);
        keys.deliverHints();
        assertThat(keys.entries(Table.HINTS)).isZero();
        assertThat(keys.entries(Table.DUE)).isZero();
    }

    @Test
    void theOnlyRecordOfATransactionDoesNotCountAsAbsentAfterADamagedBlock() {
        world = new ConsensusWorld(1);
        // The buckets of the records follow those of the ring, not of the configuration.
        BucketCatalog buckets = replica(A)
                .node()
                .ring()
                .state()
                .buckets()
                .or(replica(A).keyspace().buckets());
        world.change(edit -> edit.buckets(buckets), A);
        world.call(A, PUT);
        world.node(A).storage.findDamagedBlock();
        world.pass(REPAIR);
        Key record = new Key(TransactionBuckets.idFor(1), Bytes.utf8("any"));
        assertThat(replica(A).lost().mayBeLost(record, replica(A).keyspace().hash(record)))
                .isTrue();
        assertThat(replica(A).lost().report().buckets()).containsExactly("default");
    }

    @Test
    void aSlotWithLostKeysMovesOnlyAfterTheLossIsAccepted() {
        world = new ConsensusWorld(1);
        world.call(A, PUT);
        world.node(A).storage.damageBlock();
        world.beginMoveFromAToD();
        world.pass(REPAIR);
        assertThat(world.isMoving(TransferStatus.State.WAITING)).isTrue();
        assertThat(replica(A).lost().accept()).isCompletedWithValue(new LostKeys.LossReport(1, List.of("default"), 0));
        world.pass(REPAIR);
        assertThat(world.isMoving(TransferStatus.State.FLIPPING)).isTrue();
    }

    @Test
    void lostKeysAreNotCopiedToAddedOwnersAsAbsent() {
        GrowthWorld growing = new GrowthWorld(1);
        assertThat(growing.acknowledges(5, "k")).isTrue();
        growing.node(5).storage.damageBlock();
        growing.raiseTo(3);
        growing.pass(Duration.ofSeconds(10));
        assertThat(growing.phase()).isEqualTo(Growth.GrowthPhase.COPYING);
        assertThat(growing.node(5).core.shard().replica().lost().accept()).isCompleted();
        growing.awaitEnd();
        assertThat(growing.misses(5, "k")).isTrue();
    }

    @Test
    void anAddedOwnerCopiesAgainWhatItHasErased() {
        GrowthWorld growing = new GrowthWorld(1);
        assertThat(growing.acknowledges(5, "k")).isTrue();
        growing.hold(message -> !message.isRequest() && message.request() instanceof PeerRequest.SyncRange);
        growing.raiseTo(5);
        assertThat(growing.acknowledges(5, "during")).isTrue();
        growing.node(1).storage.findDamagedBlock();
        growing.pass(Duration.ofMillis(100));
        assertThat(growing.node(1).storage.content(Table.DATA)).isEmpty();
        growing.releaseAll();
        growing.awaitEnd();
        assertThat(growing.node(1).storage.content(Table.DATA)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAcceptedLossMakesTheKeyAbsentForGood(boolean wholeBlock) {
        ManualCluster one = new ManualCluster(RingState.of(SlotAllocator.initial(CoreNode.members(1), 1, 3)));
        NodeId only = new NodeId(1);
        ClientCalls.wrote(one, only, ManualCluster.put("k", "v", Bytes.EMPTY));
        if (wholeBlock) {
            one.node(only).storage.findDamagedBlock();
        } else {
            one.node(only).storage.damageData();
        }
        one.pass(REPAIR);
        assertThat(ClientCalls.failure(one.write(only, ClientCalls.ifAbsent("k", "w")))
                        .kind())
                .isEqualTo(Failure.Kind.RECORD_CORRUPT);

        KeyHash hash = one.node(only).core().shard().replica().keyspace().hash(new Key(1, Bytes.utf8("k")));
        ClientScan scan = new ClientScan(
                Bucket.DEFAULT_NAME,
                Bytes.EMPTY,
                ClientScan.Detail.KEY,
                hash,
                KeyHash.HIGHEST,
                0,
                Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty());
        var scanned = one.node(only)
                .core()
                .router()
                .scan(scan, Duration.ofSeconds(10))
                .toCompletableFuture();
        one.pass(Duration.ofSeconds(1));
        assertThat(scanned).as("long before its deadline").isDone();
        assertThat(scanned.join().<Failure.Kind>match(page -> null, Failure::kind))
                .isEqualTo(Failure.Kind.RECORD_CORRUPT);

        CompletionStage<LostKeys.LossReport> accepted =
                one.node(only).core().shard().replica().lost().accept();
        one.pass(REPAIR);
        assertThat(accepted).isCompleted();
        one.node(only).start();
        assertThat(ClientCalls.values(one.get(only, "k", 1))).isEmpty();
    }

    private LocalReplica replica(int node) {
        return world.node(node).core().shard().replica();
    }

    private int recovering(int node) {
        return replica(node).recovering().count();
    }
}
