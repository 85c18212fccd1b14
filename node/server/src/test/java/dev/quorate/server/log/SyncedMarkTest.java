package dev.quorate.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.server.system.CapturedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mark that claims too much would make a node refuse a sound log. */
class SyncedMarkTest {
    @TempDir
    Path folder;

    @Test
    void aMarkHoldsOnlyForTheRunThatWroteIt() {
        new SyncedMark(folder).follow(5, 900);

        SyncedMark mark = new SyncedMark(folder);
        assertThat(mark.read(5)).isEqualTo(900);
        assertThat(mark.read(4)).as("an older copy has replaced the data").isZero();
        assertThat(mark.read(6))
                .as("an earlier release has started on that copy")
                .isZero();
    }

    @Test
    void theEmptyFileThatAFullDiskLeavesIsNoDamage() throws IOException {
        Files.createFile(folder.resolve("synced"));
        try (CapturedLog said = new CapturedLog(SyncedMark.class)) {
            assertThat(new SyncedMark(folder).read(5)).isZero();
            assertThat(said.lines()).isEmpty();
        }
    }

    @Test
    void aDamagedMarkProvesNothingUntilTheNextOneReplacesIt() throws IOException {
        Files.writeString(folder.resolve("synced"), "garbage that is longer than a mark");
        SyncedMark mark = new SyncedMark(folder);
        try (CapturedLog said = new CapturedLog(SyncedMark.class)) {
            assertThat(mark.read(5)).isZero();
            assertThat(said.lines()).singleElement().asString().contains("is damaged, and is ignored");
        }
        mark.follow(6, 900);
        assertThat(mark.read(6)).isEqualTo(900);
    }
}
