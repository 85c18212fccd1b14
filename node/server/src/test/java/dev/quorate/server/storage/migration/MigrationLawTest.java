package dev.quorate.server.storage.migration;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.proto.peer.v1.JoinResponse;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.log.DiskLogFiles;
import dev.quorate.server.storage.Ballast;
import dev.quorate.server.storage.CrashImages;
import dev.quorate.server.storage.FastDirectory;
import dev.quorate.server.storage.LmdbLayout;
import dev.quorate.server.storage.MigrationRefusedException;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.TestLoop;
import dev.quorate.server.storage.engine.EngineAccess;
import dev.quorate.server.storage.engine.LmdbStorage;
import dev.quorate.server.storage.lmdb.RawTransactions;
import dev.quorate.server.storage.lmdb.TreePages.PageNode;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.system.JoinedFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A migration loses no record wherever it stops, and changes nothing unless it may and can reach its end (rules.md U2 and U3). */
class MigrationLawTest {
    private static final int SEEDS = Integer.getInteger("migration.seeds", 1);
    private static final int OLDEST = Feature.OLDEST_LEVEL;
    private static final int LATEST = Feature.LATEST_LEVEL;
    private static final int OLD = OLDEST - 1;

    private Path folder;
    private int directories;

    private interface SeedTask {
        void run(long seed) throws IOException, InterruptedException;
    }

    @BeforeEach
    void create() throws IOException {
        folder = FastDirectory.create("quorate-migration-");
    }

    @AfterEach
    void delete() throws IOException {
        FastDirectory.delete(folder);
    }

    private Path next() {
        return folder.resolve("data-" + directories++);
    }

    private static void forSeeds(int count, SeedTask task) {
        forEachSeed(count, seed -> {
            try {
                task.run(seed);
            } catch (IOException | InterruptedException failure) {
                throw new AssertionError(failure);
            }
        });
    }

    private static void migrate(Path directory, RunDisk disk) throws IOException {
        migrate(OldDirectory.config(directory, LATEST), disk);
    }

    private static void migrate(StorageConfig config, RunDisk disk) throws IOException {
        new Migration(config, new DiskLogFiles(config.directory().resolve("log")), disk).runIfNeeded(() -> {});
    }

