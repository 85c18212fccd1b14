package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A backfill of the old number 100 beside live writers (rules.md T6). */
class BackfillTest {
    private static final String OLD = "100";
    private static final String LIVE = "7";
    private static final Duration HOUR = Duration.ofHours(1);

    /** Events, the value after them, and the other value that a planted mistake leaves. Null is an absent key. */
    enum Trace {
        THE_READ_MISSES_AN_EARLIER_PUT(
                BucketType.LATEST, BackfillTest::missAnEarlierPut, LIVE, "T6_A_BACKFILL_HAS_THE_PRESENT_TIME", OLD),
        THE_READ_MISSES_AN_EARLIER_BASE(
                BucketType.COUNTER, BackfillTest::missAnEarlierPut, LIVE, "T6_A_BACKFILL_HAS_THE_PRESENT_TIME", OLD),
        THE_DELETE_HAD_A_FAST_CLOCK(
                BucketType.LATEST, BackfillTest::followAFastDelete, OLD, "T6_A_BACKFILL_IGNORES_THE_DELETE", null),
        THE_COUNTERS_DELETE_HAD_A_FAST_CLOCK(
                BucketType.COUNTER, BackfillTest::followAFastDelete, OLD, "T6_A_BACKFILL_IGNORES_THE_DELETE", null),
        A_PUT_FOLLOWS_THE_SAME_DELETE(
                BucketType.LATEST, BackfillTest::followOneDeleteTwice, LIVE, "T6_A_WRITE_LEAVES_NO_TIME_FREE", OLD),
        A_BASE_FOLLOWS_THE_SAME_DELETE(
                BucketType.COUNTER, BackfillTest::followOneDeleteTwice, LIVE, "T6_A_WRITE_LEAVES_NO_TIME_FREE", OLD),
        THE_COORDINATOR_HAS_MISSED_THE_VALUE(
                BucketType.LATEST, BackfillTest::meetAnOldValue, LIVE, "T6_A_BACKFILL_READS_NO_OWNER", OLD),
        THE_COUNTER_EXISTS(
                BucketType.COUNTER, BackfillTest::meetAnOldValue, LIVE, "T6_A_BACKFILL_REPLACES_A_VALUE", OLD),
        A_REPETITION_FOLLOWS_A_DELETE(
                BucketType.LATEST,
                world -> {
                    world.wrote(
                            world.a,
                            world.writing(OLD, null, Bytes.EMPTY, "id", 1).asBackfill());
                    world.deleteAt(world.c);
                    world.wrote(
                            world.b,
                            world.writing(OLD, null, Bytes.EMPTY, "id", 2).asBackfill());
                },
                null,
                "T6_A_BACKFILL_IS_NOT_OFFERED",
                OLD);

        private final BucketType type;

        @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
        private final Consumer<MergingWorld> events;

        private final String right;
        private final String mistake;
        private final String wrong;

        Trace(BucketType type, Consumer<MergingWorld> events, String right, String mistake, String wrong) {
            this.type = type;
            this.events = events;
            this.right = right;
            this.mistake = mistake;
            this.wrong = wrong;
        }

        String valueAfterwards() {
            MergingWorld world = new MergingWorld(type);
            events.accept(world);
            return world.values().stream().findFirst().orElse(null);
        }
    }

    private static ClientWrite backfill(MergingWorld world) {
        world.w = 2;
        return world.writing(OLD, null).asBackfill();
    }

    private static void missAnEarlierPut(MergingWorld world) {
        world.apart(world.c, () -> {
            world.putAt(world.c, LIVE);
            world.skip(Duration.ofSeconds(30));
            world.wrote(world.a, backfill(world));
        });
    }

    private static void followAFastDelete(MergingWorld world) {
        world.cluster.node(world.c).clockAhead = HOUR;
        world.deleteAt(world.c);
        world.wrote(world.a, backfill(world));
    }

    /** The backfill has the higher dot, which wins between equal times. */
    private static void followOneDeleteTwice(MergingWorld world) {
        List<NodeId> writers = List.of(world.a, world.b).stream().sorted().toList();
        world.cluster.node(world.c).clockAhead = HOUR;
        world.w = 3;
        world.deleteAt(world.c);
        world.apart(writers.get(0), () -> {
            world.putAt(writers.get(0), LIVE);
            world.wrote(writers.get(1), backfill(world));
        });
    }

