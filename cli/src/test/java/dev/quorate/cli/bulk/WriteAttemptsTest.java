package dev.quorate.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Status;
import dev.quorate.proto.kv.v1.MultiWriteRequest.Write;
import dev.quorate.proto.kv.v1.PutRequest;
import org.junit.jupiter.api.Test;

/** No repetition of a bulk write gets a time from the future. */
class WriteAttemptsTest {
    private static final long NOW = 1_000_000;
    private static final Write PUT =
            Write.newBuilder().setPut(PutRequest.getDefaultInstance()).build();

    private final WriteAttempts attempts = WriteAttempts.ofLatestValue();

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
    void aWindowFromAWrongClockIsNotWaitedOut() {
        failInABatch(true);

        assertThat(attempts.millisBeforeNext(1)).isEqualTo(12_000);
    }
}
