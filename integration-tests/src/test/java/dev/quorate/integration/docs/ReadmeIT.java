package dev.quorate.integration.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.integration.process.ClassArchive;
import dev.quorate.integration.process.DevPorts;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.PassingFailures;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.sdk.PythonEnvironment;
import dev.quorate.testing.Patience;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link ReadmeCommands} in order, in an empty folder, with the launchers and jars of this build. */
@ExtendWith(DevPorts.class)
@Timeout(value = 1, unit = TimeUnit.HOURS)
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
    @Order(1)
    void aNodeIsKilledAndCatchesUpAfterItsRestart() throws Exception {
        assertThat(runUntil(BLOCKS_UNTIL_THE_RESTART).steps())
                .extracting(ReadmeCommands.Step::command)
                .containsSubsequence("./kvctl dev kill 2", "./kvctl dev start 2", "./kvctl hints wait");
    }

    @Test
    @Order(2)
    void theProgramKeepsACartAndReadsAPartitionInOrder(@TempDir Path first) throws Exception {
        Path python = PythonEnvironment.withSdk(first);
        if (blocksRun == 0) {
            runUntil(1);
        }
        String readme = Files.readString(REPOSITORY.resolve("README.md"));
        String section = readme.substring(readme.indexOf("## From a program"), readme.indexOf("## How it works"));
        for (String command : matches("(?m)^    \\./kvctl (.*)", section)) {
            Ended created = InProcessKvctl.run(folder, ENVIRONMENT, command.split(" "));
            assertThat(created.exitCode()).as("%s", created).isZero();
        }
        // Another program may have that port.
        String address = new ClusterFolder(folder.resolve(".quorate/dev"))
                .read()
                .orElseThrow()
                .nodes()
                .get(0)
                .clientAddress();
        String program = String.join("", matches("(?s)```python\n(.*?)```", section));
        Files.writeString(first.resolve("cart.py"), program.replace("127.0.0.1:7400", address));

        Ended ended = PassingFailures.outlastProgram(
                () -> Programs.run(List.of(python.toString(), "cart.py"), Map.of(), first, Patience.LIMIT));

        assertThat(ended.exitCode()).as("%s", ended).isZero();
        assertThat(ended.out()).matches(".*book.*\n.*2.*goodbye.*\n.*1.*hello.*\n");
    }

    private static List<String> matches(String expression, String text) {
        return Pattern.compile(expression)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Goes on where the tests before have ended, or else begins at the top. */
    @Test
    @Order(3)
    void everyOtherCommandDoesWhatTheTourShows() throws Exception {
        ClassArchive.makeThoseOfTheLaunchers();

        assertThat(runUntil(Integer.MAX_VALUE).steps()).hasSizeGreaterThan(10);
    }

    private static ReadmeCommands runUntil(int blockExclusive) throws Exception {
        ReadmeCommands commands = ReadmeCommands.ofBlocks(blocksRun, blockExclusive);
        blocksRun = blockExclusive;

        Ended shell = Programs.run(
                List.of("sh", "-c", commands.script("./kvctl")), ENVIRONMENT, folder, Patience.LIMIT.multipliedBy(8));

        assertThat(shell.said()).as("errors of the shell").isEmpty();
        commands.assertOutputsIn(folder);
        return commands;
    }
}
