package dev.quorate.core;

import static dev.quorate.core.FeedWorld.KEY;
import static dev.quorate.core.FeedWorld.MARGIN_SECONDS;
import static dev.quorate.core.FeedWorld.RETENTION_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.runtime.HybridClock;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** For each planted mistake, a story after which the consumer has what the feed promises only without the mistake. */
class FeedTracesTest {
    private static final Duration SKEW = Duration.ofSeconds(MARGIN_SECONDS / 2);

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void thePromiseHoldsWithTheRule(FeedMistake mistake) {
        assertThat(holds(mistake, new FeedWorld())).as("with the rule").isTrue();
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void theMistakeBreaksThePromise(FeedMistake mistake) {
        assertThat(Planted.with(mistake, () -> holds(mistake, new FeedWorld())))
                .as("with the mistake")
                .isFalse();
    }

    private static boolean holds(FeedMistake mistake, FeedWorld world) {
        return switch (mistake) {
            case X1_ONLY_COORDINATORS_LOG -> aWriteOutlivesItsCoordinator(world);
            case X1_ENTRIES_HAVE_THE_TIME_OF_THE_WRITE -> aLateWriteIsDelivered(world);
            case X1_A_PAGE_FORGETS_NO_LOGGED_KEY -> aKeyChangesAgainAfterAPage(world);
            case X2_A_PAGE_DOES_NOT_WAIT_FOR_THE_DISK -> aClockThatWasAheadRestarts(world);
            case X2_LOOPS_KEEP_THEIR_CLOCKS -> aWriteComesInTheMillisecondOfAPage(world);
            case X3_A_POSITION_OUTLIVES_ITS_DISK -> aClockThatWasAheadLosesItsDisk(world);
            case X4_AN_EVENT_SHOWS_ONE_RECORD -> aStaleOwnerGetsAnOlderWrite(world);
            case X4_AN_EVENT_REPAIRS_NOTHING -> theOnlyOwnerOfADeliveredWriteFails(world);
            case X5_COPIES_ARE_NOT_LOGGED -> aChangeOutlivesAllLogs(world);
            case X5_EVERY_COPY_IS_A_CHANGE -> movesAndRecoveryRepeatNoOldKey(world);
            case X5_A_COPY_KEEPS_A_FUTURE_TIME -> aValueHasExpiredOnlyOnItsSender(world);
            case X6_COMPLETE_WITHOUT_A_MEMBER -> theOnlyOwnerOfAWriteIsAway(world);
            case X6_COMPLETE_UNDER_ANY_RING -> anUnknownMemberHasAWrite(world);
            case X6_CLOCKS_ARE_TAKEN_TO_BE_EQUAL -> theAskedNodeIsAheadOfTheOwners(world);
            case X7_AN_EXPIRY_IS_NOT_LOGGED -> aValueExpires(world);
            case X7_THE_OWN_CLOCK_JUDGES_EXPIRY -> theAskedNodeIsBehindTheOwners(world);
            case X8_ENDED_RECORDS_GO_EARLY -> aDeleteOutlivesAllLogs(world);
            case X9_A_CURSOR_NEVER_GETS_TOO_OLD -> aConsumerSleepsTooLong(world);
            case X9_A_TRIMMED_POSITION_IS_ACCEPTED -> theLogsOverflow(world);
            case X11_THE_COORDINATOR_OF_A_SCAN_JUDGES_EXPIRY -> aSlowNodeScansAfterAnExpiry(world);
        };
    }

    private static boolean aWriteOutlivesItsCoordinator(FeedWorld world) {
        world.put(KEY, "1");
        world.a.crash();
        return world.catchUp().equals("1");
    }

    private static boolean aLateWriteIsDelivered(FeedWorld world) {
        world.pass(1);
        world.store(1, world.a);
        return world.catchUp().equals("1");
    }

    private static boolean aKeyChangesAgainAfterAPage(FeedWorld world) {
        world.put(KEY, "1");
        world.catchUp();
        world.put(KEY, "2");
        return world.catchUp().equals("2");
    }

    private static boolean aClockThatWasAheadRestarts(FeedWorld world) {
        moveHybridClockAhead(world.a);
        world.a.storage.holdSyncs();
        world.page();
        world.a.start();
        world.a.storage.sync();
        world.pass(3);
        world.store(1, world.a);
        return world.catchUp().equals("1");
    }

    private static boolean aWriteComesInTheMillisecondOfAPage(FeedWorld world) {
        world.pass(1);
        world.cluster.pass(Duration.ofMillis(7));
        world.page();
        world.store(1, world.a);
        return world.catchUp().equals("1");
    }

    private static boolean aClockThatWasAheadLosesItsDisk(FeedWorld world) {
        moveHybridClockAhead(world.a);
        world.page();
        world.replaceDisks(world.a);
        world.store(1, world.a);
        return world.catchUp().equals("1");
    }

    private static boolean aStaleOwnerGetsAnOlderWrite(FeedWorld world) {
        world.store(2, world.a, world.b);
        world.catchUp();
        world.store(1, world.c);
        return world.catchUp().equals("2");
    }

    private static boolean theOnlyOwnerOfADeliveredWriteFails(FeedWorld world) {
        world.store(2, world.a);
        world.catchUp();
        world.a.crash();
        world.store(1, world.b, world.c);
        return world.catchUp().equals("2");
    }

    private static boolean aChangeOutlivesAllLogs(FeedWorld world) {
        world.put(KEY, "1");
        world.skip(RETENTION_SECONDS / 2);
        world.replaceDisks(world.a, world.b, world.c);
        return world.catchUp().equals("1");
    }

    private static boolean movesAndRecoveryRepeatNoOldKey(FeedWorld world) {
        world.put(KEY, "1");
        world.skip(2 * MARGIN_SECONDS);
        world.catchUp();
        world.replaceDisks(world.a, world.b, world.c);
        world.cluster.commit(edit -> edit.plan(Move.MoveKind.MOVE, world.slot(), 0, world.a.id, world.d.id));
        world.cluster.allAdoptTheRing();
        world.pass(5);
        assertThat(world.cluster.owners(KEY)).contains(world.d.id);
        world.catchUp();
        return world.events == 1;
    }

    private static boolean aValueHasExpiredOnlyOnItsSender(FeedWorld world) {
        world.a.clockAhead = SKEW;
        world.storeFor(40, world.a);
        world.replaceDisks(world.b, world.c);
        world.a.clockAhead = Duration.ZERO;
        world.replaceDisks(world.a);
        assertThat(world.catchUp()).isEqualTo("1");
        world.skip(100);
        return world.catchUp().isEmpty();
    }

    private static boolean theOnlyOwnerOfAWriteIsAway(FeedWorld world) {
        world.store(1, world.a);
        world.a.crash();
        return !world.page().complete() || world.copy.containsKey(KEY);
    }

    private static boolean anUnknownMemberHasAWrite(FeedWorld world) {
        NodeEntry joined = world.cluster.committedRing().node(world.e.id).with(NodeStatus.NORMAL);
        world.cluster.hold(message -> message.request() instanceof PeerRequest.OfTopology);
        world.cluster.commit(edit -> edit.node(joined).setOwner(world.slot(), 0, world.e.id));
        Stream.of(world.a, world.e).forEach(ManualCluster.Node::learnRing);
        world.store(1, world.e);
        return !world.page().complete() || world.copy.containsKey(KEY);
    }

    private static boolean theAskedNodeIsAheadOfTheOwners(FeedWorld world) {
        world.d.clockAhead = SKEW;
        world.catchUp();
        world.put(KEY, "1");
        world.replaceDisks(world.a, world.b, world.c);
        return world.catchUp().equals("1");
    }

    private static boolean aValueExpires(FeedWorld world) {
        world.storeFor(5, world.a, world.b, world.c);
        assertThat(world.catchUp()).isEqualTo("1");
        world.pass(7);
        return world.catchUp().isEmpty();
    }

    private static boolean theAskedNodeIsBehindTheOwners(FeedWorld world) {
        leaveTheAskedNodeBehind(world);
        world.storeFor(40, world.a, world.b, world.c);
        world.catchUp();
        world.skip(100);
        return world.catchUp().isEmpty();
    }

    private static boolean aDeleteOutlivesAllLogs(FeedWorld world) {
        deleteWhileTheConsumerSleeps(world, RETENTION_SECONDS / 2);
        return world.catchUp().isEmpty();
    }

    private static boolean aConsumerSleepsTooLong(FeedWorld world) {
        deleteWhileTheConsumerSleeps(world, 2 * RETENTION_SECONDS);
        return world.refusal() == Failure.Kind.CURSOR_EXPIRED || world.catchUp().isEmpty();
    }

    private static boolean theLogsOverflow(FeedWorld world) {
        world.put(KEY, "1");
        for (int i = 0; i < 300; i++) {
            world.put("x".repeat(2000) + i, "v");
        }
        world.pass(1);
        return world.refusal() == Failure.Kind.CURSOR_EXPIRED || world.catchUp().equals("1");
    }

    private static boolean aSlowNodeScansAfterAnExpiry(FeedWorld world) {
        leaveTheAskedNodeBehind(world);
        world.storeFor(40, world.a, world.b, world.c);
        world.beginWithScan();
        world.skip(100);
        return world.catchUp().isEmpty();
    }

    /** Setting its own clock back would make it restart the feeds. */
    private static void leaveTheAskedNodeBehind(FeedWorld world) {
        Stream.of(world.a, world.b, world.c, world.e).forEach(node -> node.clockAhead = SKEW);
    }

    private static void deleteWhileTheConsumerSleeps(FeedWorld world, int seconds) {
        world.put(KEY, "1");
        world.catchUp();
        world.delete();
        world.skip(seconds);
        world.collect();
        world.replaceDisks(world.a, world.b, world.c);
    }

    private static void moveHybridClockAhead(CoreNode node) {
        HybridClock clock = FeedWorld.replica(node).hybridClock();
        clock.observe(clock.wall() + HybridClock.ofMillis(50_000));
    }
}
