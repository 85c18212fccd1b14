package dev.quorate.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    @TempDir
    Path temporary;

    /** A file that has data cannot get the attribute, on any file system. */
    @Test
    void aDataFileThatIsCopiedOnWriteIsNamedWithTheRemedy() throws IOException {
        Path data = Files.writeString(
                Files.createDirectory(temporary.resolve("lmdb")).resolve("data.mdb"), "data");
        assertThat(DataDirectory.writeInPlace(temporary).orElseThrow())
                .contains("btrfs copies " + data, "chattr +C " + temporary);
    }
}
