package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.CounterRules;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Puts, deletes and large increments of a counter in a cluster (rules.md N10, N11). */
class CounterBaseTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final long ROOM = CounterRules.MAX_INCREMENTS_SUM;

    /** Events, the value after them, and the other value that a planted mistake leaves. Null is an absent counter. */
    enum Trace {
        TWO_SIDES_PUT_THE_SAME_NUMBER(
                world -> world.apart(world.a, () -> {
                    world.putAt(world.a, "100");
                    world.putAt(world.b, "100");
                    world.increment(world.a, 1);
                }),
                "101",
                "N10_A_PUT_IS_A_SHARE",
                "201"),
        A_SLOW_CLOCK_THAT_MISSED_A_PUT_WRITES_ABOVE_IT(
                world -> {
                    world.cluster.node(world.a).clockAhead = HOUR;
                    world.without(world.b, () -> world.putAt(world.a, "1"));
                    world.putAt(world.b, "2");
                },
                "2",
                "T2_THE_OWN_CLOCK_DECIDES",
                "1"),
        A_CLIENT_TAKES_ITS_CONTEXT_TO_THE_OTHER_SIDE(
                world -> {
                    world.cluster.node(world.a).clockAhead = HOUR;
                    world.apart(world.a, () -> {
                        Bytes written =
                                world.wrote(world.a, world.writing("1", null)).contextToken();
                        world.wrote(world.b, world.writing("2", null, written, "", 1));
                    });
                },
                "2",
                "T2_THE_OWN_CLOCK_DECIDES",
                "1"),
        AN_OWNER_MISSES_A_DELETE(
                world -> {
                    world.putAt(world.a, "100");
                    world.without(world.c, () -> world.deleteAt(world.a));
                },
                null,
                "N10_A_NUMBER_BEATS_AN_EMPTY_BASE",
                "100"),
        AN_OLDER_BASE_ARRIVES_AFTER_AN_EXPIRY(
                world -> {
                    world.putAt(world.a, "100");
                    PeerRequest.Replicate older = world.copyFrom(world.a);
                    world.wrote(world.a, world.writing("5", MINUTE));
                    world.skip(HOUR);
                    world.increment(world.a, 1);
                    for (int copy = 0; copy < 2; copy++) {
                        List.of(world.a, world.b, world.c).forEach(owner -> world.send(owner, older));
                    }
                },
                "1",
                "N10_AN_EXPIRED_BASE_IS_DROPPED",
                "101"),
        A_DELETE_FROM_A_FAST_CLOCK_STAYS_EVERYWHERE(
                world -> {
                    world.cluster.node(world.c).clockAhead = HOUR;
                    world.deleteAt(world.c);
                    world.collectExceptAt(world.c);
                    world.without(world.c, () -> world.putAt(world.a, "7"));
                },
                "7",
                "T4_COLLECTED_BEFORE_ITS_TIME",
                null),
        THE_SHARES_ARE_FOLDED(
                world -> {
                    world.putAt(world.a, "100");
                    world.increment(world.b, 1);
                    world.ageShares();
                    world.collect();
                },
                "101",
                "N10_A_FOLD_DROPS_THE_BASE",
                "1"),
        AN_INCREMENT_GIVES_THE_BASE_AN_EXPIRY_THAT_AN_OWNER_MISSES(
                world -> {
                    world.putAt(world.a, "100");
                    ClientWrite ensuring = world.writing("", MINUTE).with(new Mutation.Increment(1, true));
                    world.without(world.c, () -> world.wrote(world.a, ensuring));
                    world.skip(HOUR);
                },
                null,
                "N8_A_MERGE_KEEPS_THE_LATER_EXPIRY",
                "100"),
        A_DELETE_IS_REPEATED_AT_ANOTHER_NODE(
                world -> {
                    world.increment(world.a, 5);
                    world.wrote(world.a, world.writing(null, null, Bytes.EMPTY, "id", 1));
                    world.increment(world.c, 1);
                    tryAt(world, world.b, world.writing(null, null, Bytes.EMPTY, "id", 2));
                },
                "1",
                "N2_AN_UNKNOWN_DELETE_IS_REPEATED",
                null),
        TWO_SIDES_ADD_HALF_OF_THE_RANGE(
                world -> world.apart(world.a, () -> {
                    world.increment(world.a, 1);
                    tryAt(world, world.a, world.incrementing(1L << 62, null));
                    tryAt(world, world.b, world.incrementing(1L << 62, null));
                }),
                "1",
                "N11_NO_ROOM_IS_LEFT",
                "-9223372036854775807"),
        TWO_SIDES_COUNT_BEYOND_64_BITS(
                world -> {
                    world.putAt(world.a, Long.toString(Long.MAX_VALUE - 1));
                    world.apart(world.a, () -> {
                        world.increment(world.a, 1);
                        world.increment(world.b, 1);
                    });
                },
                "9223372036854775808",
                "N11_THE_BASE_IS_ADDED_IN_64_BITS",
                "-9223372036854775808");

        private final Consumer<MergingWorld> events;
        private final String right;
        private final String mistake;
        private final String wrong;

        Trace(Consumer<MergingWorld> events, String right, String mistake, String wrong) {
            this.events = events;
            this.right = right;
            this.mistake = mistake;
            this.wrong = wrong;
        }

        String valueAfterwards() {
            MergingWorld world = new MergingWorld(BucketType.COUNTER);
            events.accept(world);
            return world.values().stream().findFirst().orElse(null);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theCounterIsRightWithTheRule(Trace trace) {
        assertThat(trace.valueAfterwards()).isEqualTo(trace.right);
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void theCounterIsWrongWithoutTheRule(Trace trace) {
        assertThat(Planted.with(trace.mistake, trace::valueAfterwards)).isEqualTo(trace.wrong);
    }

    @Test
    void aLargeIdGoesOnCountingAndAPutMakesRoomAgain() {
        MergingWorld world = new MergingWorld(BucketType.COUNTER);
        long id = 1L << 62;
        world.putAt(world.a, Long.toString(id));
        assertThat(world.increment(world.b, ROOM)).isEqualTo(id + ROOM);

        Failure full = world.refused(world.a, world.incrementing(1, null));
        assertThat(full.kind()).isEqualTo(Failure.Kind.REQUEST_INVALID);
        assertThat(full.toString()).contains("A put of the present value, " + (id + ROOM) + ", makes room again");
        assertThat(world.increment(world.a, -2 * ROOM)).isEqualTo(id - ROOM);
        assertThat(world.refused(world.a, world.incrementing(-1, null)).toString())
                .contains("2^58");

        world.putAt(world.c, Long.toString(id - ROOM));
        assertThat(world.increment(world.a, -1)).isEqualTo(id - ROOM - 1);
    }

    @Test
    void noIncrementIsAnsweredWithANumberBeyond64Bits() {
        MergingWorld world = new MergingWorld(BucketType.COUNTER);
        world.putAt(world.a, Long.toString(Long.MIN_VALUE + 2));
        Mutation decrement = new Mutation.Increment(-2);
        world.apart(world.a, () -> {
            assertThat(world.wrote(
                                    world.a,
                                    world.writing("", null, Bytes.EMPTY, "id", 1)
                                            .with(decrement))
                            .number())
                    .isEqualTo(Long.MIN_VALUE);
            world.increment(world.b, -2);
        });
        assertThat(world.values()).containsExactly("-9223372036854775810");

        ClientWrite retry = world.writing("", null, Bytes.EMPTY, "id", 2).with(decrement);
        assertThat(world.refused(world.a, retry).kind().nothingWritten()).isFalse();
        assertThat(world.refused(world.a, world.incrementing(1, null)).toString())
                .contains("overflow 64 bits");
        assertThat(world.increment(world.a, 2)).isEqualTo(Long.MIN_VALUE);
    }

    @Test
    void anIncrementTakesTheExpiryOfThePutAndBothAreCollected() {
        MergingWorld world = new MergingWorld(BucketType.COUNTER);
        world.wrote(world.a, world.writing("100", MINUTE));
        assertThat(world.wrote(world.b, world.incrementing(1, HOUR)).number()).isEqualTo(101);
        assertThat(world.scan(ClientScan.Detail.KEY)).hasSize(1);

        world.skip(MINUTE.multipliedBy(2));
        assertThat(world.values()).isEmpty();
        assertThat(world.scan(ClientScan.Detail.KEY)).isEmpty();
        world.collect();

        assertThat(world.entries(Table.DATA)).isZero();
    }

    @Test
    void aFastClockEndsNoBaseForTheOthers() {
        MergingWorld world = new MergingWorld(BucketType.COUNTER);
        world.wrote(world.a, world.writing("100", MINUTE));
        world.cluster.node(world.b).clockAhead = HOUR;
        world.increment(world.b, 1);
        assertThat(world.values()).containsExactly("101");
    }

    @Test
    void aRetryAtTheSameNodeLeavesTheWritesThatFollowedItsFirstAttempt() {
        assertThat(retryAfterLaterWrites("100")).isEqualTo("answered, [8]");
        assertThat(retryAfterLaterWrites(null)).isEqualTo("answered, [8]");
    }

    @Test
    @WithMistakes
    void aRetryFailsIfLaterWritesMoveTheOwnInterval() {
        assertThat(Planted.with("N10_A_LATER_WRITE_MOVES_THE_OWN_INTERVAL", () -> retryAfterLaterWrites("100")))
                .isEqualTo("failed, [8]");
    }

    private static String retryAfterLaterWrites(String value) {
        MergingWorld world = new MergingWorld(BucketType.COUNTER);
        world.apart(world.a, () -> {
            world.wrote(world.a, world.writing(value, null, Bytes.EMPTY, "id", 1));
            world.putAt(world.a, "7");
            world.increment(world.a, 1);
        });
        boolean answered = tryAt(world, world.a, world.writing(value, null, Bytes.EMPTY, "id", 2));
        return (answered ? "answered, " : "failed, ") + world.values();
    }

    @Test
    void aCounterKeepsItsValueThroughTheUpgrade() {
        MergingWorld world = formerLevel();
        world.apart(world.a, () -> {
            world.putAt(world.a, "100");
            world.putAt(world.b, "100");
        });
        assertThat(world.values()).containsExactly("200");
        assertThat(world.copyFrom(world.c).object().counter().base()).isNull();
        PeerRequest.Replicate former = world.copyFrom(world.c);
        world.wrote(world.b, world.writing(null, null, Bytes.EMPTY, "unknown", 2));
        world.putAt(world.a, Long.toString(4 * ROOM));

        world.change(edit -> edit.level(Feature.COUNTER_BASES.level()));

        assertThat(world.increment(world.b, -1)).isEqualTo(4 * ROOM - 1);
        assertThat(world.refused(world.b, world.incrementing(1, null)).toString())
                .contains("makes room again");
        world.without(world.c, () -> world.putAt(world.a, Long.toString(4 * ROOM - 1)));
        world.send(world.a, former);
        assertThat(world.increment(world.b, 1)).isEqualTo(4 * ROOM);
        assertThat(world.values()).containsExactly(Long.toString(4 * ROOM));
    }

    @Test
    void aNodeReplacesABaseThatArrivesBeforeTheNewRing() {
        assertThat(putOverAnEarlyBase()).containsExactly("5");
    }

    @Test
    @WithMistakes
    void aShareWouldAddToThatBase() {
        assertThat(Planted.with("N10_ONLY_THE_RING_ALLOWS_A_BASE", CounterBaseTest::putOverAnEarlyBase))
                .containsExactly("105");
    }

    private static List<String> putOverAnEarlyBase() {
        MergingWorld upgraded = new MergingWorld(BucketType.COUNTER);
        upgraded.putAt(upgraded.a, "100");
        MergingWorld world = formerLevel();
        world.send(world.b, upgraded.copyFrom(upgraded.a));
        world.putAt(world.b, "5");
        return world.values();
    }

    private static MergingWorld formerLevel() {
        return new MergingWorld(BucketType.COUNTER, Feature.COUNTER_BASES.level() - 1);
    }

    /** Returns whether the write has succeeded. */
    private static boolean tryAt(MergingWorld world, NodeId coordinator, ClientWrite write) {
        var done = ClientCalls.write(world.cluster, coordinator, write);
        assertThat(done).isCompleted();
        return done.join() instanceof Result.Answered;
    }
}
