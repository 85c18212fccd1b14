package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each mistake takes one rule from the SDK, and one of its tests must notice. */
class PlantedMistakesTest {
    enum Mistake {
        LATEST_IS_NOT_REPEATED,
        UPDATE_DROPS_THE_EXPIRY,
        ANY_VALUE_IS_THE_OWN_LEASE,
        LEASE_IS_NOT_READ_AFTER_AN_UNKNOWN_OUTCOME,
        CUT_OFF_NODE_IS_NOT_LEFT_AT_ONCE,
        ANY_WRITE_IS_HEDGED,
        LEAVING_A_LATE_NODE_IS_FREE,
        LINEARIZABLE_PUTS_ARE_COMBINED,
        ADDS_ARE_NOT_COMBINED
    }

    @ParameterizedTest
    @WithMistakes
    @EnumSource
    void aTestThatPassesOtherwiseFails(Mistake mistake) {
        runTestOf(mistake);

        Planted.during(
                mistake.name(),
                () -> assertThatThrownBy(() -> runTestOf(mistake))
                        .isInstanceOfAny(AssertionError.class, QuorateException.class));
    }

    private static void runTestOf(Mistake mistake) {
        switch (mistake) {
            case LATEST_IS_NOT_REPEATED ->
                run(new LateNodeTest(), LateNodeTest::aLatestValueGoesToAnotherNodeAfterTheAttemptTimeout);
            case UPDATE_DROPS_THE_EXPIRY ->
                run(new KeepTtlTest(), KeepTtlTest::anUpdateOfALinearizableKeyKeepsItsExpiryUnasked);
            case ANY_VALUE_IS_THE_OWN_LEASE -> run(new LeaseEndTest(), LeaseEndTest::errorsTellAnotherHolderFromALoss);
            case LEASE_IS_NOT_READ_AFTER_AN_UNKNOWN_OUTCOME ->
                run(new LeaseEndTest(), LeaseEndTest::aPutWithAnUnknownOutcomeThatHasLandedGrantsTheLease);
            case CUT_OFF_NODE_IS_NOT_LEFT_AT_ONCE ->
                run(
                        new RefusalsTest(),
                        test -> test.eachUntriedOwnerIsAskedWithoutDelayOrBudget(
                                QuorateException.Reason.NOT_ENOUGH_REPLICAS_ALIVE));
            case LEAVING_A_LATE_NODE_IS_FREE -> run(new LateNodeTest(), LateNodeTest::hedgesComeFromTheRetryBudget);
            case ANY_WRITE_IS_HEDGED ->
                run(new LateNodeTest(), test -> test.otherWritesAreNotHedged("SIBLINGS", "put"));
            case LINEARIZABLE_PUTS_ARE_COMBINED ->
                run(
                        new CombinedWritesTest(),
                        test -> test.putsOfOtherTypesThanSiblingsAndLatestStaySingle("LINEARIZABLE"));
            case ADDS_ARE_NOT_COMBINED ->
                run(new CombinedWritesTest(), CombinedWritesTest::addsShareARequestUpToTheNextRemoval);
        }
    }

    private static <T extends Closeable> void run(T tests, Consumer<T> test) {
        try (tests) {
            test.accept(tests);
        } catch (IOException unclosed) {
            throw new UncheckedIOException(unclosed);
        }
    }
}
