package dev.quorate.server.storage.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.server.log.CommitLog;
import dev.quorate.server.log.DiskLogFiles;
import dev.quorate.server.storage.FastDirectory;
import dev.quorate.server.system.DiskBlocks;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A copy that leaves out zeros gives the files whose room a full disk needs their length, but not their room. */
class SparseCopiesTest {
    private static final int BYTES = 4 << 20;

    private Path directory;

    @BeforeEach
    void create() throws IOException {
        directory = FastDirectory.create("sparse");
    }

    @AfterEach
    void delete() throws IOException {
        FastDirectory.delete(directory);
    }

    @Test
    void theSpareFileTakesItsRoomAgain() throws IOException {
        Path file = hole(SpareFile.NAME);
        SpareFile spare = new SpareFile(directory);
        spare.measure();
        assertThat(spare.bytes()).isZero();
        spare.resize(BYTES);
        assertThat(DiskBlocks.allocatedBytes(file)).isGreaterThanOrEqualTo(BYTES);
    }

    @Test
    void aSegmentTakesItsRoomBeforeTheLogWritesToIt() throws IOException {
        hole("log-0000000000000001");
        CommitLog.recover(
                new DiskLogFiles(directory),
                new CommitLog.Limits(BYTES, 1024),
                new CommitLog.FormerRun(0, true, true, 0),
                () -> {},
                (lsn, batch) -> {});
        assertThat(DiskBlocks.allocatedBytes(directory.resolve("log-0000000000000002")))
                .isGreaterThanOrEqualTo(BYTES);
    }

    private Path hole(String name) throws IOException {
        Path file = directory.resolve(name);
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(BYTES);
        }
        assumeTrue(DiskBlocks.allocatedBytes(file) < BYTES, "this system has no holes, or does not tell of them");
        return file;
    }
}
