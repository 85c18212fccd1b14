package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.begun;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.OfferWorld.HEDGE;
import static dev.quorate.core.OfferWorld.TIMEOUT;
import static dev.quorate.core.OfferWorld.isOffer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Rules O12 and O15, step by step: puts and adds go on without a majority, and removals do not. */
class PartitionedWritesTest {
    static final String REFUSAL = "the end of the removal";

    private static OfferWorld sloppy(BucketType type) {
        OfferWorld world = new OfferWorld(type);
        world.mode = Mode.SLOPPY;
        return world;
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LATEST", "SET"})
    void aPutSucceedsOnBothSides(BucketType type) {
        OfferWorld world = sloppy(type);
        world.isolate(world.a, world.others.get(0));

        assertThat(world.put(world.a, "few").report().overwrite()).isEqualTo(Overwrite.UNKNOWN);
        world.cluster.pass(Duration.ofMillis(10));
        world.put(world.b, "many");

        world.settle();
        assertThat(world.values(world.c))
                .containsExactlyInAnyOrderElementsOf(
                        type == BucketType.LATEST ? List.of("many") : List.of("few", "many"));
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "SET"})
    void anOfferThatMeetsAPartitionIsStoredWithAFallback(BucketType type) {
        OfferWorld world = sloppy(type);
        world.cluster.lose(message -> List.of(world.b, world.c).contains(message.from())
                && message.to().equals(world.a));

        var write = world.begin(world.a, "v");
        world.cluster.pass(Duration.ofMillis(1_200));

        assertThat(answer(write).report().fallbacks()).isEqualTo(1);
        assertThat(answer(write).report().overwrite()).isEqualTo(Overwrite.UNKNOWN);
        world.settle();
        world.assertStoredOnce("v");
        assertThat(world.values(world.c)).containsExactly("v");
    }

    @Test
    void anAddIsStoredWithAFallbackBeforeItsWindowCloses() {
        OfferWorld world = sloppy(BucketType.SET);
        world.cluster.pass(Duration.ofSeconds(30));
        long nowMillis = world.replica(world.a).node().clock().wallMillis();
        world.cluster.node(world.b).pause();
        world.cluster.node(world.c).pause();

        var write = world.send(world.a, world.attempt(1, "v").within(new AttemptWindow(0, nowMillis + 500)));
        world.cluster.pass(Duration.ofMillis(500));

        assertThat(answer(write).report().fallbacks()).isEqualTo(1);
    }

    /** The add is coordinated by an owner that has missed the touch, or by a fallback that holds the item for an owner. */
    @ParameterizedTest
    @CsvSource({"false", "true"})
    void anAddWithoutAMajorityKeepsAnItemWhoseTouchItHasMissed(boolean atFallback) {
        OfferWorld world = sloppy(BucketType.SET);
        NodeId[] few = {atFallback ? world.others.get(1) : world.a, world.others.get(0)};
        world.life = Duration.ofSeconds(5);
        world.without(atFallback ? List.of(world.a) : List.of(), () -> world.put(world.b, "book"));
        world.life = null;
        world.cluster.pass(Duration.ofMillis(200));
        world.isolate(few);
        OptionalInt none = OptionalInt.empty();
        ClientGet touch = new ClientGet(
                MergingWorld.TYPED, world.key.bytes(), Consistency.DEFAULT, none, none, null, Duration.ofHours(1));
        var touched = world.cluster.node(world.b).core().router().get(touch, null);
        world.cluster.pass(Duration.ofSeconds(10));
        assertThat(ClientCalls.texts(answer(touched.toCompletableFuture()))).containsExactly("book");

        NodeId coordinator = world.recordOf(few[0]) != null ? few[0] : few[1];
        assertThat(world.recordOf(coordinator)).isNotNull();
        world.put(coordinator, "pen");

        world.settle();
        assertThat(ClientCalls.texts(world.get(world.c, 3))).containsExactly("book", "pen");
    }

    @Test
    void aPutWaitsForOwnersThatAreOnlySlow() {
        OfferWorld world = sloppy(BucketType.SIBLINGS);
        world.without(List.of(world.a), () -> world.put(world.b, "old"));
        world.holdOnly(OfferWorld::isOffer);

        var write = world.begin(world.a, "new");
        world.cluster.pass(Duration.ofMillis(1_500));
        world.release();

        assertThat(answer(write).report().overwrite()).isEqualTo(Overwrite.AT_ONCE);
        assertThat(world.values(world.c)).containsExactly("new");
    }

