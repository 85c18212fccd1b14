package dev.quorate.server.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.server.log.LogFiles.LogFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FaultyLogFilesTest {
    private Path control;
    private LogFiles files;
    private LogFile file;

    @BeforeEach
    void createWithoutAControlFile(@TempDir Path directory) throws IOException {
        control = directory.resolve("disk-fault");
        files = new FaultyLogFiles(new DiskLogFiles(Files.createDirectory(directory.resolve("log"))), control);
        file = files.create("segment", LogFile.BLOCK_BYTES);
    }

    @AfterEach
    void close() throws IOException {
        file.close();
    }

    private FutureTask<Boolean> sync() {
        return new FutureTask<>(() -> {
            file.force();
            return true;
        });
    }

    @ParameterizedTest
    @CsvSource({"stalled, ''", "stalled, 1", "3600000, ''"})
    void aSyncThatWaitsReturnsWhenTheFaultEndsOrEases(String fault, String afterwards) throws Exception {
        Files.writeString(control, fault);
        FutureTask<Boolean> sync = sync();
        Thread thread = new Thread(sync);
        thread.start();
        await().until(() -> LockSupport.getBlocker(thread) instanceof FaultyLogFiles);
        assertThat(sync).isNotDone();

        Files.writeString(control, afterwards);
        assertThat(sync.get()).isTrue();
    }

    @Test
    void eachKindOfSyncTakesAtLeastTheDelay() throws IOException {
        Files.writeString(control, "50\n");
        long beganNanos = System.nanoTime();
        file.force();
        files.syncDirectory();
        files.create("next", LogFile.BLOCK_BYTES).close();
        try (LogFile opened = files.openToWrite("next")) {
            opened.force();
        }
        assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "slow", "-5", "99999999999999999999", "\u00ff"})
    void anyOtherTextIsNoFault(String text) throws Exception {
        Files.writeString(control, text, StandardCharsets.ISO_8859_1);
        FutureTask<Boolean> sync = sync();
        sync.run();
        assertThat(sync.get()).isTrue();
    }
}
