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
}
