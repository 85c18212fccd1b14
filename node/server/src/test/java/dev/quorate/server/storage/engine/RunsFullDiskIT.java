package dev.quorate.server.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.server.storage.Ballast;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.LmdbException;

/** A real disk is full at each page that a flush or merge writes, and at the steps between their files and their commit. */
class RunsFullDiskIT {
    private static final int PAGE_BYTES = 4096;
    private static final int MIB = 1 << 20;

    @TempDir
    Path temporary;

    private interface DiskWork {
        void run() throws IOException;
    }

    @Test
    void nothingChangesWhereverTheRoomEnds() throws Exception {
        try (Ballast disk = Ballast.onNewDisk(temporary.resolve("disk"), 4);
                ModelledRuns runs = new ModelledRuns(disk.mount().resolve("lmdb"), RunDisk.REAL)) {
            for (DiskWork work : history(runs)) {
                int free = 0;
                for (disk.leave(free); !succeeds(runs, work); disk.leave(free)) {
                    free += PAGE_BYTES;
                    assertThat(free).isLessThan(MIB);
                }
                assertThat(free).isPositive();
            }
        }
    }

    @Test
    void nothingChangesIfTheDiskFillsAfterTheFilesAreWritten() throws Exception {
        AtomicInteger attempt = new AtomicInteger();
        try (Ballast disk = Ballast.onNewDisk(temporary.resolve("disk"), 4)) {
            RunDisk filling = new RunDisk() {
                @Override
                public void syncDirectory(Path directory) throws IOException {
                    if (attempt.get() > 0) {
                        disk.leave(0);
                    }
                    if (attempt.get() == 1) {
                        throw new IOException("No space left on device");
                    }
                }
            };
            try (ModelledRuns runs = new ModelledRuns(disk.mount().resolve("lmdb"), filling)) {
                for (DiskWork work : history(runs)) {
                    attempt.set(1);
                    assertThat(succeeds(runs, work)).as("with a failed sync").isFalse();
                    disk.remove();
                    attempt.set(2);
                    // The commit may find free pages in the main file.
                    boolean committed = succeeds(runs, work);
                    disk.remove();
                    attempt.set(0);
                    assertThat(committed || succeeds(runs, work)).isTrue();
                }
            }
        }
    }

    /** LMDB reports a short write as EIO, and a probe finds room once the unfinished run is deleted. */
    @Test
    void aLargeMergeThatRunsOutOfRoomIsNoBrokenDisk() throws Exception {
        try (Ballast disk = Ballast.onNewDisk(temporary.resolve("disk"), 32);
                ModelledRuns runs = new ModelledRuns(disk.mount().resolve("lmdb"), RunDisk.REAL)) {
            runs.flush(IntStream.range(0, 7000), 1800, 0);
            disk.leave(10 * MIB + PAGE_BYTES);
            assertThat(succeeds(runs, () -> runs.merge(RangeId.ROOT, false))).isFalse();
            assertThat(disk.freeBytes()).isGreaterThanOrEqualTo(10 * MIB);
        }
    }

    private static List<DiskWork> history(ModelledRuns runs) {
        return List.of(
                () -> runs.flush(IntStream.range(0, 200), 200, 0),
                () -> runs.flushDeletes(IntStream.range(0, 50), 200_000),
                () -> runs.merge(RangeId.ROOT, false),
                () -> runs.merge(RangeId.ROOT, true),
                () -> runs.flushDeletes(IntStream.range(40, 100), 0),
                () -> runs.merge(RangeId.ROOT, true),
                () -> runs.merge(RangeId.ROOT.quarter(2), false));
    }

    /** Checks all answers afterwards, and again after a restart on the same full disk. */
    private static boolean succeeds(ModelledRuns runs, DiskWork work) throws IOException {
        boolean done = true;
        try {
            work.run();
        } catch (IOException | LmdbException failure) {
            if (runs.tables().lackOfRoom(failure) == null) {
                throw failure;
            }
            done = false;
        }
        runs.check();
        runs.restart();
        runs.check();
        return done;
    }
}
