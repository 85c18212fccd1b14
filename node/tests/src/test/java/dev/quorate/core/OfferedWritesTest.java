package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.begun;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.OfferWorld.HEDGE;
import static dev.quorate.core.OfferWorld.TIMEOUT;
import static dev.quorate.core.OfferWorld.answersOffer;
import static dev.quorate.core.OfferWorld.isOffer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Move;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rules O8 to O11, step by step: a write is stored once, and replaces what a majority had acknowledged. */
class OfferedWritesTest {
    static final String VALUES = "the values";

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LATEST", "SET"})
    void anUncontendedWriteSendsOneRequestToEachOwner(BucketType type) {
        OfferWorld world = new OfferWorld(type);
        int[] requests = new int[1];
        world.holdOnly(message -> {
            requests[0] += message.isRequest() && message.request() instanceof PeerRequest.Keyed ? 1 : 0;
            return false;
        });

        ClientAnswer answer = world.put(world.a, "v");

        assertThat(requests[0]).isEqualTo(2);
        assertThat(answer.report().overwrite())
                .isEqualTo(type == BucketType.SET ? Overwrite.UNKNOWN : Overwrite.AT_ONCE);
        assertThat(world.owners)
                .allSatisfy(owner -> assertThat(world.recordOf(owner)).isNotNull());
    }

    @Test
    void theSyncsOfCoordinatorAndPartnerOverlap() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.owners.forEach(owner -> world.cluster.node(owner).storage.holdSyncs());

        var write = world.begin(world.a, "v");

