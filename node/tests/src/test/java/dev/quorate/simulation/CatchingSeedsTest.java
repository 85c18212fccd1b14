package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CatchingSeedsTest {
    private Path file;

    @BeforeEach
    void recordASeed(@TempDir Path folder) throws IOException {
        file = Files.writeString(folder.resolve("seeds.txt"), "40 no sync\n");
    }

    @Test
    void theRecordedSeedIsTriedFirst() {
        assertThat(new CatchingSeeds(file, false).find("no sync", seed -> true)).isEqualTo(40);
    }

    @Test
    void theSearchGoesOnWhenItNoLongerCatches() {
        assertThat(new CatchingSeeds(file, false).find("no sync", seed -> seed == 7))
                .isEqualTo(7);
        assertThat(file).hasContent("40 no sync");
    }

    @Test
    void renewingKeepsTheSeedsOfOtherMistakes() {
        assertThat(new CatchingSeeds(file, true).find("no hint", seed -> seed == 90))
                .isEqualTo(90);
        assertThat(file).hasContent("90 no hint\n40 no sync");
    }

    @Test
    void aMistakeThatNoSeedCatchesFails() {
        assertThatThrownBy(() -> new CatchingSeeds(file, false).find("no sync", seed -> false))
                .hasMessage("no sync was not caught in 2000 seeds");
    }
}
