package dev.quorate.core;

import static dev.quorate.core.Seeds.forEachSimulatedSeed;
import static dev.quorate.core.Seeds.runsAllSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.CatchingSeeds;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A slot that moves to and fro loses no data, and strict reads find every earlier strictly acknowledged write (rules.md
 * A8, A12).
 */
class MoveLawTest {
    private static final int STEPS = 700;

    /** Plausible mistakes, each of which a seed must find. */
    enum Mutant {
        NO_PROXY,
        ACKNOWLEDGED_BEFORE_THE_RECEIVER_HAS_IT,
        NO_COMPARISON_AFTER_SYNC,
        FLIPPING_FORGOTTEN_BY_A_RESTART,
        UNKNOWN_MOVE_NOT_REFUSED,
        ACKNOWLEDGED_ALONE_WHILE_FLIPPING,
        /** Rarely matters, since a purge is short. */
        PURGE_GOES_ON
    }

    @Test
    void nothingIsLostAndNoStrictReadIsStale() {
        SortedMap<String, Integer> seen = new TreeMap<>();
        forEachSimulatedSeed(Integer.getInteger("moves.seeds", 300), seed -> {
            MoveWorld world = new MoveWorld(seed);
            assertThat(world.run(STEPS)).isEmpty();
            world.seen().forEach((what, times) -> seen.merge(what, times, Integer::sum));
        });
        if (runsAllSeeds()) {
            // Without these events the test would prove nothing.
            assertThat(seen).containsKeys("flips", "begun again", "cancels", "crashes", "disks lost");
        }
    }

    /**
     * An old owner that lost its disk knows of its move only from the ring. A former process may have requested its end,
     * and then the receiver would lack what this node acknowledges alone.
     */
    @Test
    @WithMistakes
    void anOldOwnerThatLostItsDiskDoubtsAllItsMoves() {
        LongFunction<MoveWorld> world = seed -> new MoveWorld(seed).losingAFlippingDisk();
        long found = CatchingSeeds.of(MoveLawTest.class)
                .find(
                        "EMPTY_DISK_TRUSTED",
                        seed -> !world.apply(seed)
                                .trustingEmptyDisks()
                                .run(STEPS)
                                .isEmpty());

        assertThat(world.apply(found).run(STEPS))
                .as("seed %d without the mistake", found)
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void aMistakeIsCaught(Mutant mutant) {
        CatchingSeeds.of(MoveLawTest.class)
                .find(
                        mutant.name(),
                        seed -> !Planted.with(mutant, () -> new MoveWorld(seed).run(STEPS))
                                .isEmpty());
    }
}
