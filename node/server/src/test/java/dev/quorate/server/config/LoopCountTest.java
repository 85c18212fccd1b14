package dev.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoopCountTest {
    @ParameterizedTest
    @CsvSource({
        "0, 1024, 1, 762, 1, ''",
        "0, 1024, 2, 762, 1, ''",
        "0, 1024, 8, 2155, 7, 'event loops: 7'",
        "0, 1024, 8, 762, 1, 'not 7, since each further one needs 256 MiB more heap'",
        "0, 64, 8, 2155, 1, 'not 7, since the ring began with only 64 slots'",
        "0, 1024, 64, 4032, 15, 'To use all 64 cores, run several nodes'",
        "4, 64, 2, 160, 4, 'event loops: 4'",
        "4, 2, 2, 160, 2, 'not 4, since the ring began with only 2 slots'",
        "1, 1024, 64, 4032, 1, ''"
    })
    void followsCoresHeapAndSlots(int setting, int slots, int cores, long heapMebibytes, int loops, String words) {
        List<String> log = new ArrayList<>();

        assertThat(LoopCount.of(setting, slots, cores, heapMebibytes << 20, log::add))
                .isEqualTo(loops);

        assertThat(log).hasSize(words.isEmpty() ? 0 : 1).allMatch(line -> line.contains(words));
    }
}
