package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HelpSectionsTest {
    private static String kvctl(String... arguments) {
        return Run.of(Path.of(""), Map.of(), "", arguments).out();
    }

    @Test
    void theHelpListsTheCommandsByTaskBeforeTheOptions() {
        assertThat(kvctl("--help"))
                .startsWith("Usage: kvctl [OPTIONS] COMMAND\n")
                .containsSubsequence(
                        "\nRead and write keys:\n  get         Read the value of a key.\n",
                        "\nSave and restore data:\n  backup ",
                        "\nOptions:\n",
                        "--endpoints",
                        "\nStart here:\n")
                .doesNotContain("Commands:");
    }

    @Test
    void everyCommandIsListedOnce() {
        List<String> listed = kvctl("--help")
                .split("\nOptions:\n", 2)[0]
                .lines()
                .filter(line -> line.matches("  [a-z].*"))
                .map(line -> line.strip().split(" ", 2)[0])
                .toList();

        assertThat(listed)
                .containsExactlyInAnyOrderElementsOf(CommandNamesTest.COMMANDS.stream()
                        .filter(command -> command.parent().parent() == null)
                        .map(command -> command.name())
                        .toList());
    }

    @Test
    void aGroupKeepsItsOwnList() {
        assertThat(kvctl("bucket", "--help")).contains("\nCommands:\n", "\n  create ");
    }
}
