package dev.quorate.benchmarks.wave;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.load.Work.Step;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteLedgerTest {
    private static final int KEYS = 200;
    private static final int WRITES = 1000;

    private final WriteLedger ledger = new WriteLedger(KEYS);
    private final long[] stored = new long[KEYS];

    /** Against a store that acknowledges every write, and forgets one. */
    private void run(Work work, int steps, long forgotten) {
        for (int i = 0; i < steps; i++) {
            Step step = work.next();
            if (step == null) {
                return;
            }
            int key = (int) step.key();
            if (step.operation() == Operation.GET) {
                ledger.read(key, ledger.expected(key), stored[key]);
            } else {
                long write = ledger.nextWrite();
                stored[key] = write == forgotten ? stored[key] : write;
                ledger.acknowledged(key, write);
            }
        }
    }

    @Test
    void everyWriteIsReadBackAlthoughKeysAreOverwritten() {
        run(ledger.work(), 2 * WRITES, WriteLedger.NONE);
        run(ledger.unread(), KEYS, WriteLedger.NONE);

        assertThat(ledger.tally()).isEqualTo(new WriteLedger.Tally(WRITES, WRITES, 0, List.of()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 150, 200, 201, 555, 999, WRITES})
    void aForgottenWriteCountsOnce(int write) {
        run(ledger.work(), 2 * WRITES, write);
        run(ledger.unread(), KEYS, write);

        assertThat(ledger.tally()).isEqualTo(new WriteLedger.Tally(WRITES, WRITES, 1, List.of((write - 1) % KEYS)));
    }

    @Test
    void aReadNeedNotSeeAWriteThatWasAcknowledgedAfterItBegan() {
        ledger.acknowledged(7, 1);
        long expected = ledger.expected(7);
        ledger.acknowledged(7, 2);
        ledger.read(7, expected, 1);

        assertThat(ledger.tally().lost()).isZero();
        assertThat(ledger.unreadCount()).isEqualTo(1);
    }

    @Test
    void aFailedWriteMayHaveReplacedAnAcknowledgedOne() {
        ledger.acknowledged(7, 1);
        ledger.read(7, ledger.expected(7), 2);

        assertThat(ledger.tally().lost()).isZero();
    }
}
