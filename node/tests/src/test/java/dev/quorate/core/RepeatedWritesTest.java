package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.begun;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.OfferWorld.HEDGE;
import static dev.quorate.core.OfferWorld.answersOffer;
import static dev.quorate.core.OfferWorld.isOffer;
import static dev.quorate.core.OfferWorld.isQuestionTo;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules O13 and O14, step by step: no repetition of a call stores a second copy. */
class RepeatedWritesTest {
    static final String SUCCESS = "the end of the repetition";

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LATEST", "SET"})
    void aRepetitionDoesNotUndoWhatFollowedItsFirstAttempt(BucketType type) {
        OfferWorld world = new OfferWorld(type);
        answer(world.begin(world.a, "new"));
        world.cluster.node(world.a).crash();
        world.put(world.b, null);

        answer(world.repeat(world.c, "new"));

        world.assertStoredOnce("new");
        assertThat(world.values(world.b)).isEmpty();
        assertThat(world.count("repetitions_found_total")).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LATEST", "SET"})
    void aRepeatedDeleteSparesALaterWrite(BucketType type) {
        OfferWorld world = new OfferWorld(type);
        world.put(world.a, "old");
        answer(world.begin(world.a, null));
        world.cluster.node(world.a).crash();
        world.put(world.b, "later");

        assertThat(answer(world.repeat(world.c, null)).report().overwrite()).isEqualTo(Overwrite.AT_ONCE);
        assertThat(world.values(world.b)).containsExactly("later");
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LATEST"})
    void aRepetitionWhoseFirstAttemptIsLostReplacesTheOldValue(BucketType type) {
        OfferWorld world = new OfferWorld(type);
        world.without(List.of(world.c), () -> world.put(world.b, "old"));
        world.cluster.node(world.a).crash();

        var repetition = world.repeat(world.c, "new");

        assertThat(repetition.getNow(null)).as(SUCCESS).isInstanceOf(Result.Answered.class);
        assertThat(answer(repetition).report().overwrite()).isEqualTo(Overwrite.AT_ONCE);
        assertThat(world.values(world.b)).containsExactly("new");
    }

    @Test
    void theContextOfAFoundWriteCoversNoOtherSibling() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        Bytes nothing = world.get(world.a, 2).contextToken();
        answer(world.begin(world.a, "mine"));
        answer(world.send(world.b, world.request("theirs", nothing, "", 1)));

        Bytes context = answer(world.repeat(world.c, "mine")).contextToken();
        answer(world.send(world.c, world.request("next", context, "", 1)));

        assertThat(world.values(world.a)).containsExactlyInAnyOrder("theirs", "next");
    }

    @Test
    void aSecondAttemptWithoutAnAgeOrContextReplacesNothing() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.holdOnly(OfferWorld::isOffer);
        var plain = world.begin(world.a, "plain");

        answer(world.send(world.a, world.attempt(2, "beside").withCallAge(0)));
        world.release();

        answer(plain);
        assertThat(world.values(world.b)).contains("plain");
        answer(world.send(world.b, world.attempt(2, "also beside").withCallAge(0)));
        assertThat(world.values(world.b)).contains("plain", "also beside");
    }

    @Test
    void oneThatFollowsAnOfferOfTheSameNodeIsATrueRepetition() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        world.holdOnly(OfferWorld::answersOffer);
        begun(world.begin(world.a, "v"));
        world.cluster.node(world.c).disconnect();
        world.cluster.node(world.b).breakConnections();
        world.cluster.node(world.c).reconnect();

        begun(world.send(world.a, world.attempt(2, "v").withCallAge(0)));
        world.cluster.node(world.b).reconnect();
        world.release();
        world.cluster.pass(Duration.ofMillis(100));