    @ParameterizedTest
    @EnumSource
    void everyRecordSurvivesLaw(OldDirectory.Shape shape) {
        forSeeds(3 * SEEDS, seed -> {
            OldDirectory old = OldDirectory.atLevel(next(), seed, shape, OLD);
            // Small memory tables make small ranges, and so runs of a greater depth.
            migrate(OldDirectory.config(old.path, LATEST, seed % 2 == 0 ? 32 << 20 : 2 << 10), RunDisk.REAL);

            assertThat(old.startAndCheck(old.path, 0))
                    .as("without a further permission")
                    .isEqualTo(LATEST);
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aKillOrALossOfPowerAtAnyStepLosesNothingLaw(OldDirectory.Shape shape) {
        forSeeds(SEEDS, seed -> withCrashes(seed, shape, ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {".run", "runs", "lmdb"})
    @Tag("full")
    void theLawNoticesAMissingSync(String ofName) {
        assertThatThrownBy(() -> forSeeds(10, seed -> withCrashes(seed, OldDirectory.Shape.TREE, ofName)))
                .hasStackTraceContaining("after a loss of power");
    }

    /** @param unsynced the end of the names whose syncs have no effect; empty for none */
    private void withCrashes(long seed, OldDirectory.Shape shape, String unsynced)
            throws IOException, InterruptedException {
        OldDirectory old = OldDirectory.atLevel(next(), seed, shape, OLD);
        Map<Path, Bytes> before = OldDirectory.filesOf(old.path);
        CrashImages.ImageCheck check = image -> {
            if (OldDirectory.formatOf(image) != LATEST) {
                assertThat(OldDirectory.filesOf(image).entrySet().containsAll(before.entrySet()))
                        .as("the earlier release finds its files")
                        .isTrue();
            }
            assertThat(old.startAndCheck(image, LATEST)).isEqualTo(LATEST);
        };
        CrashImages images = new CrashImages(old.path, new SplittableRandom(seed), check) {
            @Override
            public void syncFile(Path file, Runnable sync) {
                if (isSynced(file)) {
                    super.syncFile(file, sync);
                }
            }

            @Override
            public void syncDirectory(Path directory) throws IOException {
                if (isSynced(directory)) {
                    super.syncDirectory(directory);
                }
            }

            private boolean isSynced(Path path) {
                return unsynced.isEmpty() || !path.toString().endsWith(unsynced);
            }
        };
        images.begin();

        migrate(old.path, images);

        assertThat(images.steps())
                .contains(shape == OldDirectory.Shape.RUNS ? "raised the format" : "copied the tables");
        images.reached("ended");
        images.losePower();
        assertThat(OldDirectory.formatOf(old.path))
                .as("the format after a loss of power at the end")
                .isEqualTo(LATEST);
    }

    /** Runs a task at one of the steps of a migration. */
    private static final class AtStep implements RunDisk {
        private final Runnable task;
        private int stepsLeft;

        AtStep(int step, Runnable task) {
            this.stepsLeft = step;
            this.task = task;
        }

        boolean wasReached() {
            return stepsLeft < 0;
        }

        @Override
        public void reached(String step) {
            if (stepsLeft-- == 0) {
                task.run();
            }
        }

        @Override
        public void syncFile(Path file, Runnable sync) {
            reached("written");
            sync.run();
        }

        @Override
        public void syncDirectory(Path directory) {
            reached("files synced");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"TREE", "HALF_CONVERTED"})
    @Tag("full")
    void aFailedWriteAtAnyStepLeavesTheOldOrTheNewDirectory(OldDirectory.Shape shape) throws Exception {
        for (int step = 0; ; step++) {
            OldDirectory old = OldDirectory.atLevel(next(), 1, shape, OLD);
            Map<Path, Bytes> before = OldDirectory.filesOf(old.path);
            AtStep disk = new AtStep(step, () -> {
                throw new UncheckedIOException(new IOException("broken"));
            });

            Throwable failure = catchThrowable(() -> migrate(old.path, disk));

            if (!disk.wasReached()) {
                assertThat(step).isGreaterThan(5);
                return;
            }
            assertThat(failure).hasMessageContaining("broken");
            if (OldDirectory.formatOf(old.path) != LATEST) {
                assertUnchanged(old.path, before);
            }
            old.startAndCheck(old.path, LATEST);
            FastDirectory.delete(old.path);
        }
    }

    /** The disk has had room at the check, as under a quota. */
    @ParameterizedTest
    @EnumSource(names = {"TREE", "HALF_CONVERTED"})
    @Tag("full")
    void aDiskThatFillsAtAnyStepLeavesTheOldOrTheNewDirectory(OldDirectory.Shape shape) throws Exception {
        try (Ballast disk = Ballast.onNewDisk(folder.resolve("disk"), 24)) {
            int refusals = 0;
            for (int step = 0; ; step++) {
                OldDirectory old = OldDirectory.atLevel(disk.mount().resolve("data"), 1, shape, OLD);
                Map<Path, Bytes> before = OldDirectory.filesOf(old.path);
                AtStep filling = new AtStep(
                        step, () -> assertThatCode(() -> disk.leave(0)).doesNotThrowAnyException());

                Throwable failure = catchThrowable(() -> migrate(old.path, filling));

                if (!filling.wasReached()) {
                    assertThat(refusals).isGreaterThan(3);
                    return;
                }
                if (failure != null) {
                    refusals++;
                    assertThat(failure)
                            .as("step %d", step)
                            .isInstanceOf(MigrationRefusedException.class)
                            .hasMessageContainingAll("the migration needs", "Nothing was changed", "Next: free");
                    assertUnchanged(old.path, before);
                }
                disk.remove();
                old.startAndCheck(old.path, LATEST);
                FastDirectory.delete(old.path);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"TREE", "HALF_CONVERTED", "CONVERTED"})
    @Tag("full")
    void aShortDiskIsRefusedAndTheRoomThatItNamesSuffices(OldDirectory.Shape shape) throws Exception {
        try (Ballast disk = Ballast.onNewDisk(folder.resolve("disk"), 24)) {
            OldDirectory old = OldDirectory.atLevel(disk.mount().resolve("data"), 1, shape, OLD);
            Map<Path, Bytes> before = OldDirectory.filesOf(old.path);
            disk.leave(0);

            Throwable refusal = catchThrowable(() -> old.startAndCheck(old.path, LATEST));

            assertThat(refusal).isInstanceOf(MigrationRefusedException.class);
            assertUnchanged(old.path, before);
            Matcher needed = Pattern.compile("needs (\\d+) MiB of free space in .*, which has 0 MiB")
                    .matcher(String.valueOf(refusal.getMessage()));
            assertThat(needed.find()).as("%s", refusal).isTrue();
            disk.leave(Long.parseLong(needed.group(1)) << 20);
            old.startAndCheck(old.path, LATEST);
        }
    }

    /** The last case is how the next release meets a migrated cluster that was not upgraded. */
    @ParameterizedTest
    @CsvSource({"TREE, 6, 0", "TREE, 6, 11", "HALF_CONVERTED, 10, 13", "RUNS, 10, 0", "RUNS, 11, 0"})
    void anOlderRingIsRefusedWithoutThePermission(OldDirectory.Shape shape, int format, int migrateTo)
            throws Exception {
        int level = Math.min(format, OLD);
        OldDirectory old = new OldDirectory(next(), 1, shape, format, OldDirectory.ring(level), new WriteBatch());

        assertRefused(old, migrateTo, level);
    }

    private static void assertRefused(OldDirectory old, int migrateTo, int level) throws IOException {
        Map<Path, Bytes> before = OldDirectory.filesOf(old.path);
        assertThatThrownBy(() -> old.startAndCheck(old.path, migrateTo))
                .isInstanceOf(MigrationRefusedException.class)
                .hasMessageContainingAll(
                        old.path + " has level " + level + ",", "Next: install 1.4.0", "storage.migrateTo: " + LATEST);
        assertUnchanged(old.path, before);
    }

    private static void assertUnchanged(Path directory, Map<Path, Bytes> before) throws IOException {
        Map<Path, Bytes> now = OldDirectory.filesOf(directory);
        assertThat(now.keySet())
                .isEqualTo(before.keySet())
                .allMatch(file -> Objects.equals(now.get(file), before.get(file)), "is unchanged");
    }

    /** The permission is given, and must not cut such a node off from its peers. */
    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aRingOfTheOldestLevelInTheLogGetsThatFormat(OldDirectory.Shape shape) throws Exception {
        for (int migrateTo : List.of(0, LATEST)) {
            OldDirectory old = new OldDirectory(
                    next(),
                    1,
                    shape,
                    shape == OldDirectory.Shape.TREE ? 1 : OLD,
                    OldDirectory.ring(OLD),
                    OldDirectory.ring(OLDEST));

            assertThat(old.startAndCheck(old.path, migrateTo)).isEqualTo(OLDEST);
            assertThat(old.startAndCheck(old.path, 0)).as("after another kill").isEqualTo(OLDEST);
        }
    }

    @Test
    void theRingOfTheAdmissionCounts() throws Exception {
        OldDirectory old = new OldDirectory(next(), 1, OldDirectory.Shape.TREE, 1, new WriteBatch(), new WriteBatch());
        assertRefused(old, 0, 1);

        writeJoined(old.path, OLD);
        assertRefused(old, 0, OLD);

        writeJoined(old.path, OLDEST);
        assertThat(old.startAndCheck(old.path, 0)).isEqualTo(OLDEST);
    }

    private static void writeJoined(Path directory, int level) throws IOException {
        JoinedFile.SETTINGS.write(
                directory,
                JoinResponse.newBuilder()
                        .setNode(300)
                        .setRing(ByteString.copyFrom(
                                OldDirectory.ringBytes(level).unsafeArray()))
                        .setClusterName("any")
                        .build()
                        .toByteArray());
    }

    /** The cluster may have chosen another ring, and would then have two levels under one version. */
    @Test
    void aVoteForTheUpgradeDoesNotCount() throws Exception {
        WriteBatch vote = WriteBatch.put(
                Table.META,
                Bytes.utf8("ring-accepted"),
                Bytes.owning(new byte[16]).concat(OldDirectory.ringBytes(OLDEST)));

        assertRefused(new OldDirectory(next(), 1, OldDirectory.Shape.RUNS, OLD, OldDirectory.ring(OLD), vote), 0, OLD);
    }

    @Test
    void aDirectoryWithoutAnyWriteCountsAsNew() throws Exception {
        Path directory = next();
        try (TestLoop loop = new TestLoop()) {
            EngineAccess.halt(OldDirectory.open(OldDirectory.config(directory, 0), loop));
            RawTransactions.writeOldTree(directory.resolve("lmdb"), 1, List.of(), List.of());

            LmdbStorage storage = OldDirectory.open(OldDirectory.config(directory, LATEST), loop);

            assertThat(storage.format()).isEqualTo(OLDEST);
            storage.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"TREE", "RUNS"})
    void theMarkOfSeveralLoopsStays(OldDirectory.Shape shape) throws Exception {
        OldDirectory old = new OldDirectory(next(), 1, shape, 1000 + OLD, OldDirectory.ring(OLD), new WriteBatch());
        try (TestLoop loop = new TestLoop()) {
            LmdbStorage storage = OldDirectory.open(OldDirectory.config(old.path, LATEST), loop);

            assertThat(storage.format()).isEqualTo(LATEST);
            assertThat(storage.hadSeveralLoops()).isTrue();
            storage.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "page", "large value"})
    void damageIsReportedAndChangesNothing(String part) throws Exception {
        OldDirectory old = OldDirectory.atLevel(next(), 1, OldDirectory.Shape.TREE, OLD);
        List<OldDirectory.OldLeaf> leaves = old.leaves();
        OldDirectory.OldLeaf leaf = leaves.get(leaves.size() / 2);
        switch (part) {
            case "key" ->
                old.overwrite(
                        leaf.page(), leaf.entries().get(0).offset() + LmdbLayout.NODE_HEADER_BYTES, new byte[] {-1, -1
                        });
            case "page" -> old.overwrite(leaf.page(), 0, new byte[100]);
            default ->
                old.overwrite(
                        leaves.stream()
                                .flatMap(each -> each.entries().stream())
                                .filter(PageNode::overflows)
                                .findFirst()
                                .orElseThrow()
                                .firstOverflowPage(),
                        0,
                        new byte[100]);
        }
        Map<Path, Bytes> before = OldDirectory.filesOf(old.path);

        assertThatThrownBy(() -> old.startAndCheck(old.path, LATEST))
                .isInstanceOf(CorruptStorageException.class)
                .hasMessageContainingAll("data.mdb is damaged", "among its records", "Next: ", "has changed nothing");
        assertUnchanged(old.path, before);
    }
}
