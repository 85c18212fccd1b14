package dev.quorate.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileLimitTest {
    private static final int MAX_BYTES = 128 << 10;
    private static final FileLimit LIMIT = new FileLimit("a note", MAX_BYTES, "name a note");

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, MAX_BYTES / 2, MAX_BYTES / 2 + 1, MAX_BYTES})
    void filesAndStreamsAreReadUpToTheLimit(int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);

        assertThat(LIMIT.read(Files.write(folder.resolve("note"), content))).isEqualTo(content);
        assertThat(LIMIT.read("a pipe", new ByteArrayInputStream(content))).isEqualTo(content);
    }

    @Test
    void aLargerFileIsRefusedWithItsNameBothSizesAndTheNextStep() throws IOException {
        Path file = Files.write(folder.resolve("note"), new byte[MAX_BYTES + 1]);

        assertThatThrownBy(() -> LIMIT.read(file))
                .isInstanceOf(FileLimitException.class)
                .hasMessage(file + " has 131073 bytes, and a note has at most 128 KiB. Next: name a note");
    }

    @Test
    void aDeviceWithoutAnEndIsRefused() {
        assertThatThrownBy(() -> LIMIT.read(Path.of("/dev/zero")))
                .isInstanceOf(FileLimitException.class)
                .hasMessageStartingWith("/dev/zero has more than 131072 bytes");
    }
}
