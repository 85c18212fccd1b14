package dev.quorate.benchmarks.faults;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProcessorSharesTest {
    @Test
    void readsListsAsTheKernelWritesThem() {
        assertThat(ProcessorShares.numbers("0-3,8,10-11")).containsExactly(0, 1, 2, 3, 8, 10, 11);
        assertThat(ProcessorShares.numbers("5")).containsExactly(5);
    }
}
