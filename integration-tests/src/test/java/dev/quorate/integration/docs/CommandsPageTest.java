package dev.quorate.integration.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.KvctlModel;
import dev.quorate.server.app.Kvnode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** {@code docs/reference/commands.md} follows the help of both programs, which only this module has on one class path. */
final class CommandsPageTest {
    private static final Path PAGE = Path.of("../docs/reference/commands.md");
    private static final String MARK = "<!-- The rest is generated from the commands' help. -->\n";

    @Test
    void thePageHasAllCommands() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(page).contains(MARK);
        String current = page.substring(0, page.indexOf(MARK))
                + MARK
                + CommandsPage.of(KvctlModel.allCommands())
                + CommandsPage.of(new CommandLine(new Kvnode()));
        GeneratedPage.assertCurrent(PAGE, current);
    }
}