        assertThat(world.recordOf(world.a)).isNotNull();
        world.cluster.node(world.a).storage.sync();
        world.cluster.deliver();
        assertThat(write).isNotDone();
        world.cluster.node(world.b).storage.sync();
        world.cluster.deliver();
        assertThat(answer(write).report().acknowledged()).containsExactly(world.a, world.b);
    }

    @Test
    void theCoordinatorReadsItsRecordAgainOnlyIfThatHasChanged() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.cluster.releaseAll();
        var storage = world.cluster.node(world.a).storage;
        int before = storage.gets(Table.DATA);
        world.put(world.a, "first");
        assertThat(storage.gets(Table.DATA) - before).isOne();

        world.holdOnly(message -> answersOffer(message) && message.to().equals(world.a));
        var add = world.begin(world.a, "offered");
        world.put(world.c, "meanwhile");
        world.release();

        answer(add);
        assertThat(world.recordOf(world.a).siblings()).hasSize(3);
    }

    @Test
    void noReadSeesAnOpenOfferOrWaitsForIt() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.put(world.a, "old");
        world.holdOnly(OfferWorld::isOffer);

        begun(world.begin(world.a, "new"));

        assertThat(world.values(world.a)).containsExactly("old");
    }

    @Test
    void theSecondAnswerServesIfTheFirstIsLost() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.holdOnly(message -> message.reply() == PeerReply.Offered.TAKEN);

        assertThat(world.put(world.a, "v").report().acknowledged()).contains(world.b);
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LATEST"})
    void aWriteThatHasMissedAnotherIsBuiltAgainBeforeItIsStored(BucketType type) {
        OfferWorld world = new OfferWorld(type);
        world.cluster.node(world.b).clockAhead = Duration.ofHours(1);
        world.without(List.of(world.a), () -> world.put(world.b, "old"));

        ClientAnswer answer = world.put(world.a, "new");

        world.assertStoredOnce("new");
        assertThat(world.values(world.c)).as(VALUES).containsExactly("new");
        assertThat(answer.report().overwrite()).isEqualTo(Overwrite.AT_ONCE);
        assertThat(world.count("offers_rebuilt_total")).isEqualTo(1);
    }

    @Test
    void aTombstoneThatTheCoordinatorLacksCountsAsMissed() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.without(List.of(world.a), () -> world.put(world.b, "old"));
        world.without(List.of(world.a), () -> {
            world.w = 1;
            world.without(List.of(world.c), () -> world.put(world.b, null));
            world.w = 2;
        });
        world.holdOnly(message -> message.to().equals(world.c) && message.request() instanceof PeerRequest.Replicate);

        world.put(world.a, "new");

        world.without(List.of(world.b), () -> assertThat(world.values(world.a)).containsExactly("new"));
    }

    @Test
    void anAddReplacesTheCopyOfItsItemThatWouldOutliveIt() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.without(List.of(world.a), () -> world.put(world.b, "item"));
        world.life = Duration.ofSeconds(5);

        world.put(world.a, "item");

        world.cluster.pass(Duration.ofSeconds(7));
        assertThat(world.values(world.c)).isEmpty();
    }

    @Test
    void otherItemsThatAnAddHasMissedCostNoRound() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.without(List.of(world.a), () -> world.put(world.b, "one"));

        world.put(world.a, "two");

        assertThat(world.count("offers_rebuilt_total")).isZero();
        assertThat(world.values(world.c)).containsExactly("one", "two");
    }

    @Test
    void fiveOwnersAreReadFirst() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS, 5, Feature.LATEST_LEVEL);
        world.without(List.of(world.a, world.b), () -> world.put(world.c, "old"));
        world.cluster.pass(Duration.ofMillis(100));

        world.put(world.a, "new");

        assertThat(world.values(world.c)).as(VALUES).containsExactly("new");
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LATEST", "SET"})
    void theNextOwnerTakesTheOfferOfAFrozenPartner(BucketType type) {
        OfferWorld world = new OfferWorld(type);
        world.cluster.node(world.b).pause();

        var write = world.begin(world.a, "v");
        world.cluster.pass(HEDGE);

        assertThat(answer(write).report().acknowledged()).containsExactlyInAnyOrder(world.a, world.c);
        world.cluster.node(world.b).resume();
        world.cluster.deliver();
        world.assertStoredOnce("v");
    }

    @Test
    void theNextOwnerGetsTheOfferAtOnceIfThePartnerCannotStore() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.cluster.node(world.b).storage.fill(true);

        assertThat(world.put(world.a, "v").report().acknowledged()).containsExactlyInAnyOrder(world.a, world.c);
    }

    @Test
    void nothingIsWrittenIfNoOtherOwnerCanStore() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.cluster.node(world.b).storage.refuse(Storage.Pressure.OVERLOADED);
        world.cluster.node(world.c).storage.refuse(Storage.Pressure.OVERLOADED);

        assertThat(failure(world.begin(world.a, "v")).kind()).isEqualTo(Failure.Kind.OVERLOADED);
        assertThat(world.copiesOf("v")).isZero();
    }

    @Test
    void aCoordinatorThatCannotStoreATakenOfferDoesNotDenyTheWrite() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.holdOnly(OfferWorld::answersOffer);
        var write = world.begin(world.a, "v");
        world.cluster.node(world.a).storage.fill(true);

        world.release();

        assertThat(failure(write).kind().nothingWritten()).isFalse();
        world.assertStoredOnce("v");
    }

    @Test
    void noSecondCopyIsBuiltWhileAnOwnerIsSilent() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.holdOnly(message -> answersOffer(message)
                && message.from().equals(world.b)
                && message.to().equals(world.a));
        var write = world.begin(world.a, "queued");
        world.without(List.of(world.a), () -> world.put(world.c, "done"));

        world.cluster.pass(TIMEOUT);

        world.assertStoredOnce("queued");
        assertThat(failure(write).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        assertThat(world.values(world.c)).containsExactly("done");
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LATEST"})
    void laterWritesOfTheSameCoordinatorDoNotFailAWriteWhosePartnerIsFrozen(BucketType type) {
        OfferWorld world = new OfferWorld(type);
        world.holdOnly(message -> isOffer(message) && message.to().equals(world.b));
        var first = world.begin(world.a, "first");
        world.without(List.of(world.b), () -> world.put(world.a, "second"));

        world.cluster.pass(HEDGE);

        assertThat(answer(first).report().overwrite()).isEqualTo(Overwrite.AT_ONCE);
        assertThat(world.values(world.c)).containsExactly("second");
    }

    @Test
    void overlappingPutsOfOneCoordinatorReplaceEachOtherInOrder() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.holdOnly(OfferWorld::isOffer);
        var writes = Stream.of("1", "2", "3")
                .map(value -> world.begin(world.a, value))
                .toList();

        world.release();

        writes.forEach(ClientCalls::answer);
        assertThat(world.values(world.c)).containsExactly("3");
        assertThat(world.count("offers_rebuilt_total")).isZero();
    }

    @Test
    void aWriteWithAContextLeavesAnOpenOfferAlone() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        Bytes old = world.put(world.a, "old").contextToken();
        world.holdOnly(OfferWorld::answersOffer);
        var plain = world.begin(world.a, "plain");

        answer(world.send(world.a, world.request("careful", old, "", 1)));
        world.release();

        answer(plain);
        assertThat(world.values(world.c)).as(VALUES).containsExactlyInAnyOrder("plain", "careful");
    }

    @Test
    void overlappingAddsKeepAllItemsAndOneInterval() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.put(world.a, "first");
        world.holdOnly(OfferWorld::isOffer);
        var adds = IntStream.range(0, 20)
                .mapToObj(item -> world.begin(world.a, "item " + item))
                .toList();

        world.release();
        world.put(world.a, "last");

        adds.forEach(ClientCalls::answer);
        assertThat(world.values(world.c)).as(VALUES).hasSize(22);
        assertThat(world.recordOf(world.c).context().entryCount()).isEqualTo(1);
    }

    @Test
    void openOffersCountTowardsTheLimitOfASet() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        List<Bytes> items = IntStream.range(1, Mutation.SetUpdate.MAX_ITEMS)
                .mapToObj(item -> Bytes.utf8("" + item))
                .toList();
        answer(world.send(world.a, world.attempt(1, "many").with(new Mutation.SetUpdate(items, List.of()))));
        world.holdOnly(OfferWorld::isOffer);

        var fitting = world.begin(world.a, "fits");
        var again = world.begin(world.a, "1");
        var beyond = world.begin(world.a, "too many");
        world.release();

        answer(fitting);
        answer(again);
        assertThat(failure(beyond).toString()).contains("1001 items");
    }

    @Test
    void aLaterAddDoesNotCoverAnOfferThatWasGivenUp() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.put(world.a, "first");
        world.holdOnly(OfferWorld::answersOffer);
        var lost = world.begin(world.a, "given up");
        world.cluster.pass(TIMEOUT);
        assertThat(failure(lost).kind().nothingWritten()).isFalse();
        world.release();

        world.put(world.a, "later");
        answer(world.send(world.b, world.attempt(2, "given up").withCallAge(2_100)));

        assertThat(world.values(world.c)).as(VALUES).containsExactly("first", "given up", "later");
    }

    @Test
    void aCoordinatorWithAnOldRowBeginsAgainUnderTheNewOne() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.holdOnly(OfferWorld::isOffer);
        world.mode = Mode.SLOPPY;
        var write = world.begin(world.a, "new");
        int slot = world.slot();
        world.cluster.commit(edit -> edit.plan(Move.MoveKind.MOVE, slot, 2, world.c, world.others.get(0)));
        world.flip(world.b, world.c, world.others.get(0));

        world.release();

        assertThat(answer(write).report().overwrite()).isEqualTo(Overwrite.AT_ONCE);
        world.assertStoredOnce("new");
    }

    @Test
    void aWriteOfAMovingSlotReplacesWhatTheReceiverHasTaken() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        NodeId receiver = world.others.get(0);
        world.beginFlip(world.b);
        world.flip(receiver, world.c);
        world.holdOnly(message -> message.request() instanceof PeerRequest.OfTopology);
        world.without(List.of(world.a), () -> world.put(receiver, "old"));

        var write = world.begin(world.a, "new");
        world.release();
        world.cluster.pass(Duration.ofMillis(500));

        answer(write);
        world.assertStoredOnce("new");
        assertThat(world.values(receiver)).containsExactly("new");
    }
}
