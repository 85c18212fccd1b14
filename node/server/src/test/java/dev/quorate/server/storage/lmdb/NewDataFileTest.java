package dev.quorate.server.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.runs.RunDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The very first start can end anywhere, and the next one begins again. */
class NewDataFileTest {
    private static final long MAP_BYTES = 16 << 20;

    @TempDir
    Path directory;

    @Test
    void aFileThatWasNotCompletedDoesNotGetItsName() {
        assertThatIOException().isThrownBy(() -> open(8 << 10)).withMessageContaining("enlarge storage.map");

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aFileWithItsSizeButWithoutItsPagesIsDiscarded() throws IOException {
        Path file = LmdbFile.ofEnvironment(directory);
        Path unfinished = Files.createDirectory(TablesCopy.folderBeside(file));
        Files.write(LmdbFile.ofEnvironment(unfinished), new byte[8 << 10]);

        open(MAP_BYTES).close(0, List.of());

        assertThat(LmdbFile.header(file).truncation()).isNull();
        assertThat(unfinished).doesNotExist();
    }

    private LmdbTables open(long mapBytes) throws IOException {
        return LmdbTables.open(directory, mapBytes, false, TableSums.ofEmptyTables(), RunDisk.REAL, (file, run) -> {});
    }
}
