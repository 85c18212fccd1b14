package dev.quorate.server.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.StorageConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadsTest {
    @ParameterizedTest
    @CsvSource({"64, 1, 64", "64, 16, 8", "64, 1024, 4", "2, 1, 2"})
    void thePoolGrowsWhileReadsQueueBehindTheDiskAndShrinksAfterwards(int setting, long recordMib, int most)
            throws InterruptedException {
        ReadPool pool = new ReadPool(setting);
        pool.fitInto(1 << 30, recordMib << 20);
        int fewest = Math.min(setting, ReadPool.FEWEST_THREADS);
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        try {
            pool.readTook(ReadPool.DISK_NANOS);
            for (int read = 0; read < 100; read++) {
                pool.execute(disk::join);
                pool.readTook(ReadPool.DISK_NANOS / 10);
            }
            assertThat(pool.threads()).isEqualTo(fewest);

            for (int read = 0; read < 100; read++) {
                pool.readTook(ReadPool.DISK_NANOS);
            }
            assertThat(pool.threads()).isEqualTo(most);

            disk.complete(true);
            for (int second = 0; second < 12; second++) {
                pool.shrinkIfAmple();
            }
            await().until(() -> pool.threads() <= fewest);
        } finally {
            disk.complete(true);
            pool.close();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void readAheadEndsWhenARunningNodeOutgrowsItsMemory() throws IOException {
        // In this mode the storage does not follow the real memory meanwhile.
        try (RealStorageHost host = new RealStorageHost(
                directory -> LmdbStorageContractTest.small(directory, StorageConfig.ReadMode.LOOP))) {
            SharedStorage shared = host.storage().shared();
            Path file = LmdbFile.in(shared.config.directory()).toRealPath();
            assertThat(isReadAtRandom(file)).isFalse();

            shared.reads.follow(false);
            assertThat(shared.reads.onLoop()).isFalse();
            assertThat(isReadAtRandom(file)).isTrue();

            shared.reads.follow(true);
            assertThat(isReadAtRandom(file)).isFalse();
        }
    }

    private static boolean isReadAtRandom(Path file) throws IOException {
        return Files.readAllLines(Path.of("/proc/self/smaps")).stream()
                .dropWhile(line -> !line.endsWith(file.toString()))
                .filter(line -> line.startsWith("VmFlags:"))
                .findFirst()
                .orElseThrow()
                .contains(" rr");
    }
}
