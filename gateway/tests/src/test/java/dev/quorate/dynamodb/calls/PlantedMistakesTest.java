package dev.quorate.dynamodb.calls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The laws of transactions and batches notice when a rule that they rest on is broken. */
class PlantedMistakesTest {
    private static void assertCaught(String mistake, LongConsumer law, String complaint) {
        assertThatThrownBy(() -> Planted.with(mistake, () -> {
                    LongStream.rangeClosed(1, 100).forEach(law);
                    return true;
                }))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(complaint);
    }

    /** The first mistake leaves out the second read of DB9. */
    @ParameterizedTest
    @WithMistakes
    @ValueSource(strings = {"ANSWERS_FROM_SEVERAL_MOMENTS", "CONDITIONS_BEFORE_THE_TOKEN"})
    void aFalseConditionOfACommittedTransactionIsCaught(String mistake) {
        assertCaught(mistake, TransactionsTest::repeatsThroughAnotherGateway, "TransactionCanceledException");
    }

    @ParameterizedTest
    @WithMistakes
    @CsvSource({"HIDES_A_FAILED_WRITE, a successful batch", "DENIES_THE_WRITTEN_PART, a refused batch"})
    void aBatchThatMisreportsItsWritesIsCaught(String mistake, String complaint) {
        assertCaught(mistake, BatchesTest::writesUnderFaults, complaint);
    }
}
