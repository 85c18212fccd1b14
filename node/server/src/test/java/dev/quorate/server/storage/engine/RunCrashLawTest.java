package dev.quorate.server.storage.engine;

import static dev.quorate.core.Seeds.forEachSeed;
import static dev.quorate.core.Seeds.runsAllSeeds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.TestSize;
import dev.quorate.server.storage.runs.Merge;
import dev.quorate.server.storage.runs.MergingCursor;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.runs.Run;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.storage.runs.RunFolder;
import dev.quorate.server.storage.runs.RunRange;
import dev.quorate.server.storage.runs.RunStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No crash in a flush or a merge loses a write or brings back a deleted value, and the test would notice if one did. */
class RunCrashLawTest {
    private static final int SEEDS = Integer.getInteger("runs.seeds", 4);
    private static final int SEEDS_TO_NOTICE = 30;
    private static final int STEPS = 50;

    /** Each breaks the rule in its name. RunStoreTest has the one against R6. */
    enum Mistake {
        R1_FILE_NOT_SYNCED("a loss of power"),
        R1_DIRECTORY_NOT_SYNCED("is missing"),
        R1_PARENT_NOT_SYNCED("is missing"),
        R1_INPUTS_DELETED_FIRST("is missing"),
        R2_LEAVES_BEFORE_THE_RUN("table MERKLE"),
        R2_HINTS_AFTER_THE_RUN("table HINTS"),
        R3_SWAP_IN_TWO_TRANSACTIONS("table DATA"),
        R4_OUTPUT_COUNTS_AS_NEWEST("table DATA"),
        R4_OLDEST_STAYS_ABOVE("table DATA"),
        R5_MARKERS_ALWAYS_DROPPED("table DATA"),
        R8_VALUE_FILE_COUNTS_AS_OLDEST_INPUT("table DATA");

        final String symptom;

        Mistake(String symptom) {
            this.symptom = symptom;
        }
    }

