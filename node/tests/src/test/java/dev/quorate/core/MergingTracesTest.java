package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.version.SetRules;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.simulation.MergingMistake;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** For each rule of the types latest, counter and set, a sequence of events after which the key is right with the rule, and wrong without it. */
class MergingTracesTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private enum Trace {
        A_DELETE_BEATS_THE_VALUE_OF_AN_OWNER_THAT_MISSED_IT(
                BucketType.LATEST,
                world -> {
                    world.putAt(world.a, "old");
                    world.without(world.c, () -> world.deleteAt(world.a));
                },
                List.of(),
                MergingMistake.T1_A_VALUE_BEATS_A_TOMBSTONE,
                List.of("old")),
        A_SLOW_CLOCK_WRITES_ABOVE_ITS_RECORD(
                BucketType.LATEST,
                world -> {
                    world.cluster.node(world.a).clockAhead = HOUR;
                    world.putAt(world.a, "old");
                    world.putAt(world.b, "new");
                },
                List.of("new"),
                MergingMistake.T2_THE_OWN_CLOCK_DECIDES,
                List.of("old")),
        A_SLOW_CLOCK_THAT_MISSED_A_WRITE_WRITES_AGAIN(
                BucketType.LATEST,
                world -> {
                    world.cluster.node(world.a).clockAhead = HOUR;
                    world.without(world.b, () -> world.putAt(world.a, "old"));
                    world.putAt(world.b, "new");
                },
                List.of("new"),
                MergingMistake.T2_NO_SECOND_WRITE,
                List.of("old")),
        NO_WRITE_HIDES_ON_A_FALLBACK(
                BucketType.LATEST,
                world -> {
                    world.cluster.node(world.a).clockAhead = HOUR;
                    world.cluster.isolate(world.b.number(), world.c.number());
                    ClientCalls.begun(ClientCalls.write(world.cluster, world.a, world.writing("old", null)));
                    world.putAt(world.b, "new");
                    world.cluster.heal();
                },
                List.of("new"),
                MergingMistake.T3_FALLBACKS_COUNT,
                List.of("old")),
        A_TOMBSTONE_FROM_A_FAST_CLOCK_STAYS_EVERYWHERE(
                BucketType.LATEST,
                world -> {
                    world.cluster.node(world.c).clockAhead = HOUR;
                    world.deleteAt(world.c);
                    world.collectExceptAt(world.c);
                    world.without(world.c, () -> world.putAt(world.a, "new"));
                },
                List.of("new"),
                MergingMistake.T4_COLLECTED_BEFORE_ITS_TIME,
                List.of()),
        A_CRASH_LOSES_THE_END_OF_A_SHARE(
                BucketType.COUNTER,
                world -> {
                    world.increment(world.a, 1);
                    world.cluster.node(world.a).storage.holdSyncs();
                    world.increment(world.a, 10);
                    world.restart(world.a);
                    world.cluster.node(world.a).storage.sync();
                    world.increment(world.a, 100);
                },
                List.of("111"),
                MergingMistake.N2_OPEN_AFTER_A_RESTART,
                List.of("101")),
        AN_OLDER_COPY_FOLLOWS_A_REMOVED_RECORD(
                BucketType.COUNTER,
                world -> {
                    world.increment(world.a, 1);
                    PeerRequest.Replicate older = world.copyFrom(world.a);
                    world.increment(world.a, 10);
                    var unused = world.replica(world.a)
                            .records()
                            .remove(
                                    world.hash(),
                                    new StoredRecord(
                                            world.key(), world.copyFrom(world.a).object(), null));
                    world.send(world.a, older);
                    world.increment(world.a, 100);
                },
                List.of("111"),
                MergingMistake.N2_OPEN_AFTER_A_REMOVAL,
                List.of("101")),
        TWO_SIDES_DELETE_THE_SAME_INCREMENTS(
                BucketType.COUNTER,
                world -> {
                    world.increment(world.a, 5);
                    world.apart(world.a, () -> {
                        world.deleteAt(world.a);
                        world.deleteAt(world.b);
                    });
                    world.increment(world.c, 1);
                },
                List.of("1"),
                MergingMistake.N3_A_DELETE_SUBTRACTS,
                List.of("-4")),
        AN_OWNER_INCREMENTS_BEFORE_IT_FOLDS(
                BucketType.COUNTER,
                world -> {
                    world.increment(world.b, 1);
                    world.ageShares();
                    world.collectExceptAt(world.b);
                    world.increment(world.b, 10);
                },
                List.of("11"),
                MergingMistake.N4_NO_SHARE_IS_CLOSED,
                List.of("12")),
        A_LONGER_SHARE_ARRIVES_BETWEEN_THE_QUESTIONS(
                BucketType.COUNTER,
                world -> {
                    PeerRequest.Replicate late = extendAShareAndCrash(world);
                    world.askFirstQuestion();
                    world.send(world.c, late);
                    world.nextRing();
                    world.raiseFloor();
                },
                List.of("11"),
                MergingMistake.N4_ONE_QUESTION,
                List.of("12")),
        A_FALLBACK_HAS_A_LONGER_SHARE(
                BucketType.COUNTER,
                world -> {
                    world.send(world.d, extendAShareAndCrash(world).keptFor(world.c));
                    world.collect();
                    world.deliverHints();
                },
                List.of("11"),
                MergingMistake.N4_ONLY_OWNERS_ARE_ASKED,
                List.of("12")),
        AN_OWNER_OPENS_A_SHARE_BEFORE_IT_FOLDS(
                BucketType.COUNTER,
                world -> {
                    world.increment(world.a, 1);
                    world.ageShares();
                    world.collectExceptAt(world.c);
                    world.increment(world.c, 10);
                },
                List.of("11"),
                MergingMistake.N4_A_CUT_ABOVE_THE_FLOOR,
                List.of("1")),
        AN_OWNER_HAS_DELETED_AND_EXTENDED_A_SHARE_THAT_THE_LEADER_LACKS(
                BucketType.COUNTER,
                world -> {
                    world.increment(world.a, 1);
                    world.apart(world.b, () -> {
                        world.increment(world.b, 10);
                        world.deleteAt(world.b);
                        world.ageShares();
                        world.increment(world.b, 100);
                    });
                    world.collect();
                    world.without(world.b, () -> world.deleteAt(world.a));
                },
                List.of("100"),
                MergingMistake.N4_THE_DIGEST_LACKS_DELETED_SHARES,
                List.of("110")),
        AN_OWNER_MISSES_THE_FOLD(
                BucketType.COUNTER,
                world -> {
                    world.increment(world.a, 1);
                    world.ageShares();
                    world.collectExceptAt(world.c);
                },
                List.of("1"),
                MergingMistake.N4_A_MERGE_KEEPS_FOLDED_SHARES,
                List.of("2")),
        AN_EXPIRED_COUNTER_BEGINS_AGAIN_WHILE_ITS_SHARE_IS_STILL_KEPT(
                BucketType.COUNTER,
                world -> {
                    world.wrote(world.a, world.incrementing(1, Duration.ofSeconds(5)));
                    world.skip(Duration.ofSeconds(7));
                    world.wrote(world.a, world.incrementing(10, HOUR));
                },
                List.of("10"),
                MergingMistake.N5_A_SHARE_CHANGES_ITS_EXPIRY,
                List.of("11")),
        AN_OLD_ITEM_IS_REMOVED_FROM_A_LONG_CONTEXT(
                BucketType.SET,
                world -> {
                    world.add(world.a, "x");
                    world.skip(SetRules.REMEMBERED.plusDays(1));
                    lengthenContext(world);
                    world.without(world.c, () -> world.remove(world.a, "x"));
                },
                List.of("y"),
                MergingMistake.N6_NO_INTERVAL_IS_RENEWED,
                List.of("x", "y")),
        THE_CONTEXT_GROWS_WHILE_AN_OWNER_MISSES_A_REMOVAL(
                BucketType.SET,
                world -> {
                    world.add(world.a, "x");
                    world.apart(world.a, () -> {
                        world.remove(world.a, "x");
                        lengthenContext(world);
                    });
                },
                List.of("y"),
                MergingMistake.N6_YOUNG_INTERVALS_ARE_PRUNED,
                List.of("x", "y"));

