package dev.quorate.integration.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.Quick;
import dev.quorate.integration.process.ClassArchive;
import dev.quorate.integration.process.DevPorts;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.testing.Patience;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link ReadmeCommands} in order, in an empty folder, with the launchers and jars of this build. */
@ExtendWith(DevPorts.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ReadmeIT {
    private static final Path REPOSITORY = Path.of(System.getProperty("repository"));

    /** The jars exist, so the launcher need not build them, and it starts no job for class archives. */
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "KVCTL_BUILD",
            "never",
            "KVNODE_BUILD",
            "never",
            "KVNODE_HEAP",
            "192m",
            "KVCTL_TIMEOUT",
            "30s",
            "KVCTL_OPTS",
            Programs.LAUNCHER_OPTIONS);

    private static final int BLOCKS_UNTIL_THE_RESTART = 3;

    @TempDir
    private static Path folder;

    private static int blocksRun;

    @BeforeAll
    static void linkTheLauncher() throws Exception {
        assertThat(REPOSITORY.resolve("cli/target/kvctl.classpath"))
                .as("class path from './mvnw package'; run this test with 'verify'")
                .exists();
        Files.createSymbolicLink(folder.resolve("kvctl"), REPOSITORY.resolve("kvctl"));
    }

    @AfterAll
    static void nothingIsLeftRunning() throws Exception {
        Path kvctl = folder.resolve("kvctl");
        if (Files.isSymbolicLink(kvctl)) {
            Programs.run(List.of("./kvctl", "dev", "down", "--wipe"), ENVIRONMENT, folder, Patience.LIMIT);
            Files.delete(kvctl);
        }
    }

    @Test
    @Quick
    @Order(1)
    void aNodeIsKilledAndCatchesUpAfterItsRestart() throws Exception {
        assertThat(runUntil(BLOCKS_UNTIL_THE_RESTART).steps())
                .extracting(ReadmeCommands.Step::command)
                .containsSubsequence("./kvctl dev kill 2", "./kvctl dev start 2", "./kvctl hints wait");
    }

    /** Goes on where the first test has ended, or else begins at the top. */
    @Test
    @Order(2)
    void everyOtherCommandDoesWhatTheReadmeShows() throws Exception {
        ClassArchive.makeThoseOfTheLaunchers();

        assertThat(runUntil(Integer.MAX_VALUE).steps()).hasSizeGreaterThan(10);
    }

    private static ReadmeCommands runUntil(int blockExclusive) throws Exception {
        ReadmeCommands commands = ReadmeCommands.ofBlocks(blocksRun, blockExclusive);
        blocksRun = blockExclusive;

        Ended shell = Programs.run(
                List.of("sh", "-c", commands.script("./kvctl")), ENVIRONMENT, folder, Duration.ofMinutes(12));

        assertThat(shell.said()).as("errors of the shell").isEmpty();
        commands.assertOutputsIn(folder);
        return commands;
    }
}
