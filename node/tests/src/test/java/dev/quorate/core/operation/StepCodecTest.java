package dev.quorate.core.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientTransaction.ActionResult;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.TransactionRecord.LockedKey;
import dev.quorate.core.operation.TransactionRecord.RunOutcome;
import dev.quorate.core.operation.TransactionStep.KeyWrite;
import dev.quorate.core.operation.TransactionStep.StepAnswer;
import dev.quorate.core.ring.TransactionBuckets;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.Sibling;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StepCodecTest {
    private static final Key KEY = new Key(1000, Bytes.utf8("ann"));
    private static final KeyHash DIGEST = new KeyHash(-3, 4);
    private static final Intent.Run RUN =
            new Intent.Run(new Key(TransactionBuckets.idFor(3), DIGEST.toBytes()), 1L << 40, 1_800_000_000_000L);
    private static final ActionResult RESULT = new ActionResult(true, 1L << 52, OptionalLong.of(Long.MIN_VALUE));
    private static final RunOutcome COMMITTED = RunOutcome.committed(List.of(new LockedKey(KEY, 7)), List.of(RESULT));
    private static final RunOutcome FAILED =
            RunOutcome.failed(Failure.of(Failure.Kind.PRECONDITION_FAILED).with("action", 1));

    static Stream<TransactionStep> steps() {
        KeyWrite put = new KeyWrite(Sibling.Content.VALUE, Bytes.utf8("v"), OptionalLong.empty(), 60, 0, 250, false);
        KeyWrite increment = new KeyWrite(Sibling.Content.VALUE, Bytes.EMPTY, OptionalLong.of(-5), 0, 0, 0, false);
        return Stream.of(
                new TransactionStep.Begin(RUN.startMillis(), DIGEST, true),
                new TransactionStep.Lock(RUN, 100, 1_800_000_000_100L, KeyCondition.NONE, null, false, true),
                new TransactionStep.Lock(RUN, 200, 1_800_000_000_200L, KeyCondition.ABSENT, put, true, false),
                new TransactionStep.Lock(RUN, 1000, 1_800_000_000_1000L, KeyCondition.PRESENT, increment, true, false),
                new TransactionStep.Decide(RUN.begin(), COMMITTED),
                new TransactionStep.Decide(RUN.begin(), FAILED),
                new TransactionStep.Decide(RUN.begin(), RunOutcome.ABORTED),
                new TransactionStep.Resolve(RUN, 0),
                new TransactionStep.Finish(RUN.begin()));
    }

    static Stream<StepAnswer> answers() {
        return Stream.of(
                new TransactionStep.Recorded(null),
                new TransactionStep.Recorded(
                        new TransactionRecord(RUN.begin(), RUN.startMillis(), 2, DIGEST, COMMITTED)),
                new TransactionStep.Locked(7, RESULT, null),
                TransactionStep.Resolved.INSTANCE);
    }

    @ParameterizedTest
    @MethodSource("steps")
    void aStepIsTheSameOnTheOtherSideAndNoPartOfItIsAStep(TransactionStep step) {
        byte[] encoded = StepCodec.encode(step).toByteArray();

        assertThat(StepCodec.step(Bytes.owning(encoded))).isEqualTo(step);
        for (int length = 0; length < encoded.length; length++) {
            Bytes part = Bytes.owning(Arrays.copyOf(encoded, length));
            assertThatThrownBy(() -> StepCodec.step(part)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @ParameterizedTest
    @MethodSource("answers")
    void anAnswerIsTheSameOnTheOtherSide(StepAnswer answer) {
        assertThat(StepCodec.answer(StepCodec.encode(answer))).isEqualTo(answer);
    }
}
