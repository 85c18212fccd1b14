package dev.quorate.server.app;

import static dev.quorate.core.Seeds.forEachSeed;

import dev.quorate.server.FileDamage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whichever file of a data directory is zeroed, flipped or shortened, the node gives right answers, or names a problem whose advice works. It never gives a
 * wrong answer, never lacks a key without a report, and never hangs. {@code -Ddamage.directories=30} makes it a long run.
 */
class DamagedDirectoryLawTest {
    private static final int SEEDS = Integer.getInteger("damage.directories", 1);

    @TempDir
    Path folder;

    /** One seed damages each file in one way, and three seeds in all. */
    @Test
    @Tag("full")
    void theOnlyNodeLosesNothingWithoutAReportLaw() {
        forEachSeed(3 * SEEDS, seed -> run(1, seed));
    }

    /** A recovery takes longer than a start, so this has fewer seeds. */
    @Test
    @Tag("full")
    void oneOfThreeNodesLosesNothingLaw() {
        forEachSeed(SEEDS, seed -> run(3, seed));
    }

    private void run(int nodes, long seed) {
        List<FileDamage> ways = List.of(FileDamage.values());
        try (DamagedDirectory world =
                new DamagedDirectory(Files.createDirectory(folder.resolve("seed" + seed)), nodes, seed)) {
            for (DamagedDirectory.FileKind kind : DamagedDirectory.FileKind.values()) {
                world.survive(kind, ways.get((int) ((seed + kind.ordinal()) % ways.size())));
            }
        } catch (Exception failure) {
            throw new AssertionError(failure);
        }
    }
}
