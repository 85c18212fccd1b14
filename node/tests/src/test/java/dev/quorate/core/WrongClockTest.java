package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.core.membership.ClockStatus;
import dev.quorate.core.membership.Electorate;
import dev.quorate.core.membership.Timekeeper;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.runtime.ClusterClock;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.Sibling;
import dev.quorate.simulation.ClockMistake;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Stories of nodes that agree on the time. */
class WrongClockTest {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final Duration MONTH = Duration.ofDays(30);
    private static final Duration POLL = Duration.ofMillis(1_100);

    private static void agree(ManualCluster cluster) {
        cluster.nodes().forEach(node -> {
            node.electorate = Electorate.ALL_MEMBERS;
            node.start();
        });
        cluster.pass(POLL);
    }

    private static void setAll(ManualCluster cluster, Duration ahead) {
        cluster.nodes().forEach(node -> node.clockAhead = ahead);
    }

    private static ClockStatus status(LifecycleWorld world, NodeId node) {
        return world.cluster.node(node).core().whole().timekeeper().status();
    }

    private static long millis(LifecycleWorld world, NodeId node) {
        return world.replica(node).node().clock().wallMillis();
    }

    private static ClusterClock timeOf(ManualCluster cluster, int node) {
        return cluster.node(node).core().shard().replica().node().time();
    }

    private static long stampOf(LifecycleWorld world) {
        return ClientCalls.answer(world.get(world.a, 3, null)).siblings().get(0).hybridTime();
    }

    @Test
    void aNodeWhoseClockJumpsKeepsServingAndDropsNoItem() {
        MergingWorld world = new MergingWorld(BucketType.SET);
        agree(world.cluster);
        world.wrote(world.a, world.updating(List.of("book"), List.of(), MONTH));

        world.cluster.node(world.a).clockAhead = YEAR;
        world.wrote(world.a, world.updating(List.of("pen"), List.of(), MONTH));

        assertThat(world.values()).containsExactlyInAnyOrder("book", "pen");
        assertThat(status(world, world.a).setAside()).isTrue();
        assertThat(status(world, world.a).offsetMillis()).isEqualTo(YEAR.toMillis());
        assertThat(status(world, world.b).setAside()).isFalse();

        world.cluster.node(world.a).clockAhead = Duration.ZERO;
        world.cluster.pass(POLL);
        assertThat(status(world, world.a).setAside()).isFalse();
    }

    @Test
    void twoClocksThatAreWrongInTurnAreNoMajority() {
        ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.OVERWRITE_SEEN);
        agree(cluster);
        ClusterClock clock = timeOf(cluster, 1);
        long beforeMillis = clock.wallMillis();

        cluster.node(1).clockAhead = YEAR;
        cluster.node(1).core().whole().timekeeper().poll();
        cluster.node(1).clockAhead = Duration.ZERO;
        cluster.node(2).clockAhead = YEAR;
        cluster.deliver();

