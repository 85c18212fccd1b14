package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Storage;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Below the level of majority removals, a delete does not succeed while one faulty node, its coordinator, keeps it from removing what was acknowledged. */
class UnreadOwnersTest {
    private static final int LEVEL = Feature.MAJORITY_REMOVALS.level() - 1;

    private LifecycleWorld world = new LifecycleWorld(Bucket.DEFAULT_NAME, LEVEL);

    private CompletableFuture<Result<ClientAnswer>> deleteAtB() {
        return ClientCalls.write(
                world.cluster, world.b, world.request(LifecycleWorld.KEY, null, Bytes.EMPTY, null, Mode.SLOPPY));
    }

    private static ClientWrite retryOfDelete(String requestId) {
        OptionalInt none = OptionalInt.empty();
        return new ClientWrite(
                "",
                Bytes.utf8(LifecycleWorld.KEY),
                null,
                Bytes.EMPTY,
                Consistency.DEFAULT,
                none,
                none,
                false,
                false,
                Bytes.utf8(requestId),
                2,
                null,
                false,
                null,
                true,
                null,
                null);
    }

    private void holdReads() {
        world.holdHintsAnd(message -> message.request() instanceof PeerRequest.Read);
    }

    private static Failure.Kind failureOf(CompletableFuture<Result<ClientAnswer>> delete) {
        assertThat(delete).isDone();
        Failure.Kind kind = delete.join().match(answer -> null, Failure::kind);
        assertThat(kind).as("the failure of the delete").isNotNull();
        return kind;
    }

    @ParameterizedTest
    @EnumSource(names = {"SET", "COUNTER"})
    void aRemovalWhoseReadTimesOutIsRefused(BucketType type) {
        MergingWorld merging = new MergingWorld(type, LEVEL);
        world = merging;
        world.without(world.b, () -> {
            if (type == BucketType.SET) {
                merging.add(world.a, "7");
            } else {
                merging.increment(world.a, 7);
            }
        });
        holdReads();

        var delete = deleteAtB();
        world.cluster.pass(Duration.ofMillis(1_100));

        assertThat(failureOf(delete)).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
        world.holdHintsAnd(message -> false);
        assertThat(world.values()).containsExactly("7");
        ClientCalls.answer(deleteAtB());
        assertThat(world.values()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "SET", "COUNTER"})
    void withoutAMajorityOfOwnersASloppyDeleteSucceeds(BucketType type) {
        world = type == BucketType.SIBLINGS ? world : new MergingWorld(type, LEVEL);
        world.cluster.node(world.a).disconnect();
        world.cluster.node(world.c).disconnect();

        ClientCalls.answer(deleteAtB());
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "SET", "COUNTER"})
    void soDoesOneOnTheSmallerSideOfALastingPartition(BucketType type) {
        world = type == BucketType.SIBLINGS ? world : new MergingWorld(type, LEVEL);
        world.cluster.isolate(world.b.number(), world.d.number());
        world.cluster.pass(Duration.ofSeconds(10));

        ClientCalls.answer(deleteAtB());
    }

    @Test
    void aRetryThatHasKeptAValueFailsAlsoIfTheOtherOwnersAnswerFirst() {
        world.put("old", null);
        world.cluster.node(world.b).storage.holdSyncs();

        var retry = ClientCalls.write(world.cluster, world.b, retryOfDelete("lost"));
        world.cluster.pass(Duration.ofMillis(300));
        world.cluster.node(world.b).storage.sync();
        world.cluster.deliver();

        assertThat(failureOf(retry)).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    }

    @Test
    void aPlainDeleteWhoseReadTimesOutHasAnUnknownOutcome() {
        world.without(world.b, () -> world.put("old", null));
        holdReads();

        var delete = deleteAtB();
        world.cluster.pass(Duration.ofMillis(1_100));

        assertThat(failureOf(delete)).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    }

    @Test
    void soHasOneWhoseSecondCopyIsRefused() {
        world.without(world.b, () -> world.put("old", null));
        holdReads();
        var delete = deleteAtB();
        world.cluster.node(world.b).storage.refuse(Storage.Pressure.OVERLOADED);

        world.cluster.releaseAllBut(message -> message.request() instanceof PeerRequest.AskHintCredits);
        world.cluster.deliver();

        assertThat(failureOf(delete)).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    }

    @Test
    void theRetryOfADeleteThatNeverArrivedSucceedsOnlyIfNoValueRemains() {
        world.put("old", null);

        var retry = ClientCalls.write(world.cluster, world.b, retryOfDelete("lost"));

        assertThat(failureOf(retry)).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
        ClientCalls.answer(deleteAtB());
        ClientCalls.wrote(world.cluster, world.c, retryOfDelete("also lost"));
    }

    @Test
    void aDeleteThatHasSeenNothingStandsBesideTheValue() {
        world.put("old", null);

        ClientCalls.wrote(world.cluster, world.b, ClientCalls.identified("k", null, "of the Java SDK", 2));

        assertThat(world.values()).containsExactly("old");
    }

    @Test
    void theRetryOfADeleteThatMissedItsQuorumFindsTheValueThatItsCoordinatorLacked() {
        ClientWrite delete = ClientCalls.identified("k", null, "id", 1);
        world.without(world.b, () -> world.put("old", null));
        world.cluster.lose(message -> message.request() instanceof PeerRequest.Replicate);
        var first = ClientCalls.write(world.cluster, world.b, delete);
        world.cluster.pass(Duration.ofMillis(2_100));
        assertThat(failureOf(first)).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        world.cluster.heal();

        assertThat(failureOf(ClientCalls.write(world.cluster, world.b, delete.inLaterAttempt())))
                .isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    }

    @Test
    @WithMistakes
    void aRemovalThatGoesOnIsCaught() {
        assertThatThrownBy(() -> Planted.during(
                        "N3_A_REMOVAL_GOES_ON_AFTER_A_TIMEOUT",
                        () -> aRemovalWhoseReadTimesOutIsRefused(BucketType.SET)))
                .hasMessageContaining("the failure of the delete");
    }

    @Test
    @WithMistakes
    void aRetryThatOnlyTheOwnersJudgeIsCaught() {
        assertThatThrownBy(() -> Planted.during(
                        "O7_THE_OWNERS_ALONE_JUDGE_A_RETRY",
                        this::aRetryThatHasKeptAValueFailsAlsoIfTheOtherOwnersAnswerFirst))
                .hasMessageContaining("the failure of the delete");
    }

    @Test
    @WithMistakes
    void aDeleteThatLeavesAValueIsCaught() {
        assertThatThrownBy(() -> Planted.during(
                        "O7_A_DELETE_THAT_LEAVES_A_VALUE_SUCCEEDS",
                        this::theRetryOfADeleteThatNeverArrivedSucceedsOnlyIfNoValueRemains))
                .hasMessageContaining("the failure of the delete");
    }
}
