package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command that ends early in the recording leaves its classes out of the archive. */
final class ArchiveRecordingTest {
    @Test
    @Tag("full")
    void theCommandsRunToTheirEnd(@TempDir Path folder) throws IOException {
        assertThat(ArchiveRecording.runCommands(folder)).isEmpty();

        assertThat(folder.resolve("rows.jsonl")).content().contains("hello", "world");
        assertThat(folder.resolve("backup/backup.json")).isNotEmptyFile();
    }
}
