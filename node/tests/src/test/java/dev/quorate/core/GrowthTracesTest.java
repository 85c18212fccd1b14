package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.GrowthMistake;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each trace returns whether a strict read missed a value that it had to show. */
class GrowthTracesTest {
    private static final Duration LONG_ENOUGH_FOR_ALL_PHASES = Duration.ofSeconds(10);

    @ParameterizedTest
    @EnumSource
    void noReadIsStaleWithTheRule(GrowthMistake mistake) {
        assertThat(traceOf(mistake).get()).as("stale without the mistake").isFalse();
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void aReadIsStaleWithTheMistake(GrowthMistake mistake) {
        assertThat(Planted.with(mistake, traceOf(mistake)))
                .as("stale with the mistake")
                .isTrue();
    }

    private Supplier<Boolean> traceOf(GrowthMistake mistake) {
        return switch (mistake) {
            case H1_ONLY_THE_OLD_QUORUM -> this::onlyTheOldOwnerGetsAWriteAfterTheCopy;
            case H1_ONLY_THE_NEW_QUORUM -> this::mostOldOwnersAreCutOffDuringTheCopy;
            case H1_REPAIR_OF_THE_READERS_ONLY -> this::aBlockingReadShowsAnUnfinishedWrite;
            case H2_ONE_OLD_OWNER_IS_ENOUGH -> this::anOldOwnerHasMissedAWrite;
            case H2_COPY_FROM_A_STALE_OWNER -> this::theOldOwnerDoesNotLearnOfTheGrowth;
            case H3_A_WRITE_KEEPS_ITS_PHASE -> this::aWriteWaitsForItsRecordThroughAllPhases;
            case H4_JOINT_WRITES_END_AT_THE_SWITCH, H5_FINISH_WITHOUT_THE_OLD_OWNERS, H6_ROWS_ARE_REORDERED ->
                this::theOldOwnerMissesTheSwitch;
        };
    }

    private boolean onlyTheOldOwnerGetsAWriteAfterTheCopy() {
        GrowthWorld world = new GrowthWorld(1);
        world.raiseTo(3);
        world.awaitCopies();
        world.hold(message -> message.request() instanceof PeerRequest.Replicate);
        boolean acknowledged = world.acknowledges(5, "k");
        world.awaitEnd();
        world.isolate(5);
        return acknowledged && world.misses(1, "k");
    }

    private boolean mostOldOwnersAreCutOffDuringTheCopy() {
        GrowthWorld world = new GrowthWorld(3);
        Bytes absent = ClientCalls.answer(world.get(3, "seen")).contextToken();
        world.raiseTo(5);
        world.isolate(4, 5);
        // A put with a context is not offered, so only its quorum makes it wait for the old owners.
        var withContext = world.write(3, ManualCluster.put("seen", "v", absent));
        return world.outcomeOf(withContext) instanceof Result.Answered && world.misses(5, "seen")
                || world.acknowledges(3, "k") && world.misses(5, "k");
    }

    private boolean aBlockingReadShowsAnUnfinishedWrite() {
        GrowthWorld world = new GrowthWorld(1, 1, Bucket.Repair.BLOCKING);
        world.raiseTo(3);
        world.awaitCopies();
        world.hold(message -> message.request() instanceof PeerRequest.Replicate);
        assertThat(world.put(5, "k")).isNotDone();
        world.dropHeld();
        assertThat(ClientCalls.values(world.get(5, "k"))).containsExactly("v");
        world.awaitEnd();
        world.isolate(5);
        return world.misses(1, "k");
    }

    private boolean anOldOwnerHasMissedAWrite() {
        GrowthWorld world = new GrowthWorld(3);
        world.hold(message -> message.to().number() == 3);
        assertThat(world.acknowledges(5, "k")).isTrue();
        world.dropHeld();
        world.raiseTo(5);
        world.awaitEnd();
        world.isolate(4, 5);
        return world.misses(1, "k");
    }

    private boolean theOldOwnerDoesNotLearnOfTheGrowth() {
        GrowthWorld world = new GrowthWorld(1);
        world.keepStale(5);
        world.raiseTo(3);
        world.pass(LONG_ENOUGH_FOR_ALL_PHASES);
        assertThat(world.acknowledges(5, "k")).isTrue();
        world.releaseAll();
        world.awaitEnd();
        world.isolate(5);
        return world.misses(1, "k");
    }

    private boolean aWriteWaitsForItsRecordThroughAllPhases() {
        GrowthWorld world = new GrowthWorld(1);
        world.node(5).storage.holdReads();
        var write = world.put(5, "k");
        world.raiseTo(3);
        world.awaitEnd();
        world.node(5).storage.releaseReads();
        assertThat(world.outcomeOf(write)).isInstanceOf(Result.Answered.class);
        world.isolate(5);
        return world.misses(1, "k");
    }

    private boolean theOldOwnerMissesTheSwitch() {
        GrowthWorld world = new GrowthWorld(1);
        world.raiseTo(3);
        world.awaitCopies();
        world.isolate(5);
        world.pass(LONG_ENOUGH_FOR_ALL_PHASES);
        return IntStream.range(0, 8).anyMatch(key -> world.acknowledges(1, "k" + key) && world.misses(5, "k" + key));
    }
}
