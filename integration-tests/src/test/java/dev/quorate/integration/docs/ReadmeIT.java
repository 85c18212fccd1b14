package dev.quorate.integration.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.Quick;
import dev.quorate.integration.process.DevPorts;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs all {@link ReadmeCommands} in order, in one shell, in an empty folder, with the jars of this build. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@ExtendWith(DevPorts.class)
@Quick
final class ReadmeIT {
    private static final Path REPOSITORY = Path.of(System.getProperty("repository"));
    /** The jars exist, so the launcher need not build them. */
    private static final Map<String, String> ENVIRONMENT =
            Map.of("KVCTL_BUILD", "never", "KVNODE_BUILD", "never", "KVNODE_HEAP", "192m");

    @TempDir
    private Path folder;

    @AfterEach
    void nothingIsLeftRunning() throws Exception {
        Path kvctl = folder.resolve("kvctl");
        if (Files.isSymbolicLink(kvctl)) {
            Programs.run(List.of("./kvctl", "dev", "down", "--wipe"), ENVIRONMENT, folder, Duration.ofMinutes(1));
            Files.delete(kvctl);
        }
    }

    @Test
    void everyCommandDoesWhatTheReadmeShows() throws Exception {
        ReadmeCommands commands = ReadmeCommands.all();
        assertThat(commands.steps()).as("commands in the README").hasSizeGreaterThan(10);
        assertThat(REPOSITORY.resolve("cli/target/kvctl.classpath"))
                .as("class path from './mvnw package'; run this test with 'verify'")
                .exists();
        Files.createSymbolicLink(folder.resolve("kvctl"), REPOSITORY.resolve("kvctl"));

        Ended shell = Programs.run(
                List.of("sh", "-c", commands.script("./kvctl")), ENVIRONMENT, folder, Duration.ofMinutes(4));

        assertThat(shell.said()).as("errors of the shell").isEmpty();
        commands.assertOutputsIn(folder);
    }
}
