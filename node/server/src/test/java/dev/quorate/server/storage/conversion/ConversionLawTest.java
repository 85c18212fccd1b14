package dev.quorate.server.storage.conversion;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.TestSize;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.CrashImages;
import dev.quorate.server.storage.FastDirectory;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.StorageStats.ConversionProgress;
import dev.quorate.server.storage.lmdb.LmdbReader;
import dev.quorate.server.storage.lmdb.TablesCopy;
import dev.quorate.server.storage.runs.MergePolicy;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.system.DiskBlocks;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The conversion changes no answer, whatever the order of its steps and wherever a crash stops it (rules.md U2 to U4). */
class ConversionLawTest {
    private static final int SEEDS = Integer.getInteger("conversion.seeds", 1);
    private static final String COPYING = "copied a part of the tables";

    private interface WorldTask {
        void run(ConversionWorld world) throws IOException;
    }

    private @Nullable ConversionWorld current;
    private @Nullable CrashImages images;

    private ConversionWorld world() {
        return Objects.requireNonNull(current);
    }

    private void inWorld(long seed, int keys, Function<Path, RunDisk> disk, WorldTask task) {
        try {
            Path directory = FastDirectory.create("quorate-conversion-");
            try (ConversionWorld world = new ConversionWorld(directory, seed, keys, disk.apply(directory))) {
                current = world;
                task.run(world);
            } finally {
                FastDirectory.delete(directory);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void inWorld(long seed, int keys, WorldTask task) {
        inWorld(seed, keys, directory -> RunDisk.REAL, task);
    }

    @Test
    @Tag("full")
    void aKillOrALossOfPowerAtAnyStepLosesNothingLaw() {
        forEachSeed(SEEDS, seed -> withCrashes(seed, true));
    }

    @Test
    @Tag("full")
    void theLawNoticesARenameThatIsNotSynced() {
        assertThatThrownBy(() -> withCrashes(1, false)).hasMessageContaining("after a loss of power");
    }

    private void withCrashes(long seed, boolean syncsRename) {
        Function<Path, RunDisk> disk = directory -> {
            images = new CrashImages(directory, new SplittableRandom(seed), this::checkImage) {
                @Override
                public void syncDirectory(Path synced) throws IOException {
                    if (syncsRename || !synced.equals(directory) || !world().isConverted()) {
                        super.syncDirectory(synced);
                    }
                }
            };
            return images;
        };
        inWorld(seed, syncsRename ? 400 : 2, disk, world -> {
            CrashImages crashes = Objects.requireNonNull(images);
            world.fill();
            crashes.begin();
            assertThat(world.upgrade()).isTrue();
            for (int round = 0; round < 2; round++) {
                world.change(10);
                world.step();
                world.step();
            }
            world.finish();
            for (int flush = 0; flush < (syncsRename ? 1 : 10); flush++) {
                world.change(10);
            }
            assertThat(crashes.steps()).contains(COPYING, "copied all tables");
            assertThat(crashes.steps().contains("punched leaves")).isEqualTo(world.punchesHoles());
        });
    }

    private void checkImage(Path image) throws IOException {
        boolean copying = Files.exists(TablesCopy.folderBeside(LmdbFile.ofEnvironment(image)));
        try (ConversionWorld started = world().startedOn(image)) {
            started.check();
            if (copying || started.random.nextInt(10) == 0) {
                started.finish();
            }
        }
    }

    @Test
    void writesRestartsAndHolesInAnyOrderChangeNoAnswerLaw() {
        forEachSeed(
                3 * SEEDS,
                seed -> inWorld(seed, 1500, world -> {
                    world.fill();
                    assertThat(world.upgrade()).isTrue();
                    for (int step = 0; step < TestSize.of(15, 40); step++) {
                        switch (world.random.nextInt(16)) {
                            case 0 -> world.restart();
                            case 1, 2 -> world.change(20);
                            default -> world.step();
                        }
                        world.check();
                    }
                    world.finish();
                }));
    }

    @Test
    void aRoomyDiskGetsNoHolesAndConvertedRangesCountOnce() {
        List<String> steps = new ArrayList<>();
        RunDisk watched = new RunDisk() {
            @Override
            public void reached(String step) {
                steps.add(step);
            }
        };
        inWorld(1, 1500, directory -> watched, world -> {
            world.freeBytes = ConversionWorld.DISK_BYTES / 2;
            world.fill();
            long before = world.tables.usedBytes();
            assertThat(world.upgrade()).isTrue();
            List<Long> converted = new ArrayList<>();
            while (!world.isConverted()) {
                converted.add(progress().convertedBytes());
                assertThat(world.tables.usedBytes()).isLessThan(before * 3 / 2);
                world.step();
            }
            assertThat(converted).isSorted().anyMatch(bytes -> bytes > before / 2);
            assertThat(steps).contains(COPYING).noneMatch(step -> step.startsWith("punched"));
        });
    }

    private ConversionProgress progress() {
        return Objects.requireNonNull(world().conversion.report().progress());
    }

    @Test
    void withoutHolesTheTreeStaysInUseUntilTheDiskHoldsBoth() {
        inWorld(1, 1500, world -> {
            world.holes = false;
            world.fill();
            world.freeBytes = 3 << 20;
            assertThat(world.upgrade()).isFalse();
            assertThat(progress().waitsFor()).contains("lacks 1 MiB", "Next: free");
            world.change(10);
            world.check();

            world.freeBytes += 1 << 20;
            world.finish();
        });
    }

    @Test
    void aNodeWithoutRecordsStaysInTheTreeWhileItsDiskIsFull() {
        inWorld(1, 20, world -> {
            world.freeBytes = 0;
            assertThat(world.upgrade()).isFalse();

            world.freeBytes = ConversionWorld.SHORT_BYTES;
            assertThat(world.upgrade()).isTrue();
        });
    }

    @Test
    void aConversionThatWaitsForRoomStopsNoFlushes() {
        inWorld(1, 20, world -> {
            world.fill();
            assertThat(world.upgrade()).isTrue();
            world.freeBytes = 0;
            // As in a shortage, each flush is merged down at once.
            world.merger.setPolicy(new MergePolicy(1 << 20, 8 << 20, 1000, 0));
            world.merger.start();
            try {
                for (int flush = 0; flush < 2 * MergePolicy.MOST_RUNS; flush++) {
                    world.change(10);
                    world.merger.wake();
                    await().pollInterval(Duration.ofMillis(5))
                            .until(() -> world.merger.running().isEmpty());
                }
            } finally {
                assertThatCode(world.merger::stop).doesNotThrowAnyException();
            }

            assertThat(world.tables.runs().root().mostRuns()).isLessThan(MergePolicy.MOST_RUNS);
            world.check();
            world.freeBytes = ConversionWorld.SHORT_BYTES;
            world.finish();
        });
    }

    @Test
    void belowTheLevelNothingChangesUntilTheRingAllowsIt() {
        inWorld(1, 100, world -> {
            world.fill();
            assertThat(world.conversion.begin(Feature.RUNS.level() - 1)).isFalse();
            world.step();
            assertThat(world.directory.toFile().list()).containsOnly("data.mdb", "lock.mdb");

            world.conversion.allow();
            assertThat(world.conversion.begin(0)).isTrue();
            world.check();
        });
    }

    @Test
    @Tag("full")
    void theFreePagesOfTheOldFileMakeRoomForTheRuns() {
        inWorld(1, 6000, world -> {
            assumeThat(world.punchesHoles()).as("the file system has holes").isTrue();
            world.fill();
            WriteBatch deletions = new WriteBatch();
            world.keys.stream().skip(300).forEach(key -> deletions.andDelete(Table.DATA, key));
            world.flush(deletions);
            long before = DiskBlocks.allocatedBytes(world.tables.file());
            world.freeBytes = 0;

            assertThat(world.upgrade()).isTrue();
            world.step();

            assertThat(DiskBlocks.allocatedBytes(world.tables.file())).isLessThan(before / 4);
            assertThat(world.tables.sizes().holeBytes()).isGreaterThan(before / 2);
            world.step();
            assertThat(progress().waitsFor()).contains("lacks");
            world.change(100);
            world.freeBytes = ConversionWorld.SHORT_BYTES;
            world.finish();
        });
    }

    @Test
    void aCopyOfLargeTablesHasWhatWasFlushedBetweenItsSteps(@TempDir Path directory) throws IOException {
        try (ConversionWorld world = new ConversionWorld(directory, 1, 3000, RunDisk.REAL)) {
            assertThat(world.upgrade()).isTrue();
            WriteBatch hints = new WriteBatch();
            world.keys.forEach(key -> hints.andPut(Table.HINTS, key, world.value(4000)));
            world.flush(hints);
            LmdbReader early = world.tables.newReader();
            assertThat(early.get(Table.HINTS, world.keys.get(0))).isNotNull();

            assertThat(new TablesCopy(world.tables)
                            .replaceFile(() ->
                                    assertThatCode(() -> world.change(200)).doesNotThrowAnyException()))
                    .isTrue();

            assertThat(world.tables.checkpoint()).as("flushes").isGreaterThan(3);
            world.check();
            world.flush(new WriteBatch().andDelete(Table.HINTS, world.keys.get(0)));
            assertThat(early.get(Table.HINTS, world.keys.get(0))).isNull();
        }
    }

    @Test
    void aFileOfFreePagesIsReplacedWithoutAnOldTreeToo(@TempDir Path directory) throws IOException {
        try (ConversionWorld world = new ConversionWorld(directory, 1, 40, RunDisk.REAL)) {
            WriteBatch deletions = new WriteBatch();
            for (Bytes key : world.keys) {
                world.flush(WriteBatch.put(Table.DATA, key, world.value(1 << 20)));
                deletions.andDelete(Table.DATA, key);
            }
            world.flush(deletions);
            assertThat(world.upgrade()).isTrue();

            world.step();

            assertThat(world.tables.sizes().reusableBytes()).isLessThan(2 << 20);
            world.check();
        }
    }

    @Test
    void aDamagedKeyDoesNotPassForTheEndOfItsRange() {
        inWorld(1, 0, world -> {
            WriteBatch batch = new WriteBatch();
            List.of(
                            "0 the first key.",
                            "1 a damaged key.",
                            "2 the third key.",
                            "3 the fourth key",
                            "4 the fifth key.",
                            "5 the sixth key.",
                            "6 seventh key...",
                            "7 the eighth key")
                    .forEach(key -> batch.andPut(Table.DATA, Bytes.utf8(key), world.value(9)));
            world.flush(batch);
            try (RandomAccessFile file =
                    new RandomAccessFile(world.tables.file().toFile(), "rw")) {
                byte[] start = new byte[2 << 20];
                file.readFully(start);
                file.seek(new String(start, StandardCharsets.ISO_8859_1).indexOf("1 a damaged key."));
                file.write(0xff);
            }

            assertThatThrownBy(world::finish)
                    .isInstanceOf(CorruptStorageException.class)
                    .hasMessageContaining("out of order");
        });
    }
}