    private static void meetAnOldValue(MergingWorld world) {
        world.without(world.a, () -> world.putAt(world.b, LIVE));
        world.skip(HOUR);
        ClientCalls.begun(ClientCalls.write(world.cluster, world.a, backfill(world)));
    }

    @ParameterizedTest
    @EnumSource
    void theKeyIsRightWithTheRule(Trace trace) {
        assertThat(trace.valueAfterwards()).isEqualTo(trace.right);
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void theKeyIsWrongWithoutTheRule(Trace trace) {
        assertThat(Planted.with(trace.mistake, trace::valueAfterwards)).isEqualTo(trace.wrong);
    }

    @ParameterizedTest
    @EnumSource(names = {"LATEST", "COUNTER"})
    void aPutBetweenTheReadAndTheWriteWins(BucketType type) {
        MergingWorld world = new MergingWorld(type);
        world.holdHintsAnd(message ->
                message.to().equals(world.a) && (message.request() instanceof PeerRequest.Read || message.isRequest()));
        var backfill = ClientCalls.write(world.cluster, world.a, backfill(world));
        var live = ClientCalls.write(world.cluster, world.c, world.writing(LIVE, null));
        world.cluster.pass(Duration.ofMillis(100));
        ClientCalls.answer(live);
        assertThat(backfill).isNotDone();

        world.deliverHints();

        assertThat(backfill).isCompleted();
        assertThat(world.values()).containsExactly(LIVE);
    }

    @Test
    void aConcurrentIncrementAddsToTheNumber() {
        MergingWorld world = new MergingWorld(BucketType.COUNTER);
        world.increment(world.b, 1000);
        world.deleteAt(world.b);
        world.apart(world.c, () -> {
            world.increment(world.c, 5);
            world.wrote(world.a, backfill(world));
        });

        assertThat(world.values()).containsExactly("105");
    }

    @ParameterizedTest
    @EnumSource(names = {"LATEST", "COUNTER"})
    void itReplacesAnExpiredValueThroughAnyNodeAndIsThenRefused(BucketType type) {
        MergingWorld world = new MergingWorld(type);
        world.wrote(world.a, world.writing(LIVE, Duration.ofSeconds(1)));
        world.skip(Duration.ofSeconds(10));

        world.wrote(world.d, backfill(world));

        assertThat(world.values()).containsExactly(OLD);
        assertThat(world.copyFrom(world.a).object().context().latestSeconds())
                .as("the second from which a longest life counts")
                .isEqualTo(world.replica(world.a).nowSeconds());
        assertThat(world.refused(world.d, backfill(world)).kind()).isEqualTo(Failure.Kind.PRECONDITION_FAILED);
    }

    @Test
    void itNeedsAPutOfItsTypesWithAMajorityAndItsLevel() {
        MergingWorld world = new MergingWorld(BucketType.LATEST);
        assertThat(world.refused(world.a, world.writing(null, null).asBackfill())
                        .toString())
                .contains("only a put");
        world.w = 1;
        assertThat(world.refused(world.a, world.writing(OLD, null).asBackfill()).toString())
                .contains("a majority");
        assertThat(world.refused(
                                world.a,
                                ManualCluster.put("k", OLD, Bytes.EMPTY).asBackfill())
                        .kind())
                .isEqualTo(Failure.Kind.WRONG_BUCKET_TYPE);

        MergingWorld former = new MergingWorld(BucketType.LATEST, Feature.OLDEST_LEVEL);
        assertThat(former.refused(former.d, backfill(former)).kind()).isEqualTo(Failure.Kind.NOT_BUILT);
        assertThat(former.values()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"LATEST", "COUNTER"})
    void withoutTheReadNothingIsWritten(BucketType type) {
        MergingWorld world = new MergingWorld(type);
        world.holdHintsAnd(message -> message.request() instanceof PeerRequest.Read);

        var backfill = ClientCalls.write(world.cluster, world.a, backfill(world));
        world.cluster.pass(Duration.ofSeconds(5));
        world.deliverHints();

        assertThat(ClientCalls.failure(backfill).kind().nothingWritten()).isTrue();
        assertThat(world.values()).isEmpty();
    }
}
