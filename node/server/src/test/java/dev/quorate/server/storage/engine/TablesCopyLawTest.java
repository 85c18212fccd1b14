package dev.quorate.server.storage.engine;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.server.storage.lmdb.TablesCopy;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.runs.RunDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replacing {@code data.mdb} by a copy changes no answer, wherever a crash stops it (rules.md U4). */
class TablesCopyLawTest {
    @Test
    @Tag("full")
    void aKillOrALossOfPowerAtAnyStepLosesNothingLaw() {
        forEachSeed(2, seed -> copyAmidFlushes(seed, true));
    }

    @Test
    @Tag("full")
    void theLawNoticesARenameThatIsNotSynced() {
        assertThatThrownBy(() -> copyAmidFlushes(1, false)).hasMessageContaining("after a loss of power");
    }

    private static void copyAmidFlushes(long seed, boolean syncsRename) {
        AtomicBoolean skipsSync = new AtomicBoolean();
        UnaryOperator<RunDisk> faults = disk -> new RunDisk() {
            @Override
            public void syncFile(Path file, Runnable sync) {
                disk.syncFile(file, sync);
            }

            @Override
            public void syncDirectory(Path directory) throws IOException {
                if (!skipsSync.get()) {
                    disk.syncDirectory(directory);
                }
            }

            @Override
            public void delete(Path file) throws IOException {
                disk.delete(file);
            }

            @Override
            public void reached(String step) {
                disk.reached(step);
            }
        };
        try (RunWorld world = new RunWorld(seed, faults)) {
            world.run(5);
            world.flush();
            skipsSync.set(!syncsRename);
            assertThat(new TablesCopy(world.tables).replaceFile(Pace.FULL_SPEED))
                    .isTrue();
            skipsSync.set(false);
            for (int flush = 0; flush < 4; flush++) {
                world.flush();
            }
            assertThat(world.images.steps()).contains("copied a part of the tables", "copied all tables");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