        assertThat(clock.wallMillis()).as("the time").isEqualTo(beforeMillis);
    }

    @Test
    void aStartingNodeDoesNotCountItsClockFromBeforeACorrection() {
        ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.OVERWRITE_SEEN);
        agree(cluster);

        cluster.node(1).clockAhead = YEAR;
        cluster.node(1).start();
        cluster.node(1).clockAhead = Duration.ZERO;
        cluster.node(2).clockAhead = YEAR;
        cluster.deliver();

        assertThat(timeOf(cluster, 1).isAgreed()).isTrue();
        assertThat(timeOf(cluster, 1).wallMillis()).isEqualTo(timeOf(cluster, 3).wallMillis());
    }

    @Test
    void aLostRepetitionDoesNotLeaveTheTimeFromBeforeASuspend() {
        ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.OVERWRITE_SEEN);
        agree(cluster);
        ClusterClock clock = timeOf(cluster, 1);
        long resumedMillis = clock.wallMillis() + MONTH.toMillis();
        AtomicLong servedAtMillis = new AtomicLong();

        setAll(cluster, MONTH);
        clock.afterPoll(() -> servedAtMillis.set(clock.wallMillis()));
        cluster.lose(message -> message.isRequest());
        cluster.deliver();
        cluster.heal();
        cluster.pass(POLL);

        assertThat(servedAtMillis).hasValueGreaterThanOrEqualTo(resumedMillis);
    }

    @Test
    @WithMistakes
    void aNewTimeFromASinglePollIsCaught() {
        Planted.during(
                "Z1_ONE_POLL_SETS_A_NEW_TIME",
                () -> assertThatThrownBy(this::twoClocksThatAreWrongInTurnAreNoMajority)
                        .hasMessageContaining("the time"));
    }

    @Test
    void aStartWithRightClocksWindsNothingBack() {
        LifecycleWorld world = new LifecycleWorld();
        agree(world.cluster);

        assertThat(world.cluster.nodes()).allMatch(node -> node.count("clock_rewinds_total") == 0);
        assertThat(HybridClock.millisOf(world.replica(world.a).hybridClock().last()))
                .isEqualTo(millis(world, world.a));
    }

    @Test
    void aClockThatCreepsAwayIsSetAside() {
        LifecycleWorld world = new LifecycleWorld();
        agree(world.cluster);

        for (int step = 1; step <= 20; step++) {
            world.cluster.node(world.a).clockAhead = Duration.ofMillis(300L * step);
            world.cluster.pass(POLL);
            assertThat(millis(world, world.a)).isCloseTo(millis(world, world.b), within(1_000L));
        }
        assertThat(millis(world, world.a)).isEqualTo(millis(world, world.b));
    }

    @Test
    void theFirstRequestAfterASuspendGoesByTheNewTime() {
        LifecycleWorld world = new LifecycleWorld();
        agree(world.cluster);
        world.put("v", Duration.ofHours(1));

        setAll(world.cluster, Duration.ofHours(8));

        assertThat(world.values()).isEmpty();
        assertThat(world.cluster.node(world.a).count("clock_moves_total")).isOne();
    }

    @Test
    void aNodeThatStartsWithAWrongClockTakesTheTimeOfItsPeers() {
        LifecycleWorld world = new LifecycleWorld();
        agree(world.cluster);
        world.put("v", MONTH);

        world.cluster.node(world.a).clockAhead = YEAR;
        world.cluster.node(world.a).start();
        world.cluster.deliver();

        assertThat(world.values()).containsExactly("v");
        assertThat(millis(world, world.a)).isEqualTo(millis(world, world.b));
    }

    @Test
    void aNodeThatStillWaitsForTheTimeNeitherJudgesExpiryNorStampsAWrite() {
        LifecycleWorld world = new LifecycleWorld();
        agree(world.cluster);
        world.put("v", MONTH);
        world.cluster.isolate(world.a.number());
        world.cluster.node(world.a).start();

        assertThat(ClientCalls.failure(world.get(world.a, 1, null)).kind()).isEqualTo(Failure.Kind.NODE_STARTING);
        assertThat(ClientCalls.failure(ClientCalls.write(
                                world.cluster,
                                world.a,
                                world.request(LifecycleWorld.KEY, "w", Bytes.EMPTY, MONTH, Mode.SLOPPY)))
                        .toString())
                .contains("confirmed the node's clock");

        ClientWrite plain = ClientCalls.withW(LifecycleWorld.KEY, "lasting", "", 1, 1);
        assertThat(ClientCalls.failure(ClientCalls.write(world.cluster, world.a, plain))
                        .kind())
                .isEqualTo(Failure.Kind.NODE_STARTING);

        world.cluster.pass(Timekeeper.PATIENCE.plus(POLL));
        ClientCalls.wrote(world.cluster, world.a, plain);
        assertThat(ClientCalls.values(world.get(world.a, 1, null))).containsExactly("lasting");
    }

    private static void startAloneAYearAhead(LifecycleWorld world) {
        world.cluster.isolate(world.a.number());
        world.cluster.node(world.a).clockAhead = YEAR;
        world.cluster.node(world.a).start();
        world.cluster.pass(Timekeeper.PATIENCE.plus(POLL));
    }

    private static void rejoin(LifecycleWorld world) {
        world.cluster.heal();
        world.cluster.pass(POLL.multipliedBy(3));
        world.deliverHints();
    }

    @Test
    void anUnconfirmedClockTakesWritesOfASetAndDropsNoItem() {
        MergingWorld world = new MergingWorld(BucketType.SET);
        agree(world.cluster);
        world.wrote(world.a, world.updating(List.of("book"), List.of(), MONTH));

        startAloneAYearAhead(world);
        world.w = 1;
        world.wrote(world.a, world.updating(List.of("pen"), List.of(), MONTH));
        rejoin(world);

        assertThat(world.values()).containsExactlyInAnyOrder("book", "pen");
    }

    @Test
    void itemsThatAnUnconfirmedClockKeepsDoNotFillASet() {
        MergingWorld world = new MergingWorld(BucketType.SET);
        agree(world.cluster);
        List<String> most = IntStream.range(0, Mutation.SetUpdate.MAX_ITEMS)
                .mapToObj(Integer::toString)
                .toList();
        world.wrote(world.a, world.updating(most, List.of(), MONTH));

        startAloneAYearAhead(world);
        world.w = 1;
        world.wrote(world.a, world.updating(List.of("pen"), List.of(), MONTH));

        assertThat(ClientCalls.values(world.get(world.a, 1, null))).containsExactly("pen");
    }

    @Test
    void anUnconfirmedClockTakesIncrementsAndDropsNoShare() {
        MergingWorld world = new MergingWorld(BucketType.COUNTER);
        agree(world.cluster);
        world.apart(world.a, () -> world.wrote(world.a, world.incrementing(5, MONTH)));

        startAloneAYearAhead(world);
        world.w = 1;
        world.wrote(world.a, world.incrementing(1, MONTH));
        rejoin(world);

        assertThat(world.values()).containsExactly("6");
    }

    @Test
    void anUnconfirmedClockAloneEndsNoLinearizableValue() {
        MergingWorld world = new MergingWorld(BucketType.LINEARIZABLE);
        agree(world.cluster);
        world.wrote(world.a, world.writing("paid", MONTH));

        // Two of the three owners are a majority for the key, but not of the four members.
        world.cluster.isolate(world.a.number(), world.b.number());
        world.cluster.node(world.a).clockAhead = YEAR;
        world.cluster.node(world.a).start();
        world.cluster.node(world.b).start();
        world.cluster.pass(Timekeeper.PATIENCE.plus(POLL));

        ClientAnswer answer = ClientCalls.answer(world.get(world.a, 2, null));
        assertThat(answer.report().coordinator()).isEqualTo(world.b);
        assertThat(world.cluster.node(world.a).count("clock_refusals_total")).isOne();
        assertThat(answer.siblings()).extracting(Sibling::value).containsExactly(Bytes.utf8("paid"));

        setAll(world.cluster, MONTH.plusDays(1));
        world.cluster.pass(POLL);
        assertThat(status(world, world.a).trust()).isEqualTo(ClusterClock.Trust.ASSUMED);
        assertThat(ClientCalls.values(world.get(world.a, 2, null))).isEmpty();
    }

    @Test
    void aNodeThatStaysAloneFollowsTheCorrectionOfItsClock() {
        LifecycleWorld world = new LifecycleWorld();
        agree(world.cluster);
        world.put("v", MONTH);
        startAloneAYearAhead(world);

        world.cluster.node(world.a).clockAhead = Duration.ZERO;
        world.cluster.pass(POLL);

        assertThat(ClientCalls.values(world.get(world.a, 1, null))).containsExactly("v");
    }

    @Test
    void aNodeThatStaysAloneServesByItsOwnClockButForgetsNothing() {
        LifecycleWorld world = new LifecycleWorld(LifecycleWorld.SESSIONS, LifecycleWorld.QUICK);
        agree(world.cluster);
        world.put("v", LifecycleWorld.LONGEST_LIFE);
        world.cluster.isolate(world.a.number());
        world.cluster.node(world.a).clockAhead = YEAR;
        world.cluster.node(world.a).start();

        world.cluster.pass(Timekeeper.PATIENCE.plusSeconds(10));

        assertThat(status(world, world.a).trust()).isEqualTo(ClusterClock.Trust.ASSUMED);
        assertThat(ClientCalls.values(world.get(world.a, 1, null))).isEmpty();
        assertThat(world.cluster.node(world.a).storage.content(Table.DATA)).hasSize(1);

        world.cluster.heal();
        world.cluster.pass(POLL.multipliedBy(3));
        assertThat(millis(world, world.a)).isEqualTo(millis(world, world.b));
    }

    @Test
    void afterAllClocksWereAheadNewKeysGetThePresentTimeAndOldOnesKeepTheirOrder() {
        LifecycleWorld world = new LifecycleWorld();
        agree(world.cluster);
        setAll(world.cluster, YEAR);
        world.put("ahead", null);
        long ahead = stampOf(world);

        setAll(world.cluster, Duration.ZERO);
        world.cluster.nodes().forEach(CoreNode::start);
        world.cluster.pass(POLL);
        world.put("later", null);

        assertThat(stampOf(world)).isGreaterThan(ahead);
        assertThat(HybridClock.millisOf(world.replica(world.a).hybridClock().last()))
                .isCloseTo(millis(world, world.a), within(1_000L));
    }

    /** Returns what a consumer that began after the correction holds, once the value has expired by the right time. */
    private static String copyAfterAnEarlyExpiry(FeedWorld world, boolean crashes) {
        agree(world.cluster);
        world.storeFor(60, world.a, world.b, world.c);
        setAll(world.cluster, Duration.ofMinutes(10));
        world.pass(3);
        assertThat(world.catchUp()).isEmpty();

        setAll(world.cluster, Duration.ZERO);
        if (crashes) {
            world.cluster.stopRegister(true);
            world.pass(3);
            world.cluster.nodes().forEach(CoreNode::start);
            world.cluster.stopRegister(false);
        }
        world.pass(4);
        assertThat(world.refusal()).isEqualTo(Failure.Kind.CURSOR_EXPIRED);

        world.beginWithScan();
        assertThat(world.catchUp()).isEqualTo("1");
        world.skip(60);
        return world.catchUp();
    }

    @Test
    void aFeedReportsAnExpiryAgainThatItHasReportedByAWrongTime() {
        assertThat(copyAfterAnEarlyExpiry(new FeedWorld(), false)).isEmpty();
    }

    @Test
    @WithMistakes
    void anExpiryThatIsLoggedOnlyOnceIsCaught() {
        assertThat(Planted.with(
                        ClockMistake.Z5_AN_EXPIRY_IS_LOGGED_ONLY_ONCE,
                        () -> copyAfterAnEarlyExpiry(new FeedWorld(), false)))
                .isEqualTo("1");
    }

    @Test
    void theRepairOfAFeedSurvivesACrash() {
        assertThat(copyAfterAnEarlyExpiry(new FeedWorld(), true)).isEmpty();
    }

    @Test
    void cursorsExpireIfAValueWasCollectedByAWrongTimeBeforeItsExpiryWasLogged() {
        FeedWorld world = new FeedWorld();
        agree(world.cluster);
        world.storeFor(60, world.a, world.b, world.c);
        assertThat(world.catchUp()).isEqualTo("1");
        world.cluster.nodes().forEach(node -> node.storage.refuse(Storage.Pressure.OVERLOADED));
        setAll(world.cluster, YEAR);
        world.pass(3);
        world.cluster.nodes().forEach(node -> node.storage.refuse(null));

        world.collectAt(world.a, world.b, world.c);
        world.cluster.nodes().forEach(CoreNode::kill);
        setAll(world.cluster, Duration.ZERO);
        world.cluster.nodes().forEach(CoreNode::start);
        world.pass(5);

        assertThat(world.refusal()).isEqualTo(Failure.Kind.CURSOR_EXPIRED);
    }

    @Test
    void neitherOneWrongClockNorAShortStepBackExpiresACursor() {
        FeedWorld world = new FeedWorld();
        agree(world.cluster);
        world.a.clockAhead = YEAR;
        world.put(FeedWorld.KEY, "first");
        world.pass(2);
        assertThat(world.catchUp()).isEqualTo("first");

        setAll(world.cluster, Duration.ofSeconds(-5));
        world.pass(2);
        world.put(FeedWorld.KEY, "second");
        assertThat(world.catchUp()).isEqualTo("second");
    }
}
