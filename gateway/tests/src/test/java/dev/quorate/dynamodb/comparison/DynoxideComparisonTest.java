package dev.quorate.dynamodb.comparison;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.dynamodb.calls.VirtualCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** 100,000 seeded calls get the same answers from the gateway as from dynoxide, an emulator that is itself tested against DynamoDB. */
@Tag("full")
class DynoxideComparisonTest {
    private static final int SEEDS = 100;
    private static final int CALLS_OF_SEED = 1000;

    @Test
    void answersAreThoseOfTheEmulator() throws Exception {
        try (Dynoxide emulator = new Dynoxide();
                HttpEndpoint theirs = emulator.connect()) {
            Comparison comparison = new Comparison(theirs);

            forEachSeed(SEEDS, seed -> comparison.run(new VirtualCalls(), seed, CALLS_OF_SEED));

            System.out.println("The gateway's answers: " + comparison.outcomes());
            comparison.excused().forEach((reason, count) -> System.out.println(count + " differences: " + reason));
            assertThat(comparison.outcomes().keySet()).noneMatch(outcome -> outcome.endsWith("InternalServerError"));
            if (Seeds.runsAllSeeds()) {
                for (String operation : RandomCalls.OPERATIONS) {
                    assertThat(comparison.outcomes())
                            .containsKeys(operation + " succeeds", operation + " ValidationException");
                }
                assertThat(comparison.excused().keySet())
                        .as("the known differences that still occur")
                        .containsAll(KnownDifferences.reasons());
            }
        }
    }
}
