package dev.quorate.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Status;
import dev.quorate.proto.kv.v1.MultiWriteRequest.Write;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import org.junit.jupiter.api.Test;

/** No repetition of a bulk write gets a time from the future. */
class WriteAttemptsTest {
    private static final long NOW = 1_000_000;
    private static final Write PUT =
            Write.newBuilder().setPut(PutRequest.getDefaultInstance()).build();

    private final WriteAttempts attempts = WriteAttempts.withRequestId();

    private void failInABatch(boolean possiblyApplied) {
        attempts.next(PUT, NOW, 4_000);
        attempts.failed(Status.getDefaultInstance(), possiblyApplied);
    }

    @Test
    void aRepetitionLeavesItsNodeOnlyASecondToWait() {
        failInABatch(true);

        long sentMillis = NOW + 250 + attempts.millisBeforeNext(NOW + 250);

        assertThat(attempts.next(PUT, sentMillis, 4_000)
                        .getPut()
                        .getOptions()
                        .getWindow()
                        .getAfterMillis())
                .isEqualTo(sentMillis + 1_000);
    }

    @Test
    void aFirstAttemptAndARefusedOneWaitForNothing() {
        assertThat(attempts.millisBeforeNext(NOW)).isZero();

        failInABatch(false);

        assertThat(attempts.millisBeforeNext(NOW)).isZero();
    }

    @Test
    void onlyAnAttemptAfterOneInDoubtIsARepetitionAndHasAnAge() {
        failInABatch(false);
        WriteOptions first = attempts.next(PUT, NOW, 0).getPut().getOptions();
        attempts.failed(Status.getDefaultInstance(), true);

        WriteOptions second = attempts.next(PUT, NOW, 0).getPut().getOptions();

        assertThat(first).returns(1, WriteOptions::getAttempt).returns(0, WriteOptions::getCallAgeMillis);
        assertThat(second)
                .returns(2, WriteOptions::getAttempt)
                .returns(first.getRequestId(), WriteOptions::getRequestId);
        assertThat(second.getCallAgeMillis()).isPositive();
    }

    @Test
    void aWindowFromAWrongClockIsNotWaitedOut() {
        failInABatch(true);

        assertThat(attempts.millisBeforeNext(1)).isEqualTo(12_000);
    }
}
