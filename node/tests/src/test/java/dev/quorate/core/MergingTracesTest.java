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

/** For each rule of the types latest, counter and set, a sequence of events after which the key is right with the rule, and wrong without it. */
class MergingTracesTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    @WithMistakes
    void aDeleteBeatsTheValueOfAnOwnerThatMissedIt() {
        Consumer<MergingWorld> events = world -> {
            world.putAt(world.a, "old");
            world.without(world.c, () -> world.deleteAt(world.a));
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.LATEST))).isEmpty();
        assertThat(valuesAfter(events, BucketType.LATEST, MergingMistake.T1_A_VALUE_BEATS_A_TOMBSTONE))
                .containsExactly("old");
    }

    @Test
    @WithMistakes
    void aSlowClockWritesAboveItsRecord() {
        Consumer<MergingWorld> events = world -> {
            world.cluster.node(world.a).clockAhead = HOUR;
            world.putAt(world.a, "old");
            world.putAt(world.b, "new");
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.LATEST))).containsExactly("new");
        assertThat(valuesAfter(events, BucketType.LATEST, MergingMistake.T2_THE_OWN_CLOCK_DECIDES))
                .containsExactly("old");
    }

    @Test
    @WithMistakes
    void aSlowClockThatMissedAWriteWritesAgain() {
        Consumer<MergingWorld> events = world -> {
            world.cluster.node(world.a).clockAhead = HOUR;
            world.without(world.b, () -> world.putAt(world.a, "old"));
            world.putAt(world.b, "new");
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.LATEST))).containsExactly("new");
        assertThat(valuesAfter(events, BucketType.LATEST, MergingMistake.T2_NO_SECOND_WRITE))
                .containsExactly("old");
    }

    @Test
    @WithMistakes
    void noWriteHidesOnAFallback() {
        Consumer<MergingWorld> events = world -> {
            world.cluster.node(world.a).clockAhead = HOUR;
            world.cluster.isolate(world.b.number(), world.c.number());
            ClientCalls.begun(ClientCalls.write(world.cluster, world.a, world.writing("old", null)));
            world.putAt(world.b, "new");
            world.cluster.heal();
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.LATEST))).containsExactly("new");
        assertThat(valuesAfter(events, BucketType.LATEST, MergingMistake.T3_FALLBACKS_COUNT))
                .containsExactly("old");
    }

    @Test
    @WithMistakes
    void aTombstoneFromAFastClockStaysEverywhere() {
        Consumer<MergingWorld> events = world -> {
            world.cluster.node(world.c).clockAhead = HOUR;
            world.deleteAt(world.c);
            world.collectExceptAt(world.c);
            world.without(world.c, () -> world.putAt(world.a, "new"));
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.LATEST))).containsExactly("new");
        assertThat(valuesAfter(events, BucketType.LATEST, MergingMistake.T4_COLLECTED_BEFORE_ITS_TIME))
                .isEmpty();
    }

    @Test
    @WithMistakes
    void aCrashLosesTheEndOfAShare() {
        Consumer<MergingWorld> events = world -> {
            world.increment(world.a, 1);
            world.cluster.node(world.a).storage.holdSyncs();
            world.increment(world.a, 10);
            world.restart(world.a);
            world.cluster.node(world.a).storage.sync();
            world.increment(world.a, 100);
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.COUNTER))).containsExactly("111");
        assertThat(valuesAfter(events, BucketType.COUNTER, MergingMistake.N2_OPEN_AFTER_A_RESTART))
                .containsExactly("101");
    }

    @Test
    @WithMistakes
    void anOlderCopyFollowsARemovedRecord() {
        Consumer<MergingWorld> events = world -> {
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
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.COUNTER))).containsExactly("111");
        assertThat(valuesAfter(events, BucketType.COUNTER, MergingMistake.N2_OPEN_AFTER_A_REMOVAL))
                .containsExactly("101");
    }

    @Test
    @WithMistakes
    void twoSidesDeleteTheSameIncrements() {
        Consumer<MergingWorld> events = world -> {
            world.increment(world.a, 5);
            world.apart(world.a, () -> {
                world.deleteAt(world.a);
                world.deleteAt(world.b);
            });
            world.increment(world.c, 1);
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.COUNTER))).containsExactly("1");
        assertThat(valuesAfter(events, BucketType.COUNTER, MergingMistake.N3_A_DELETE_SUBTRACTS))
                .containsExactly("-4");
    }

    @Test
    @WithMistakes
    void anOwnerIncrementsBeforeItFolds() {
        Consumer<MergingWorld> events = world -> {
            world.increment(world.b, 1);
            world.ageShares();
            world.collectExceptAt(world.b);
            world.increment(world.b, 10);
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.COUNTER))).containsExactly("11");
        assertThat(valuesAfter(events, BucketType.COUNTER, MergingMistake.N4_NO_SHARE_IS_CLOSED))
                .containsExactly("12");
    }

    @Test
    @WithMistakes
    void aLongerShareArrivesBetweenTheQuestions() {
        Consumer<MergingWorld> events = world -> {
            PeerRequest.Replicate late = extendAShareAndCrash(world);
            world.askFirstQuestion();
            world.send(world.c, late);
            world.nextRing();
            world.raiseFloor();
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.COUNTER))).containsExactly("11");
        assertThat(valuesAfter(events, BucketType.COUNTER, MergingMistake.N4_ONE_QUESTION))
                .containsExactly("12");
    }

    @Test
    @WithMistakes
    void aFallbackHasALongerShare() {
        Consumer<MergingWorld> events = world -> {
            world.send(world.d, extendAShareAndCrash(world).keptFor(world.c));
            world.collect();
            world.deliverHints();
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.COUNTER))).containsExactly("11");
        assertThat(valuesAfter(events, BucketType.COUNTER, MergingMistake.N4_ONLY_OWNERS_ARE_ASKED))
                .containsExactly("12");
    }

    @Test
    @WithMistakes
    void anOwnerOpensAShareBeforeItFolds() {
        Consumer<MergingWorld> events = world -> {
            world.increment(world.a, 1);
            world.ageShares();
            world.collectExceptAt(world.c);
            world.increment(world.c, 10);
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.COUNTER))).containsExactly("11");
        assertThat(valuesAfter(events, BucketType.COUNTER, MergingMistake.N4_A_CUT_ABOVE_THE_FLOOR))
                .containsExactly("1");
    }

    @Test
    @WithMistakes
    void anOwnerHasDeletedAndExtendedAShareThatTheLeaderLacks() {
        Consumer<MergingWorld> events = world -> {
            world.increment(world.a, 1);
            world.apart(world.b, () -> {
                world.increment(world.b, 10);
                world.deleteAt(world.b);
                world.ageShares();
                world.increment(world.b, 100);
            });
            world.collect();
            world.without(world.b, () -> world.deleteAt(world.a));
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.COUNTER))).containsExactly("100");
        assertThat(valuesAfter(events, BucketType.COUNTER, MergingMistake.N4_THE_DIGEST_LACKS_DELETED_SHARES))
                .containsExactly("110");
    }

    @Test
    @WithMistakes
    void anOwnerMissesTheFold() {
        Consumer<MergingWorld> events = world -> {
            world.increment(world.a, 1);
            world.ageShares();
            world.collectExceptAt(world.c);
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.COUNTER))).containsExactly("1");
        assertThat(valuesAfter(events, BucketType.COUNTER, MergingMistake.N4_A_MERGE_KEEPS_FOLDED_SHARES))
                .containsExactly("2");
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

    @Test
    @WithMistakes
    void anExpiredCounterBeginsAgainWhileItsShareIsStillKept() {
        Consumer<MergingWorld> events = world -> {
            world.wrote(world.a, world.incrementing(1, Duration.ofSeconds(5)));
            world.skip(Duration.ofSeconds(7));
            world.wrote(world.a, world.incrementing(10, HOUR));
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.COUNTER))).containsExactly("10");
        assertThat(valuesAfter(events, BucketType.COUNTER, MergingMistake.N5_A_SHARE_CHANGES_ITS_EXPIRY))
                .containsExactly("11");
    }

    @Test
    @WithMistakes
    void anOldItemIsRemovedFromALongContext() {
        Consumer<MergingWorld> events = world -> {
            world.add(world.a, "x");
            world.skip(SetRules.REMEMBERED.plusDays(1));
            lengthenContext(world);
            world.without(world.c, () -> world.remove(world.a, "x"));
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.SET))).containsExactly("y");
        assertThat(valuesAfter(events, BucketType.SET, MergingMistake.N6_NO_INTERVAL_IS_RENEWED))
                .containsExactly("x", "y");
    }

    @Test
    @WithMistakes
    void theContextGrowsWhileAnOwnerMissesARemoval() {
        Consumer<MergingWorld> events = world -> {
            world.add(world.a, "x");
            world.apart(world.a, () -> {
                world.remove(world.a, "x");
                lengthenContext(world);
            });
        };
        assertThat(valuesAfter(events, new MergingWorld(BucketType.SET))).containsExactly("y");
        assertThat(valuesAfter(events, BucketType.SET, MergingMistake.N6_YOUNG_INTERVALS_ARE_PRUNED))
                .containsExactly("x", "y");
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

    private static List<String> valuesAfter(Consumer<MergingWorld> events, BucketType type, MergingMistake mistake) {
        return Planted.with(mistake, () -> valuesAfter(events, new MergingWorld(type)));
    }

    private static List<String> valuesAfter(Consumer<MergingWorld> events, MergingWorld world) {
        events.accept(world);
        return world.values();
    }
}
