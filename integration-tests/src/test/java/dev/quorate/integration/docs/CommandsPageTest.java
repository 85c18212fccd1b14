package dev.quorate.integration.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.KvctlModel;
import dev.quorate.server.app.Kvnode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The pages of commands follow the help of both programs, which only this module has on one class path. */
final class CommandsPageTest {
    private static final String MARK = "<!-- The rest is generated from the commands' help. -->\n";

    private final CommandLine kvctl = KvctlModel.allCommands();

    @Test
    void theReferenceHasTheCommandsForUsers() throws IOException {
        assertEndsWith(
                "../docs/reference/commands.md",
                CommandsPage.of(kvctl, "kvctl bench", "kvctl sim") + CommandsPage.of(new CommandLine(new Kvnode())));
    }

    @Test
    void benchmarksAndSimulationsHaveAPageOfTheirOwn() throws IOException {
        assertEndsWith(
                "../docs/internals/bench-and-sim.md",
                CommandsPage.of(kvctl.getSubcommands().get("bench"))
                        + CommandsPage.of(kvctl.getSubcommands().get("sim")));
    }

    private static void assertEndsWith(String file, String generated) throws IOException {
        String page = Files.readString(Path.of(file));
        assertThat(page).contains(MARK);
        GeneratedPage.assertCurrent(Path.of(file), page.substring(0, page.indexOf(MARK)) + MARK + generated);
    }
}
