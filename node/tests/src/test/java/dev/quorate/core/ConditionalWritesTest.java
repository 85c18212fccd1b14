package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConditionalWritesTest {
    private final LifecycleWorld world = new LifecycleWorld();
    private final ManualCluster cluster = world.cluster;

    /** @param value also the request id; one that begins with "delete" deletes */
    private static ClientWrite conditional(String value, Bytes context, int w, Duration life) {
        return new ClientWrite(
                "",
                Bytes.utf8("k"),
                value.startsWith("delete") ? null : Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                OptionalInt.of(w),
                OptionalInt.empty(),
                false,
                context.isEmpty(),
                Bytes.utf8(value),
                1,
                null,
                !context.isEmpty(),
                life);
    }

    private CompletableFuture<Result<ClientAnswer>> write(NodeId coordinator, String value, Bytes context) {
        return ClientCalls.write(cluster, coordinator, conditional(value, context, 2, null));
    }

    private static Contest contest(CompletableFuture<Result<ClientAnswer>> done) {
        return ClientCalls.answer(done).report().contest();
    }

    @Test
    void theOnlyWriterIsAloneAlsoThroughAnotherNodeAndInItsRetry() {
        assertThat(contest(write(world.d, "v", Bytes.EMPTY))).isEqualTo(Contest.ALONE);
        assertThat(contest(ClientCalls.write(
                        cluster, world.d, conditional("v", Bytes.EMPTY, 2, null).inLaterAttempt())))
                .isEqualTo(Contest.ALONE);
    }

    @Test
    void aWriteThatNeedsOneCopyWaitsForTheMajority() {
        assertThat(contest(ClientCalls.write(cluster, world.a, conditional("v", Bytes.EMPTY, 1, null))))
                .isEqualTo(Contest.ALONE);
    }

    @Test
    void silentOwnersDelayItOnlyForAMoment() {
        world.holdHintsAnd(message -> message.request() instanceof PeerRequest.Replicate);
        CompletableFuture<Result<ClientAnswer>> done =
                ClientCalls.write(cluster, world.a, conditional("v", Bytes.EMPTY, 1, null));
        cluster.pass(Duration.ofMillis(120));

        assertThat(contest(done)).isEqualTo(Contest.UNKNOWN);
    }

    @Test
    void aCoordinatorThatMissedTheValueLearnsOfItFromTheOthers() {
        world.without(world.b, () -> world.put("v", null));

        assertThat(ClientCalls.failure(write(world.b, "second", Bytes.EMPTY)).kind())
                .isEqualTo(Failure.Kind.PRECONDITION_FAILED);
    }

    @Test
    void aCoordinatorThatMissedTheDeleteLearnsOfItFromTheOthers() {
        Bytes context = world.put("v", null);
        world.without(world.b, () -> world.delete(context));

        assertThat(contest(write(world.b, "second", Bytes.EMPTY))).isEqualTo(Contest.ALONE);
        assertThat(world.values()).containsExactly("second");
    }

    @Test
    void writersThatMeetOnTheOwnersAreContested() {
        CompletableFuture<Result<ClientAnswer>> first =
                cluster.write(world.a, conditional("one", Bytes.EMPTY, 3, null));
        CompletableFuture<Result<ClientAnswer>> second =
                cluster.write(world.b, conditional("two", Bytes.EMPTY, 3, null));
        cluster.deliver();

        assertThat(List.of(contest(first), contest(second))).containsOnly(Contest.CONTESTED);
        assertThat(world.values()).containsExactlyInAnyOrder("one", "two");
    }

    @Test
    void ifCurrentReplacesOnlyWhatWasRead() {
        Bytes context = world.put("v", null);
        world.without(
                world.b,
                () -> assertThat(contest(write(world.a, "next", context))).isEqualTo(Contest.ALONE));

        assertThat(ClientCalls.failure(write(world.b, "stale", context)).details())
                .containsEntry("condition", "if_current");
        assertThat(world.values()).containsExactly("next");
    }

    @Test
    void ifCurrentIsRefusedAfterADeleteThatItsWriterHasNotRead() {
        Bytes context = world.put("job", null);
        assertThat(contest(write(world.a, "delete", context))).isEqualTo(Contest.ALONE);

        for (String late : List.of("delete too", "revived")) {
            assertThat(ClientCalls.failure(write(world.b, late, context)).kind())
                    .isEqualTo(Failure.Kind.PRECONDITION_FAILED);
        }
        Bytes deleted = ClientCalls.answer(world.get(world.a, 2, null)).contextToken();
        assertThat(contest(write(world.b, "next job", deleted))).isEqualTo(Contest.ALONE);
    }

    @Test
    void deletesThatMeetOnTheOwnersAreNotBothAlone() {
        Bytes context = world.put("job", null);
        CompletableFuture<Result<ClientAnswer>> first = cluster.write(world.a, conditional("delete", context, 3, null));
        CompletableFuture<Result<ClientAnswer>> second =
                cluster.write(world.b, conditional("delete too", context, 3, null));
        cluster.deliver();
        cluster.pass(Duration.ofMillis(120));

        assertThat(List.of(contest(first), contest(second))).containsAnyOf(Contest.UNKNOWN);
    }

    @Test
    void withoutAReadQuorumBothConditionsAreRefused() {
        Bytes nothing = ClientCalls.answer(world.get(world.a, 2, null)).contextToken();
        cluster.isolate(world.a.number(), world.d.number());

        assertThat(ClientCalls.failure(write(world.a, "one", nothing)).kind())
                .isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
        assertThat(ClientCalls.failure(write(world.a, "two", Bytes.EMPTY)).kind())
                .isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
    }

    @Test
    void aKeyThatExpiresAndIsCreatedAgainGathersNoSiblings() {
        world.changeBuckets(catalog -> catalog.with(LifecycleWorld.bucket(Bucket.DEFAULT_NAME, 1, 3, 0)));
        for (int life = 0; life < 3; life++) {
            assertThat(contest(ClientCalls.write(
                            cluster, world.a, conditional("v" + life, Bytes.EMPTY, 2, Duration.ofSeconds(1)))))
                    .isEqualTo(Contest.ALONE);
            cluster.pass(Duration.ofSeconds(2));
        }
        assertThat(world.copyFrom(world.a).object().siblingCount()).isEqualTo(1);
    }

    @Test
    void aRecoveringOwnerDoesNotCount() {
        assertThat(afterAnOwnerOfTheFirstWriteWasWiped()).containsExactly(Contest.ALONE, Contest.UNKNOWN);
    }

    @Test
    @WithMistakes
    void aRecoveringOwnerThatCountsIsCaught() {
        assertThat(Planted.with(
                        "W4_A_RECOVERING_OWNER_COUNTS", ConditionalWritesTest::afterAnOwnerOfTheFirstWriteWasWiped))
                .containsExactly(Contest.ALONE, Contest.ALONE);
    }

    private static List<Contest> afterAnOwnerOfTheFirstWriteWasWiped() {
        // With R=1, the second write does not find the first before it is stored.
        Bucket readsOne = LifecycleWorld.bucket(Bucket.DEFAULT_NAME, 1, 3, 0).withQuorums(3, 1, 2);
        RingState ring = RingState.of(SlotAllocator.initial(CoreNode.members(3), 3, 3))
                .amend()
                .buckets(BucketCatalog.NONE.or(List.of(readsOne)))
                .build();
        ManualCluster three = new ManualCluster(
                ring, Bucket.BlindWrites.SIBLING, AntiEntropyConfig.DEFAULTS, ReplicationConfig.DEFAULTS);
        three.restartWith(LifecycleWorld.QUICK);
        three.pass(Duration.ofSeconds(30));
        three.isolate(3);
        Contest first = contest(ClientCalls.write(three, new NodeId(1), conditional("one", Bytes.EMPTY, 2, null)));
        three.node(2).crash();
        three.node(2).storage.clear();
        three.node(2).start();
        three.isolate(1);
        return List.of(
                first, contest(ClientCalls.write(three, new NodeId(3), conditional("two", Bytes.EMPTY, 2, null))));
    }
}