        answer(world.send(world.a, world.attempt(3, "v").withCallAge(0)));
        world.assertStoredOnce("v");
    }

    @Test
    void aCopyThatOnlyThePartnerHoldsIsFoundAndBroughtToAQuorum() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.holdOnly(message -> answersOffer(message) && message.to().equals(world.a)
                || message.request() instanceof PeerRequest.Replicate);
        begun(world.begin(world.a, "v"));
        world.cluster.node(world.a).crash();

        var repetition = world.repeat(world.b, "v");

        world.assertStoredOnce("v");
        assertThat(repetition).as("the repetition on one disk").isNotDone();
        world.release();
        assertThat(answer(repetition).report().acknowledged()).containsExactlyInAnyOrder(world.b, world.c);
    }

    @Test
    void theCoordinatorKnowsACopyWhilePartnerAndThirdOwnerAreLate() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.without(List.of(world.c), () -> answer(world.begin(world.a, "v")));
        world.holdOnly(message -> isQuestionTo(world.b, message));

        answer(world.repeat(world.c, "v"));

        world.assertStoredOnce("v");
    }

    @Test
    void aCoordinatorWithAnOpenOfferCannotTell() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.holdOnly(
                message -> answersOffer(message) && message.from().equals(world.b) || isQuestionTo(world.b, message));
        begun(world.begin(world.a, "v"));

        var repetition = world.repeat(world.c, "v");
        world.release();

        world.assertStoredOnce("v");
        answer(repetition);
    }

    @Test
    void aRestartedPartnerCannotTell() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.without(List.of(world.c), () -> answer(world.begin(world.a, "v")));
        world.cluster.node(world.b).start();
        world.holdOnly(message -> isQuestionTo(world.a, message));

        var repetition = world.repeat(world.c, "v");
        world.release();

        world.assertStoredOnce("v");
        answer(repetition);
    }

    @Test
    void afterTwoFailuresTheOutcomeStaysUnknown() {
        OfferWorld world = new OfferWorld(BucketType.LATEST);
        world.without(List.of(world.c), () -> answer(world.begin(world.a, "v")));
        world.cluster.node(world.a).crash();
        world.cluster.node(world.b).start();
        world.cluster.deliver();

        assertThat(failure(world.repeat(world.c, "v")).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        world.assertStoredOnce("v");
    }

    @Test
    void aRepetitionWithoutAnAgeIsTakenForAMinuteOld() {
        OfferWorld world = new OfferWorld(BucketType.LATEST);
        world.cluster.node(world.a).crash();
        world.cluster.node(world.b).start();
        world.cluster.pass(Duration.ofSeconds(5));

        answer(world.repeat(world.c, "with an age"));
        assertThat(failure(world.send(world.c, world.attempt(2, "v").withCallAge(0)))
                        .kind())
                .isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        world.cluster.pass(Duration.ofSeconds(57));
        answer(world.send(world.c, world.attempt(3, "v").withCallAge(0)));
    }

    /** Each owner stores calls, and so drops those that it no longer needs. */
    private static void keepBusy(OfferWorld world) {
        for (NodeId owner : world.owners) {
            LongStream.rangeClosed(1, 32)
                    .forEach(call -> world.replica(owner).calls().note(call, PeerReply.CallVerdict.STORED));
        }
    }

    @Test
    void busyOwnersReachBackAMinuteAndTheWaitOfAnAttempt() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS);
        for (int second = 0; second < 70; second++) {
            if (second == 11) {
                answer(world.begin(world.a, "early"));
            }
            keepBusy(world);
            world.cluster.pass(Duration.ofMillis(1_001));
        }
        world.put(world.b, "later");

        answer(world.send(world.c, world.attempt(2, "early").withCallAge(61_000)));
        assertThat(world.values(world.a)).containsExactly("later");
        answer(world.send(world.c, world.attempt(2, "never sent").withCallAge(61_000)));
    }

    @Test
    void theFirstProcessesOfNewNodesHaveForgottenNothing() {
        OfferWorld world = new OfferWorld(BucketType.LATEST);
        world.cluster.node(world.a).crash();

        answer(world.send(world.c, world.attempt(2, "v").withCallAge(0)));
    }

    @Test
    void ownersCannotTellOfACallThatIsOlderThanWhatTheyRemember() {
        OfferWorld world = new OfferWorld(BucketType.LATEST);
        answer(world.begin(world.a, "v"));
        world.cluster.pass(Duration.ofSeconds(70));
        answer(world.begin(world.b, "later"));
        keepBusy(world);

        var repetition = world.send(world.c, world.attempt(2, "v").withCallAge(70_000));

        assertThat(failure(repetition).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        assertThat(world.values(world.a)).containsExactly("later");
    }

    @Test
    @Tag("full")
    void ownersThatHaveDroppedCallsForRoomCannotTell() {
        OfferWorld world = new OfferWorld(BucketType.LATEST);
        world.without(List.of(world.c), () -> answer(world.begin(world.a, "v")));
        world.cluster.node(world.a).crash();
        for (long call = 1; call <= 1 << 22; call++) {
            world.replica(world.b).calls().note(call, PeerReply.CallVerdict.STORED);
        }

        assertThat(failure(world.repeat(world.c, "v")).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        assertThat(world.count("recent_calls_evicted_total")).isPositive();
    }

    @Test
    void anOwnerThatHasDroppedFencesForRoomTakesNoOlderOffer() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.holdOnly(message -> isOffer(message)
                && message.from().equals(world.a)
                && message.to().equals(world.b));
        begun(world.begin(world.a, "v"));
        world.cluster.pass(Duration.ofMillis(2));
        world.without(List.of(world.a), () -> answer(world.repeat(world.c, "v")));
        for (long call = 1; call <= 1 << 16; call++) {
            world.replica(world.c).fences().raise(call, 2);
        }

        world.cluster.pass(HEDGE);

        world.assertStoredOnce("v");
        assertThat(world.count("call_fences_evicted_total")).isEqualTo(1);
    }

    @Test
    void ownersCannotTellOfACallFromBelowTheLevel() {
        OfferWorld world = new OfferWorld(BucketType.SIBLINGS, 3, Feature.OFFERS.level() - 1);
        answer(world.begin(world.a, "v"));
        world.cluster.commit(edit -> edit.level(Feature.OFFERS.level()));
        world.cluster.allAdoptTheRing();
        world.put(world.b, "later");

        assertThat(failure(world.repeat(world.c, "v")).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        assertThat(world.values(world.a)).containsExactly("later");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOwnerThatWasAskedTakesNoEarlierOffer(boolean afterARead) {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.holdOnly(message -> isOffer(message) && message.from().equals(world.a) || isQuestionTo(world.a, message));
        var first = world.send(world.a, afterARead ? world.swap(1, "v", "other") : world.attempt(1, "v"));
        world.without(
                List.of(world.a),
                () -> answer(world.send(world.c, afterARead ? world.swap(2, "v", "other") : world.attempt(2, "v"))));

        world.release();

        world.assertStoredOnce("v");
        assertThat(failure(first).kind().nothingWritten()).isFalse();
    }

    @Test
    void ofTwoRepetitionsWithOneNumberOnlyOneIsStored() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.holdOnly(message -> isOffer(message) && message.from().equals(world.a));
        begun(world.repeat(world.a, "v"));
        world.without(List.of(world.a), () -> answer(world.repeat(world.c, "v")));

        world.release();

        world.assertStoredOnce("v");
    }

    @Test
    void anOwnerThatWasAskedBuildsNoEarlierAttempt() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.without(List.of(world.b), () -> answer(world.repeat(world.c, "v")));

        var first = world.begin(world.a, "v");

        world.assertStoredOnce("v");
        assertThat(failure(first).kind().nothingWritten()).isFalse();
    }

    @Test
    void aRestartedOwnerTakesNoOfferThatIsOlderThanItsProcess() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        world.holdOnly(message -> isOffer(message)
                && message.from().equals(world.a)
                && message.to().equals(world.b));
        begun(world.begin(world.a, "v"));
        world.without(List.of(world.a), () -> answer(world.repeat(world.c, "v")));
        world.cluster.pass(Duration.ofMillis(2));
        world.cluster.node(world.c).start();

        world.cluster.pass(HEDGE);

        world.assertStoredOnce("v");
    }

    @Test
    void ofFiveOwnersFourMustDenyACall() {
        OfferWorld world = new OfferWorld(BucketType.SET, 5, Feature.LATEST_LEVEL);
        world.holdOnly(message -> message.request() instanceof PeerRequest.Replicate
                        && message.from().equals(world.a)
                || message.request() instanceof PeerRequest.FindCall && world.recordOf(message.to()) != null);
        begun(world.begin(world.a, "v"));
        NodeId asking = world.owners.stream()
                .filter(owner -> world.recordOf(owner) == null)
                .findFirst()
                .orElseThrow();

        var repetition = world.repeat(asking, "v");
        world.release();

        world.assertStoredOnce("v");
        answer(repetition);
    }

    @Test
    void theOldOwnerOfAFlippedSlotCannotTell() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        NodeId receiver = world.others.get(0);
        world.beginFlip(world.a);
        world.flip(receiver, world.c);
        world.holdOnly(
                message -> message.request() instanceof PeerRequest.OfTopology || isQuestionTo(world.c, message));
        world.without(List.of(world.b), () -> answer(world.begin(receiver, "v")));

        var repetition = world.repeat(world.b, "v");
        assertThat(world.count("repetitions_found_total")).isZero();
        world.release();
        world.cluster.pass(Duration.ofMillis(500));

        world.assertStoredOnce("v");
        answer(repetition);
    }

    @Test
    void theNewOwnerOfASlotCannotTell() {
        OfferWorld world = new OfferWorld(BucketType.SET);
        NodeId receiver = world.others.get(0);
        world.without(List.of(world.c), () -> answer(world.begin(world.a, "v")));
        world.beginFlip(world.a);
        world.flip();
        world.cluster.allAdoptTheRing();
        world.holdOnly(message -> isQuestionTo(world.b, message));

        var repetition = world.send(receiver, world.attempt(2, "v").withCallAge(3_100));
        world.release();

        world.assertStoredOnce("v");
        answer(repetition);
    }
}
