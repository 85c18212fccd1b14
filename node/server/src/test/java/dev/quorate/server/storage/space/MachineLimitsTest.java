package dev.quorate.server.storage.space;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MachineLimitsTest {
    private static final long GIB = 1L << 30;

    @Test
    void aTerabyteOutgrowsASmallMachine() {
        assertThat(new MachineLimits(8 * GIB, 256, 10_000).warnings(11 * GIB, 1100))
                .satisfiesExactly(
                        memory -> assertThat(memory).contains("11264 MiB", "8192 MiB", "Next: "),
                        files -> assertThat(files).contains("256", "1024", "ulimit -n", "LimitNOFILE"),
                        maps -> assertThat(maps).contains("10000", "10392", "vm.max_map_count"));
    }

    @Test
    void fittingDataGivesNoWarning() {
        assertThat(new MachineLimits(GIB, 1024, 65530).warnings(GIB / 10, 100)).isEmpty();
        assertThat(new MachineLimits(28 * GIB, 65536, 65530).warnings(11 * GIB, 2000))
                .isEmpty();
        assertThat(MachineLimits.measure().warnings(0, 1)).isEmpty();
    }
}
