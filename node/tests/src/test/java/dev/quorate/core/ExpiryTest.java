package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ExpiryTest {
    private static final Duration LIFE = Duration.ofSeconds(30);

    private final LifecycleWorld world = new LifecycleWorld();
    private final ManualCluster cluster = world.cluster;

    @Test
    void aValueIsShownForItsWholeLifeAndAtMostASecondLonger() {
        cluster.pass(Duration.ofMillis(700));
        world.put("v", LIFE);
        cluster.pass(LIFE);
        assertThat(world.values()).containsExactly("v");

        cluster.pass(Duration.ofSeconds(1));
        assertThat(world.values()).isEmpty();
    }

    @Test
    void siblingsExpireOneByOneAndTheContextStillCoversThem() {
        Bytes nothing = ClientCalls.answer(world.get(world.a, 2, null)).contextToken();
        ClientCalls.wrote(cluster, world.a, world.request("k", "short", nothing, Duration.ofSeconds(1), null));
        ClientCalls.wrote(cluster, world.a, world.request("k", "lasting", nothing, null, null));
        cluster.pass(Duration.ofSeconds(2));

        ClientAnswer read = ClientCalls.answer(world.get(world.d, 2, null));
        assertThat(ClientCalls.texts(read)).containsExactly("lasting");
        ClientCalls.wrote(cluster, world.a, world.request("k", "merged", read.contextToken(), null, null));
        assertThat(world.copyFrom(world.b).object().siblingCount()).isEqualTo(1);
    }

    @Test
    void anExpiredValueIsCollectedLikeATombstone() {
        world.put("v", Duration.ofSeconds(1));
        cluster.pass(Duration.ofSeconds(2));
        world.collect();

        assertThat(world.entries(Table.DATA)).isZero();
    }

    @Test
    void aTouchMovesTheExpiryWithoutANewVersionOrReminder() {
        world.put("v", LIFE);
        List<Dot> dots = world.copyFrom(world.a).object().dots();
        cluster.pass(Duration.ofSeconds(20));

        assertThat(ClientCalls.values(world.get(world.d, 2, LIFE))).containsExactly("v");
        assertThat(world.entries(Table.DUE)).isEqualTo(3);
        cluster.pass(LIFE);
        assertThat(world.values()).containsExactly("v");
        assertThat(world.copyFrom(world.b).object().dots()).isEqualTo(dots);
    }

    @Test
    void aTouchThatGainsLittleOrWouldShortenWritesNothing() {
        world.put("v", LIFE);
        VersionedObject before = world.copyFrom(world.a).object();
        cluster.pass(Duration.ofSeconds(2));

        ClientCalls.answer(world.get(world.a, 2, LIFE));
        ClientCalls.answer(world.get(world.a, 2, Duration.ofSeconds(1)));
        assertThat(world.copyFrom(world.a).object()).isEqualTo(before);
    }

    @Test
    void aTouchThatGainsNothingWaitsUntilTheExpiryThatItFoundIsSynced() {
        world.put("v", LIFE);
        cluster.nodes().forEach(node -> node.storage.holdSyncs());
        var first = world.get(world.a, 2, LIFE.multipliedBy(2));
        var second = world.get(world.a, 2, LIFE.multipliedBy(2));
        assertThat(second).isNotDone();

        cluster.node(world.a).storage.sync();
        cluster.deliver();
        assertThat(second).as("while only the coordinator has synced").isNotDone();

        cluster.nodes().forEach(node -> node.storage.sync());
        cluster.deliver();
        assertThat(ClientCalls.values(first)).containsExactly("v");
        assertThat(ClientCalls.values(second)).containsExactly("v");
    }

    @Test
    void aTouchThatReadsFewerThanWOwnersFailsWhileOnlyThoseHaveTheExpiry() {
        LifecycleWorld sessions = sessions(LifecycleWorld.QUICK);
        sessions.put("v", Duration.ofSeconds(5));
        sessions.cluster.isolate(sessions.a.number());
        ClientCalls.failure(sessions.get(sessions.a, 1, LIFE));

        assertThat(ClientCalls.failure(sessions.get(sessions.a, 1, LIFE)).kind())
                .isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        sessions.cluster.heal();
        assertThat(ClientCalls.values(sessions.get(sessions.a, 1, LIFE))).containsExactly("v");
    }

    /** The node that answers the client has a slower clock than the coordinator, for which the value has expired. */
    @Test
    void aTouchShowsNoValueThatWasTooLateForIt() {
        world.put("v", LIFE);
        cluster.pass(LIFE.plusSeconds(1));
        cluster.hold(message -> !message.isRequest() && message.request() instanceof PeerRequest.ForwardGet);
        var touch = world.get(world.d, 2, LIFE);
        assertThat(touch).isNotDone();
        cluster.setWallMillis(world.replica(world.d).node().clock().wallMillis() - 5_000);
        cluster.releaseAll();

        assertThat(ClientCalls.values(touch)).isEmpty();
    }

    @Test
    void aMissedTouchIsRepairedByARead() {
        world.put("v", LIFE);
        world.without(world.b, () -> ClientCalls.answer(world.get(world.a, 2, LIFE.multipliedBy(2))));
        assertThat(world.values()).containsExactly("v");

        assertThat(world.copyFrom(world.b).object())
                .isEqualTo(world.copyFrom(world.a).object());
        assertThat(cluster.node(world.b).count("dot_conflict_total")).isZero();
    }

    @Test
    void aTouchFailsIfTooFewOwnersStoreIt() {
        LifecycleWorld sessions = sessions(LifecycleWorld.QUICK);
        sessions.put("v", Duration.ofSeconds(5));
        sessions.cluster.isolate(sessions.a.number());

        assertThat(ClientCalls.failure(sessions.get(sessions.a, 1, LIFE)).kind())
                .isEqualTo(Failure.Kind.QUORUM_NOT_MET);
    }

    @Test
    void livesOutsideTheLimitsAreRefused() {
        LifecycleWorld sessions = sessions(LifecycleWorld.QUICK);
        for (Duration life : List.of(
                Duration.ZERO,
                Duration.ofSeconds(-1),
                LifecycleWorld.LONGEST_LIFE.plusSeconds(1),
                Duration.ofDays(3651))) {
            Failure failure = ClientCalls.failure(ClientCalls.write(
                    sessions.cluster, sessions.a, sessions.request("k", "v", Bytes.EMPTY, life, null)));
            assertThat(failure.details()).containsEntry("field", "expire_after");
        }
    }

    @Test
    void withALongestLifeNodesForgetWhileAMemberIsAway() {
        LifecycleWorld sessions = sessions(LifecycleWorld.QUICK);
        sessions.cluster.node(sessions.b).disconnect();
        sessions.put("v", null);
        sessions.cluster.pass(LifecycleWorld.LONGEST_LIFE);
        assertThat(ClientCalls.values(sessions.get(sessions.a, 2, null))).containsExactly("v");

        sessions.cluster.pass(Duration.ofSeconds(6));
        assertThat(sessions.entries(Table.DATA) + sessions.entries(Table.HINTS) + sessions.entries(Table.DUE))
                .isZero();
    }

    @Test
    void touchesEndAtTheLongestLife() {
        assertThat(afterTouchesOnACutOffOwner()).isEmpty();
    }

    @Test
    @WithMistakes
    void touchesThatNeverEndAreCaught() {
        assertThat(Planted.with("E4_TOUCHES_NEVER_END", ExpiryTest::afterTouchesOnACutOffOwner))
                .containsExactly("v");
    }

    private static List<String> afterTouchesOnACutOffOwner() {
        LifecycleWorld world = sessions(LifecycleWorld.QUICK);
        Bytes context = world.put("v", LIFE);
        world.without(world.b, () -> world.delete(context));
        world.cluster.isolate(world.b.number());
        ClientCalls.begun(world.get(world.b, 1, Duration.ofHours(1)));
        world.cluster.pass(LifecycleWorld.LONGEST_LIFE.plusSeconds(10));
        world.cluster.heal();
        world.cluster.pass(Duration.ofSeconds(3));
        return world.values();
    }

    @Test
    void aTombstoneOutlivesTheValueOfAClockThatWasAhead() {
        assertThat(afterAClockWasAhead()).isEmpty();
    }

    @Test
    @WithMistakes
    void aTombstoneThatEndsByItsOwnTimeIsCaught() {
        assertThat(Planted.with("E5_THE_OWN_TIME_ENDS_THE_PAST", ExpiryTest::afterAClockWasAhead))
                .containsExactly("v");
    }

    @Test
    void anOwnerWhoseClockIsFarAheadDoesNotAcknowledgeWhatItWouldForget() {
        LifecycleWorld world = sessions(LifecycleWorld.QUICK);
        world.without(world.b, () -> world.put("v", LIFE));
        PeerRequest.Replicate repair = world.copyFrom(world.a);
        PeerRequest.Replicate write =
                PeerRequest.Replicate.of(repair.key(), repair.object(), PeerRequest.Cause.CLIENT, repair.asOf());
        world.cluster.setWallMillis(wallMillis(world) + 3_600_000);

        assertThat(world.send(world.b, write)).containsExactly(new PeerReply.Refused(PeerReply.Refusal.EXPIRED));
        assertThat(world.send(world.b, repair)).containsExactly(PeerReply.Replicated.INSTANCE);
    }

    @Test
    void aMergeThatWaitedForItsReadWhileTheTimeJumpedStoresNothingForgettable() {
        LifecycleWorld world = sessions(LifecycleWorld.QUICK);
        world.without(world.b, () -> world.put("v", LIFE));
        world.cluster.node(world.b).storage.holdReads();
        List<PeerReply> replies = world.send(world.b, world.copyFrom(world.a));
        world.cluster.setWallMillis(wallMillis(world) + 3_600_000);
        world.cluster.node(world.b).storage.releaseReads();

        assertThat(replies).containsExactly(PeerReply.Replicated.INSTANCE);
        assertThat(world.cluster.node(world.b).storage.content(Table.DATA)).isEmpty();
    }

    private static List<String> afterAClockWasAhead() {
        LifecycleWorld world = sessions(LifecycleWorld.QUICK);
        long nowMillis = wallMillis(world);
        world.cluster.setWallMillis(nowMillis + 3_600_000);
        Bytes context = world.put("v", LIFE);
        world.cluster.setWallMillis(nowMillis);
        world.without(
                world.b,
                () -> ClientCalls.wrote(world.cluster, world.c, world.request("k", null, context, null, null)));
        world.cluster.pass(LifecycleWorld.LONGEST_LIFE.plusSeconds(10));
        return world.values();
    }

    @Test
    @Tag("full")
    void aTombstoneOutlivesTheValueOnAClockThatIsBehind() {
        LifecycleConfig usual = LifecycleConfig.DEFAULTS;
        LifecycleConfig noGrace = new LifecycleConfig(
                Duration.ZERO,
                usual.takeOver(),
                usual.interval(),
                usual.floorDelay(),
                usual.floorInterval(),
                Duration.ZERO);
        assertThat(onAClockThatIsBehind(usual)).isEmpty();
        assertThat(onAClockThatIsBehind(noGrace)).as("E6").containsExactly("v");
    }

    private static List<String> onAClockThatIsBehind(LifecycleConfig times) {
        LifecycleWorld world = sessions(times);
        Bytes context = world.put("v", null);
        // All nodes share one clock here, so b runs only while that shows its time.
        world.cluster.node(world.b).crash();
        world.delete(context);
        world.cluster.pass(Duration.ofMinutes(3));
        world.cluster.setWallMillis(wallMillis(world) - Duration.ofMinutes(3).toMillis());
        world.cluster.node(world.b).start();
        world.cluster.pass(Duration.ofSeconds(3));
        return world.values();
    }

    private static long wallMillis(LifecycleWorld world) {
        return world.replica(world.a).node().clock().wallMillis();
    }

    private static LifecycleWorld sessions(LifecycleConfig times) {
        return new LifecycleWorld(LifecycleWorld.SESSIONS, times);
    }
}
