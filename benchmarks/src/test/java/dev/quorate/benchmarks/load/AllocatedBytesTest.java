package dev.quorate.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AllocatedBytesTest {
    private static String thread(int id, String allocated) {
        return "\"loop #9\" #" + id + " daemon prio=5 os_prio=0 cpu=31.2ms elapsed=8.1s allocated=" + allocated
                + " defined_classes=4 tid=0x00007f3c nid=0x1b runnable  [0x00007f3b]\n   java.lang.Thread.State: RUNNABLE\n\n";
    }

    private static AllocatedBytes of(String first, String second) {
        return AllocatedBytes.parse(Map.of(1L, "1:\n" + first, 2L, "2:\n" + second))
                .orElseThrow();
    }

    @Test
    void sumsWhatEachThreadOfEachProcessHasAddedInAnyUnit() {
        AllocatedBytes before = of(thread(1, "1000B") + thread(2, "102000K"), thread(1, "102399M"));
        AllocatedBytes after = of(thread(1, "1500B") + thread(2, "300M"), thread(1, "100G"));

        assertThat(after.since(before)).isEqualTo(500 + (300L << 20) - (102_000L << 10) + (1 << 20));
    }

    @Test
    void aNewThreadCountsWholeAndAnEndedOneTakesNothingAway() {
        AllocatedBytes before = of(thread(1, "0B") + thread(2, "900M"), thread(1, "5B"));
        AllocatedBytes after = of(thread(1, "0B") + thread(3, "200K"), thread(1, "5B"));

        assertThat(after.since(before)).isEqualTo(200 << 10);
    }

    @Test
    @Tag("full")
    void readsWhatARunningJvmAllocates() throws InterruptedException {
        ServerProcesses own =
                new ServerProcesses(List.of(ProcessHandle.current().pid()));
        AllocatedBytes before = AllocatedBytes.of(own).orElseThrow();

        byte[] allocated = new byte[16 << 20];

        assertThat(AllocatedBytes.of(own).orElseThrow().since(before)).isGreaterThan(allocated.length / 2);
    }

    @Test
    void aProcessWithoutFiguresLeavesTheSumUnknown() {
        assertThat(AllocatedBytes.parse(Map.of(1L, thread(1, "7B"), 2L, "2:\njava.io.IOException: No such process\n")))
                .isEmpty();
    }
}