    @Test
    @Tag("full")
    void everyCrashLeavesExactlyOneCheckpointLaw() {
        Set<String> steps = new TreeSet<>();
        Set<Integer> depths = new TreeSet<>();
        forEachSeed(SEEDS, seed -> {
            try (RunWorld world = new RunWorld(seed)) {
                world.run(TestSize.of(STEPS / 2, STEPS));
                steps.addAll(world.images.steps());
                world.tables
                        .runs()
                        .root()
                        .ranges()
                        .forEach(range -> depths.add(range.id().depth()));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
        if (runsAllSeeds()) {
            assertThat(steps).contains("written", "files synced", "directory synced", "committed", "deleted");
            assertThat(depths).contains(0, 1, 2);
        }
    }

    @Test
    void aFlushOrMergeThatFailsLeavesNoFileAndChangesNothing() throws IOException {
        AtomicBoolean broken = new AtomicBoolean();
        try (RunWorld world = new RunWorld(1, disk -> new Forwarding(disk) {
            @Override
            public void syncDirectory(Path directory) throws IOException {
                if (broken.get()) {
                    throw new IOException("broken");
                }
                super.syncDirectory(directory);
            }
        })) {
            for (int i = 0; i < 3; i++) {
                world.flush();
            }
            RunRange before = world.tables.runs().root();
            broken.set(true);

            assertThatThrownBy(() -> world.merge(new Merge(before, before.runs(), true)))
                    .hasMessage("broken");
            assertThatThrownBy(world::flush).hasMessage("broken");

            assertThat(world.tables.runs().root()).isSameAs(before);
            assertThat(world.directory.resolve(RunFolder.NAME).toFile().list()).hasSameSizeAs(before.allListed());
            world.check(world.tables);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void theLawNoticesMistake(Mistake mistake) {
        assertThatThrownBy(() -> {
                    for (long seed = 1; seed <= SEEDS_TO_NOTICE; seed++) {
                        try (RunWorld world = new MistakenWorld(seed, mistake)) {
                            world.run(STEPS);
                        }
                    }
                })
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(mistake.symptom);
    }

    private static class Forwarding implements RunDisk {
        private final RunDisk disk;

        Forwarding(RunDisk disk) {
            this.disk = disk;
        }

        @Override
        public void syncFile(Path file, Runnable sync) {
            disk.syncFile(file, sync);
        }

        @Override
        public void syncDirectory(Path directory) throws IOException {
            disk.syncDirectory(directory);
        }

        @Override
        public void delete(Path file) throws IOException {
            disk.delete(file);
        }

        @Override
        public void reached(String step) {
            disk.reached(step);
        }
    }

    private static final class MistakenWorld extends RunWorld {
        private final Mistake mistake;

        MistakenWorld(long seed, Mistake mistake) throws IOException {
            super(seed, disk -> forgetful(disk, mistake));
            this.mistake = mistake;
        }

        private static RunDisk forgetful(RunDisk disk, Mistake mistake) {
            return new Forwarding(disk) {
                @Override
                public void syncFile(Path file, Runnable sync) {
                    if (mistake != Mistake.R1_FILE_NOT_SYNCED) {
                        super.syncFile(file, sync);
                    }
                }

                @Override
                public void syncDirectory(Path directory) throws IOException {
                    if (mistake
                            != (directory.endsWith(RunFolder.NAME)
                                    ? Mistake.R1_DIRECTORY_NOT_SYNCED
                                    : Mistake.R1_PARENT_NOT_SYNCED)) {
                        super.syncDirectory(directory);
                    }
                }
            };
        }

        @Override
        void write(RunFlush flush) throws IOException {
            switch (mistake) {
                case R2_LEAVES_BEFORE_THE_RUN -> {
                    tables.commit(changesOf(Table.MERKLE, flush));
                    writeWith(Table.HINTS, flush);
                }
                case R2_HINTS_AFTER_THE_RUN -> {
                    writeWith(Table.MERKLE, flush);
                    tables.commit(changesOf(Table.HINTS, flush));
                }
                default -> super.write(flush);
            }
        }

        private void writeWith(Table only, RunFlush flush) throws IOException {
            tables.runs()
                    .flush(
                            flush.records(),
                            flush.checkpoint(),
                            Pace.FULL_SPEED,
                            (removed, added) ->
                                    tables.commitRuns(removed, added, changesOf(only, flush), flush.checkpoint()));
        }

        private long lsnOf(Merge merge) {
            if (merge.isOfValues() && mistake == Mistake.R8_VALUE_FILE_COUNTS_AS_OLDEST_INPUT) {
                return merge.inputs().get(merge.inputs().size() - 1).info().lsn();
            }
            return !merge.isOfValues() && mistake == Mistake.R4_OUTPUT_COUNTS_AS_NEWEST
                    ? tables.checkpoint() + 1
                    : merge.outputLsn();
        }

        private static List<TableMutation> changesOf(Table table, RunFlush flush) {
            return flush.otherChanges().stream()
                    .filter(change -> change.table() == table)
                    .toList();
        }

        @Override
        void merge(Merge merge) throws IOException {
            RunStore store = tables.runs();
            List<Run> inputs = mistake == Mistake.R4_OLDEST_STAYS_ABOVE && merge.intoQuarters()
                    ? merge.inputs().subList(0, 1)
                    : merge.inputs();
            List<Run> outputs = store.write(
                    MergingCursor.over(inputs, store.unprotectedReader(), KeyHash.LOWEST, KeyHash.HIGHEST),
                    merge.outputDepth(),
                    lsnOf(merge),
                    range -> mistake == Mistake.R5_MARKERS_ALWAYS_DROPPED || merge.hasNothingOlder(range),
                    Pace.FULL_SPEED);
            if (mistake == Mistake.R1_INPUTS_DELETED_FIRST) {
                store.disk().delete(store.file(inputs.get(0).info().id()));
            }
            if (mistake == Mistake.R3_SWAP_IN_TWO_TRANSACTIONS) {
                store.replace(inputs, List.of());
                inputs = List.of();
            }
            store.replace(inputs, outputs);
        }
    }
}