    @Test
    void aPauseOfTheCoordinatorDoesNotMakeAPutSloppy() {
        OfferWorld world = sloppy(BucketType.SIBLINGS);
        world.without(List.of(world.a), () -> world.put(world.b, "old"));
        world.holdOnly(OfferWorld::isOffer);
        var write = world.begin(world.a, "new");

        world.cluster.node(world.a).pause();
        world.cluster.pass(Duration.ofMillis(1_500));
        world.cluster.node(world.a).resume();
        world.cluster.pass(Duration.ofMillis(50));
        world.release();

        assertThat(answer(write).report().overwrite()).isEqualTo(Overwrite.AT_ONCE);
    }

    @Test
    void aPutThatHasMissedAValueIsNotStoredWithAFallback() {
        OfferWorld world = sloppy(BucketType.SIBLINGS);
        world.without(List.of(world.a), () -> world.put(world.b, "old"));
        world.holdOnly(message -> isOffer(message) && message.to().equals(world.b));
        var write = world.begin(world.a, "new");
        world.cluster.pass(HEDGE);

        world.cluster.node(world.b).breakConnections();
        world.cluster.pass(TIMEOUT);

        assertThat(world.copiesOf("new")).as(OfferWorld.COPIES).isZero();
        assertThat(failure(write).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
    }

    @Test
    void aPutIsRefusedIfTheOnlyOtherOwnerIsOverloaded() {
        OfferWorld world = sloppy(BucketType.SIBLINGS);
        world.without(List.of(world.a), () -> world.put(world.b, "old"));
        world.cluster.node(world.c).crash();
        world.cluster.node(world.b).storage.refuse(Storage.Pressure.OVERLOADED);

        assertThat(failure(world.begin(world.a, "new")).kind()).isEqualTo(Failure.Kind.OVERLOADED);
        assertThat(world.copiesOf("new")).isZero();
    }

    @Test
    void aRepeatedDeleteWithOneCopyIsNotAcknowledgedBesideAValue() {
        OfferWorld world = sloppy(BucketType.SIBLINGS);
        world.put(world.a, "v");
        world.w = 1;

        assertThat(failure(world.repeat(world.a, null)).kind()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    }

    @Test
    void aPutUsesFallbacksIfNoOtherOwnerCanStoreIt() {
        OfferWorld world = sloppy(BucketType.SIBLINGS);
        world.cluster.node(world.b).storage.fill(true);
        world.cluster.node(world.c).storage.fill(true);

        assertThat(world.put(world.a, "v").report().fallbacks()).isEqualTo(1);
    }

    @Test
    void aRepeatedPutSucceedsWithoutAMajorityAndReplacesNothing() {
        OfferWorld world = sloppy(BucketType.SIBLINGS);
        world.put(world.a, "old");
        world.isolate(world.a, world.others.get(0));

        answer(world.repeat(world.a, "new"));

        world.settle();
        assertThat(world.values(world.c)).containsExactlyInAnyOrder("old", "new");
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LATEST", "SET"})
    void aFallbackThatHasStoredAWriteAnswersItsRepetition(BucketType type) {
        OfferWorld world = sloppy(type);
        NodeId fallback = world.others.get(0);
        world.isolate(fallback, world.others.get(1));
        answer(world.begin(fallback, "new"));
        world.settle();
        world.put(world.b, null);
        world.put(world.b, "paid");

        answer(world.send(fallback, world.attempt(2, "new").withCallAge(25_000)));

        world.assertStoredOnce("new");
        assertThat(world.values(world.c)).containsExactly("paid");
    }

    /** An add whose window is open now, and follows those of its earlier attempts. */
    private static ClientWrite addInWindow(OfferWorld world, int attempt) {
        world.cluster.pass(Duration.ofMillis(100));
        long nowMillis = world.replica(world.a).node().clock().wallMillis();
        return world.attempt(attempt, "v").within(new AttemptWindow(attempt == 1 ? 0 : nowMillis - 1, nowMillis + 50));
    }

    @Test
    void anAddIsNotAcknowledgedWhileACopyFromTheOtherSideMayFollow() {
        OfferWorld world = sloppy(BucketType.SET);
        world.cluster.pass(Duration.ofSeconds(30));
        world.isolate(world.c, world.others.get(0));
        answer(world.send(world.a, addInWindow(world, 1)));
        answer(world.send(world.c, addInWindow(world, 2)));

        var third = world.send(world.b, addInWindow(world, 3));

        assertThat(world.copiesOf("v")).isEqualTo(2);
        assertThat(third.getNow(null)).as(REFUSAL).isInstanceOf(Result.Failed.class);
        assertThat(failure(third).kind()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"SLOPPY, 2", "STRICT, 3"})
    void anAddIsAcknowledgedIfNoSloppyAttemptLiesBetweenItAndTheStoredOne(Mode mode, int last) {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.mode = mode;
        world.cluster.pass(Duration.ofSeconds(30));
        answer(world.send(world.a, addInWindow(world, 1)));

        answer(world.send(world.b, addInWindow(world, last)));

        world.assertStoredOnce("v");
    }

    @Test
    void aCutOffCoordinatorBuildsNoSecondCopyOfItsOwnOffer() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.holdOnly(OfferWorld::answersOffer);
        begun(world.begin(world.a, "v"));
        world.cluster.pass(TIMEOUT);
        world.isolate(world.a, world.others.get(0));
        world.mode = Mode.SLOPPY;

        assertThat(failure(world.repeat(world.a, "v")).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        world.assertStoredOnce("v");
    }

    @ParameterizedTest
    @CsvSource({
        "SIBLINGS, true",
        "SIBLINGS, false",
        "LATEST, true",
        "LATEST, false",
        "SET, true",
        "SET, false",
        "COUNTER, true",
        "COUNTER, false"
    })
    void aDeleteWithoutAMajorityIsRefused(BucketType type, boolean atAnOwner) {
        OfferWorld world = sloppy(type);
        world.without(List.of(world.a), () -> world.put(world.b, "7"));
        NodeId coordinator = atAnOwner ? world.a : world.others.get(1);
        world.isolate(coordinator, world.others.get(0));

        var delete = world.begin(coordinator, null);

        assertThat(delete.getNow(null)).as(REFUSAL).isInstanceOf(Result.Failed.class);
        assertThat(failure(delete).kind()).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
        world.settle();
        assertThat(world.values(world.c)).containsExactly("7");
    }

    @Test
    void soAreARemovalFromASetAndAPutOfACounter() {
        OfferWorld set = sloppy(BucketType.SET);
        set.isolate(set.a, set.others.get(0));
        OfferWorld counter = sloppy(BucketType.COUNTER);
        counter.isolate(counter.a, counter.others.get(0));

        assertThat(failure(set.send(set.a, set.swap(1, "in", "out"))).kind())
                .isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
        assertThat(failure(counter.begin(counter.a, "1")).kind()).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
    }

    @ParameterizedTest
    @EnumSource(names = {"SET", "COUNTER"})
    void aRemovalWhoseReadTimesOutIsRefused(BucketType type) {
        OfferWorld world = sloppy(type);
        world.holdOnly(message -> message.request() instanceof PeerRequest.Read);

        var delete = world.begin(world.a, null);
        world.cluster.pass(Duration.ofMillis(1_100));

        assertThat(failure(delete).kind()).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
    }

    @Test
    void aDeleteWhoseOfferIsUnansweredHasAnUnknownOutcome() {
        OfferWorld world = sloppy(BucketType.SIBLINGS);
        world.cluster.node(world.b).pause();
        world.cluster.node(world.c).pause();

        var delete = world.begin(world.a, null);
        world.cluster.pass(TIMEOUT);

        assertThat(failure(delete).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LATEST"})
    void aDeleteWithTheCallersContextTakesEffectWhenItsHintsArrive(BucketType type) {
        OfferWorld world = sloppy(type);
        Bytes context = world.put(world.a, "v").contextToken();
        world.isolate(world.others.get(0), world.others.get(1));

        answer(world.send(world.others.get(0), world.request(null, context, "", 1)));

        world.settle();
        assertThat(world.values(world.c)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LATEST", "SET", "COUNTER"})
    void aDeleteWithOneCopyNeedsOneOwner(BucketType type) {
        OfferWorld world = sloppy(type);
        world.put(world.a, "7");
        world.w = 1;
        world.isolate(world.others.get(0), world.others.get(1));
        assertThat(failure(world.send(world.others.get(0), world.request(null, Bytes.EMPTY, "", 1)))
                        .kind())
                .isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);

        world.isolate(world.a);
        assertThat(world.put(world.a, null).report().overwrite()).isEqualTo(Overwrite.UNKNOWN);

        world.settle();
        assertThat(world.values(world.c)).isEmpty();
    }
}
