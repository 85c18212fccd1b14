package dev.quorate.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskUseTest {
    @Test
    void outputOfDuIsConvertedFromKibibytes() {
        assertThat(DiskUse.parse("132\t.")).isEqualTo(132 * 1024);
    }
}
