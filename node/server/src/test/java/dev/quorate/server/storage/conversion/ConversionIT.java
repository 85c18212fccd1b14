package dev.quorate.server.storage.conversion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.storage.FastDirectory;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.TestLoop;
import dev.quorate.server.storage.engine.EngineAccess;
import dev.quorate.server.storage.engine.LmdbStorage;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The conversion on a small file system that really fills up. Needs root, to mount it. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ConversionIT {
    private static final int MIB = 1 << 20;
    private static final int DISK_MIB = Integer.getInteger("conversion.diskMiB", 192);
    private static final int VALUE_BYTES = Integer.getInteger("conversion.valueBytes", 1000);

    /** Those of the records that change during the conversion. */
    private static final int HOT_KEYS = 500;

    @TempDir
    Path mount;

    private final TestLoop loop = new TestLoop();
    private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();

    private void mount(int mib) throws IOException, InterruptedException {
        assumeThat(succeeds("mount", "-t", "tmpfs", "-o", "size=" + mib + "m,mode=700", "tmpfs", mount.toString()))
                .as("a tmpfs can be mounted (needs root)")
                .isTrue();
    }

    @AfterEach
    void unmount() throws IOException, InterruptedException {
        loop.close();
        var unused = succeeds("umount", "-l", mount.toString());
    }

    @Test
    void aDiskThatIs85PercentFullNeedsAtMostATenthMore() throws IOException, InterruptedException {
        mount(DISK_MIB);
        LongAccumulator peak = new LongAccumulator(Math::max, 0);
        RunDisk measured = atEachStep(() -> peak.accumulate(usedBytes()));
        LmdbStorage storage = open(measured);
        try {
            int keys = load(storage);
            long before = usedBytes();
            int[] versions = new int[keys];
            storage.allowRuns();
            serveUntil(storage, versions, tables -> tables.runs().root().fileBytes() > before / 5);
            EngineAccess.halt(storage);
            storage = open(measured);
            serveUntil(storage, versions, LmdbTables::isTreeEmpty);
            for (int number = 0; number < keys; number += 1 + number / HOT_KEYS % 7) {
                assertHas(storage, number, versions[number]);
            }
            double percent = DISK_MIB * (MIB / 100.0);
            System.out.printf(
                    "%d records of %d B took %.1f %% of the disk before the conversion, at most %.1f %% during it, and %.1f %% after it%n",
                    keys, VALUE_BYTES, before / percent, peak.get() / percent, usedBytes() / percent);
            assertThat((peak.get() - before) / percent).isLessThanOrEqualTo(10);
            assertThat(fatal).isNotDone();
        } finally {
            storage.close();
        }
    }

    /** Straight into the tree, which is quicker than through the log. */
    private int load(LmdbStorage storage) throws IOException {
        int keys = 0;
        while (usedBytes() < 0.85 * DISK_MIB * MIB) {
            WriteBatch batch = new WriteBatch();
            for (int left = Math.min(HOT_KEYS, MIB / VALUE_BYTES); left > 0; left--, keys++) {
                batch.andPut(Table.DATA, key(keys), value(keys, 0));
            }
            EngineAccess.tablesOf(storage).commit(batch.changes(), null);
        }
        return keys;
    }

    /** Each hot key is replaced and then deleted, so a slow conversion does not mean more data. */
    private void serveUntil(LmdbStorage storage, int[] versions, Predicate<LmdbTables> done) {
        SplittableRandom random = new SplittableRandom(1);
        await().pollInterval(Duration.ofMillis(2)).pollInSameThread().until(() -> {
            int hot = random.nextInt(HOT_KEYS);
            if (versions[hot] < 2) {
                WriteBatch batch = ++versions[hot] == 1
                        ? WriteBatch.put(Table.DATA, key(hot), value(hot, 1))
                        : new WriteBatch().andDelete(Table.DATA, key(hot));
                loop.await(loop.<CompletionStage<Storage.Durable>>call(() -> storage.commit(batch)));
            }
            random.ints(5, 0, versions.length).forEach(number -> assertHas(storage, number, versions[number]));
            assertThat(fatal).isNotDone();
            assertThat(EngineAccess.roomOf(storage).shortage())
                    .as("why puts are refused")
                    .isNull();
            return done.test(EngineAccess.tablesOf(storage));
        });
    }

    private void assertHas(LmdbStorage storage, int number, int version) {
        Bytes found =
                loop.await(loop.<CompletionStage<@Nullable Bytes>>call(() -> storage.get(Table.DATA, key(number))));
        assertThat(found).as("key %d", number).isEqualTo(version == 2 ? null : value(number, version));
    }

    @Test
    void aDiskThatFillsUpAtAnyStepLosesNothing() throws IOException, InterruptedException {
        mount(8);
        int step = 0;
        while (convertWithFullDiskFrom(step)) {
            step++;
        }
        assertThat(step).as("steps").isGreaterThan(20);
    }

    /** LMDB reports a write of which only a part fits as an error of the disk. */
    @Test
    void aCopyOfTheTablesThatFitsOnlyInPartIsTriedAgain() throws IOException, InterruptedException {
        mount(8);
        try (ConversionWorld world = new ConversionWorld(mount, 1, 400, RunDisk.REAL)) {
            world.freeBytes = ConversionWorld.DISK_BYTES;
            world.fill();
            world.tables.setAside(3 * MIB);
            Files.write(mount.resolve("ballast"), new byte[(int) (6 * MIB - usedBytes())]);
            assertThat(world.upgrade()).isTrue();
            for (int step = 0; step < 40; step++) {
                world.step();
            }
            assertThat(world.isConverted()).isFalse();
            assertThat(world.tables.sizes().holeBytes())
                    .as("punched after the failure")
                    .isGreaterThan(100_000);

            Files.delete(mount.resolve("ballast"));
            world.finish();
        }
    }

    /** The disk claims to have room, as with a quota. Returns false if the conversion has fewer steps. */
    private boolean convertWithFullDiskFrom(int step) throws IOException {
        Path ballast = mount.resolve("ballast");
        AtomicInteger steps = new AtomicInteger();
        RunDisk filling = atEachStep(() -> {
            if (steps.getAndIncrement() == step) {
                assertThatThrownBy(() -> Files.write(ballast, new byte[8 * MIB]))
                        .isInstanceOf(IOException.class);
            }
        });
        Path directory = Files.createDirectory(mount.resolve("lmdb"));
        try (ConversionWorld world = new ConversionWorld(directory, 1, 400, filling)) {
            world.fill();
            for (int whileFull = 0; whileFull < 3 && !world.isConverted(); whileFull += Files.exists(ballast) ? 1 : 0) {
                filling.reached("between steps");
                try {
                    if (world.upgrade()) {
                        world.step();
                    }
                } catch (IOException | RuntimeException failure) {
                    if (world.tables.lackOfRoom(failure) == null) {
                        throw failure;
                    }
                }
            }
            world.check();
            boolean filled = Files.deleteIfExists(ballast);
            steps.set(step + 1);
            world.change(10);
            world.finish();
            world.restart();
            world.check();
            return filled;
        } finally {
            FastDirectory.delete(directory);
        }
    }

    private static RunDisk atEachStep(Runnable task) {
        return new RunDisk() {
            @Override
            public void syncFile(Path file, Runnable sync) {
                task.run();
                sync.run();
            }

            @Override
            public void reached(String step) {
                task.run();
            }
        };
    }

    private long usedBytes() {
        return mount.toFile().getTotalSpace() - mount.toFile().getUsableSpace();
    }

    private static Bytes key(int number) {
        return new KeyHash(new SplittableRandom(number).nextLong(), number).toBytes();
    }

    private static Bytes value(int number, int version) {
        byte[] bytes = new byte[VALUE_BYTES];
        new SplittableRandom(2L * number + version).nextBytes(bytes);
        return Bytes.owning(bytes);
    }

    private LmdbStorage open(RunDisk disk) throws IOException {
        StorageConfig config = new StorageConfig(
                mount.resolve("data"),
                MIB,
                256 << 10,
                256 << 10,
                Duration.ofMillis(100),
                0,
                0,
                5,
                StorageConfig.ReadMode.POOL,
                2,
                Patience.LIMIT,
                0);
        return EngineAccess.open(config, loop, (what, cause) -> fatal.complete(cause), disk);
    }

    private static boolean succeeds(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }
}
