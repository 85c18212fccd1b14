package dev.quorate.benchmarks.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.scaling.ThreadTimes.Ceiling;
import org.junit.jupiter.api.Test;

class ThreadTimesTest {
    @Test
    void theSlowestPartIsFullFirst() {
        ThreadTimes perOperation = new ThreadTimes(20, 2, 1, 36);

        assertThat(perOperation.ceiling(1, 8)).isEqualTo(new Ceiling(50_000, "the loops"));
        assertThat(perOperation.ceiling(7, 8)).isEqualTo(new Ceiling(200_000, "the cores"));
        assertThat(perOperation.ceiling(15, 32)).isEqualTo(new Ceiling(500_000, "the log's thread"));
    }
}
