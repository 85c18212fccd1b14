package dev.quorate.core.founding;

import static dev.quorate.core.Seeds.forEachSeed;
import static dev.quorate.core.founding.FoundingWorld.newcomer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.CatchingSeeds;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** However often and wherever {@code cluster init} is run, there is one cluster (rules.md F1 to F4). */
class FoundingLawTest {
    private final FoundingWorld calm = new FoundingWorld(1);

    @Test
    void thereIsNeverASecondClusterAndOneMoreAttemptGivesOne() {
        forEachSeed(10_000, seed -> assertThat(afterFaults(seed).everServed).hasSize(1));
    }

    private static FoundingWorld afterFaults(long seed) {
        FoundingWorld world = new FoundingWorld(seed);
        world.misbehave();
        world.settle();
        world.nodes.get(0).init();
        world.settle();
        return world;
    }

    @Test
    void twoAttemptsAtOnceBothEndWithTheSameCluster() {
        forEachSeed(2_000, seed -> {
            FoundingWorld world = new FoundingWorld(seed);
            world.nodes.get(0).init();
            world.nodes.get(1).init();
            world.settle();

            assertThat(world.everServed).hasSize(1);
            assertThat(world.outcomes)
                    .hasSize(2)
                    .map(outcome -> outcome instanceof FoundingOutcome.Enacted enacted
                            ? enacted.charter().utf8()
                            : ((FoundingOutcome.Exists) outcome).clusterId())
                    .containsOnly(world.everServed.first());
        });
    }

    @Test
    void aSeedThatDoesNotAnswerIsNamedAndNothingIsFounded() {
        calm.nodes.get(1).init();
        calm.loseNext();
        calm.settle();

        assertThat(calm.everServed).isEmpty();
        assertThat(calm.outcomes)
                .singleElement()
                .isInstanceOfSatisfying(
                        FoundingOutcome.SeedsFailed.class,
                        failed -> assertThat(failed.problems()).isEqualTo(Map.of("a:1", "no answer")));
    }

    @Test
    void theFoundersAreTheSeedsAndTheNodesThatStillAskThem() {
        Seed seed = calm.nodes.get(0).seed();
        seed.asked(newcomer("ended", "x:1"));
        calm.nanos += Seed.FORGET_AFTER.toNanos() + 1;
        seed.asked(newcomer("tenth", "d10:1"));
        seed.asked(newcomer("wiped since", "d9:1"));
        seed.asked(newcomer("ninth", "d9:1"));
        seed.asked(newcomer("former disk of a seed", "b:1"));

        calm.nodes.get(2).init();
        calm.settle();

        assertThat(calm.nodes.get(1).serves()).isEqualTo("cluster 1: a:1-0 b:1-0 c:1-0 ninth tenth");
    }

    @Test
    @WithMistakes
    void seedsThatBreakPromisesFoundTwoClusters() {
        isCaught("F1_SEEDS_BREAK_PROMISES");
    }

    @Test
    @WithMistakes
    void foundersThatIgnoreAcceptedChartersFoundTwoClusters() {
        isCaught("F2_ACCEPTED_CHARTERS_ARE_IGNORED");
    }

    @Test
    @WithMistakes
    void aMajorityOfSeedsFoundsTwoClusters() {
        isCaught("F3_A_MAJORITY_IS_ENOUGH");
    }

    @Test
    @WithMistakes
    void promisesThatAreNotOnDiskFoundTwoClusters() {
        isCaught("F4_PROMISES_ARE_NOT_STORED");
    }

    private static void isCaught(String mistake) {
        CatchingSeeds.of(FoundingLawTest.class)
                .find(
                        mistake,
                        200_000,
                        seed -> Planted.with(
                                mistake, () -> afterFaults(seed).everServed.size() > 1));
    }
}
