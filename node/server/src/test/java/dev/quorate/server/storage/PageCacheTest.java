package dev.quorate.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PageCacheTest {
    @Test
    void aLineOfMeminfoIsReadAsBytes() {
        assertThat(PageCache.bytesAt("MemAvailable:", List.of("MemTotal: 9 kB", "MemAvailable:       2 kB")))
                .isEqualTo(2048);
        assertThat(PageCache.bytesAt("MemAvailable:", List.of("MemTotal: 9 kB")))
                .isNegative();
    }

    @Test
    void majorFaultsAreCountedFromTheEndOfTheCommandsName() {
        assertThat(PageCache.majorFaultsIn("342 (a) b) S 1 342 342 0 -1 4194304 133678 7 587351 9 43479 5667"))
                .isEqualTo(587351);
    }
}
