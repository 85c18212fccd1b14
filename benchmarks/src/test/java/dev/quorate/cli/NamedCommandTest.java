package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A command that is built alone does and says the same as in the whole tree. */
class NamedCommandTest {
    private static final WholeTree WHOLE_TREE = new WholeTree(Path.of(""));

    private static Run kvctl(String... arguments) {
        return Run.in(Path.of(""), terminal -> Kvctl.run(terminal, arguments));
    }

    static List<String> commands() {
        List<String> names = new ArrayList<>();
        collect("", WHOLE_TREE.root(), names);
        return names;
    }

    private static void collect(String above, CommandLine line, List<String> names) {
        line.getSubcommands().forEach((name, command) -> {
            names.add(above + name);
            collect(above + name + " ", command, names);
        });
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyCommandShowsTheSameHelp(String command) {
        assertSameHelp(command + " --help");
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("commands")
    void optionsBeforeTheCommandDoNotChangeThat(String command) {
        assertSameHelp("-o json " + command + " -h");
        assertSameHelp("--help " + command);
    }

    private static void assertSameHelp(String arguments) {
        Run expected = WHOLE_TREE.run(arguments);
        assertThat(expected.out()).startsWith("Usage: kvctl ");
        assertThat(kvctl(arguments.split(" "))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "gte hello",
                "--endponts a get hello",
                "get --bukcet x hello",
                "get",
                "get -k",
                "cluster",
                "cluster statsu",
                "cluster --hepl status",
                "cluster ring status",
                "-e get --timeout never put a b",
                "-V get",
                "sim --seeds 0",
                "key wher",
                "help"
            })
    void mistakesGetTheSameAnswer(String arguments) {
        Run expected = WHOLE_TREE.run(arguments);
        assertThat(expected.out() + expected.err()).isNotEmpty();
        assertThat(kvctl(arguments.split(" "))).isEqualTo(expected);
    }

    @Test
    void onlyTheNamedCommandIsBuilt() {
        Run.in(Path.of(""), terminal -> {
            assertThat(Kvctl.namedCommand(terminal, "-e", "host:1", "get", "--", "put"))
                    .isPresent();
            CommandLine root = Kvctl.namedCommand(terminal, "-o", "json", "cluster", "status")
                    .orElseThrow();
            assertThat(root.getSubcommands()).containsOnlyKeys("cluster");
            assertThat(root.getSubcommands().get("cluster").getSubcommands()).containsOnlyKeys("status");
            return 0;
        });
    }

    @Test
    void completionKnowsAllCommands() {
        assertThat(kvctl("completion", "bash").out()).contains("inspect", "disturb", "throttle", "gossip", "overload");
    }

    /** Here, because only this module has the tools on its class path. */
    @Test
    void everyCommandIsInOneSectionOfTheHelp() {
        assertThat(HelpSections.SECTIONS)
                .flatExtracting(HelpSections.Section::commands)
                .containsExactlyInAnyOrderElementsOf(
                        WHOLE_TREE.root().getSubcommands().keySet());
    }

    @Test
    void helpListsTheTools() {
        assertThat(kvctl("--help").out())
                .containsSubsequence("  ping ", "  bench ", "  sim ", "  completion ", "  version ");
    }
}