        private final BucketType type;
        private final Consumer<MergingWorld> events;
        private final List<String> right;
        private final MergingMistake mistake;
        private final List<String> wrong;

        Trace(
                BucketType type,
                Consumer<MergingWorld> events,
                List<String> right,
                MergingMistake mistake,
                List<String> wrong) {
            this.type = type;
            this.events = events;
            this.right = right;
            this.mistake = mistake;
            this.wrong = wrong;
        }

        List<String> valuesAfterwards() {
            return valuesAfter(events, new MergingWorld(type));
        }
    }

    @ParameterizedTest
    @EnumSource
    void theKeyIsRightWithTheRule(Trace trace) {
        assertThat(trace.valuesAfterwards()).containsExactlyElementsOf(trace.right);
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void theKeyIsWrongWithoutTheRule(Trace trace) {
        assertThat(Planted.with(trace.mistake, trace::valuesAfterwards)).containsExactlyElementsOf(trace.wrong);
    }

    @Test
    void aDeletedCounterBeginsAgainWithALongerLife() {
        Consumer<MergingWorld> events = world -> {
            world.wrote(world.a, world.incrementing(1, Duration.ofSeconds(5)));
            world.deleteAt(world.a);
            world.wrote(world.a, world.incrementing(10, HOUR));
            world.skip(Duration.ofSeconds(20));
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.COUNTER))).containsExactly("10");
    }

    /** Returns a copy, still on its way, with an increment of 10 that no disk has. All owners have the share with its first increment of 1. */
    private static PeerRequest.Replicate extendAShareAndCrash(MergingWorld world) {
        world.increment(world.b, 1);
        world.ageShares();
        world.cluster.node(world.b).storage.holdSyncs();
        world.apart(
                world.b,
                () -> ClientCalls.begun(ClientCalls.write(world.cluster, world.b, world.incrementing(10, null))));
        PeerRequest.Replicate late = world.copyFrom(world.b);
        world.restart(world.b);
        world.cluster.node(world.b).storage.sync();
        return late;
    }

    private static void lengthenContext(MergingWorld world) {
        for (int i = 0; i <= VersionRules.CONTEXT_ENTRIES_KEPT; i++) {
            world.restart(world.a);
            world.add(world.a, "y");
        }
    }

    private static List<String> valuesAfter(Consumer<MergingWorld> events, MergingWorld world) {
        events.accept(world);
        return world.values();
    }
}
