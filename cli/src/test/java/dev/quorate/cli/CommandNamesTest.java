package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.terminal.Terminal;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class CommandNamesTest {
    private static final PrintStream NOWHERE =
            new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
    private static final Terminal TERMINAL =
            new Terminal(InputStream.nullInputStream(), NOWHERE, NOWHERE, Map.of(), Path.of(""), false);
    static final List<CommandSpec> COMMANDS = below(Kvctl.allCommands(TERMINAL)).toList();

    private static Stream<CommandSpec> below(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct()
                .flatMap(command -> Stream.concat(Stream.of(command.getCommandSpec()), below(command)));
    }

    private static Run kvctl(String line) {
        return Run.of(Path.of(""), Map.of(), "", line.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"ls, list", "remove, rm"})
    void whereOneNameWorksTheOtherDoesTheSame(String one, String other) {
        List<CommandSpec> commands = COMMANDS.stream()
                .filter(command -> List.of(one, other).contains(command.name()))
                .toList();

        assertThat(commands).hasSizeGreaterThan(2).allSatisfy(command -> {
            String parent = command.parent().qualifiedName().substring("kvctl ".length());
            Run help = kvctl(parent + " " + one + " --help");

            assertThat(command.names()).containsExactlyInAnyOrder(one, other);
            assertThat(help.out()).startsWith("Usage: " + command.qualifiedName() + " ");
            assertThat(kvctl(parent + " " + other + " --help")).isEqualTo(help);
            for (String name : command.names()) {
                assertThat(Kvctl.namedCommand(TERMINAL, (parent + " " + name + " --help").split(" ")))
                        .as("%s is built without the whole tree", name)
                        .isPresent();
            }
        });
    }

    @Test
    void aCommandOfItsOwnKeepsItsName() {
        CommandLine list = new CommandLine(CommandSpec.create());
        CommandLine root = new CommandLine(CommandSpec.create())
                .addSubcommand("ls", CommandSpec.create())
                .addSubcommand("list", list);

        CommandNames.addSynonyms(root);

        assertThat(root.getSubcommands().get("list")).isSameAs(list);
    }

    @Test
    void everyCommandIsSuggestedAfterASlipOfTheFingers() {
        assertThat(COMMANDS).allSatisfy(command -> {
            String name = command.name();
            String swapped = name.substring(1, 2) + name.charAt(0) + name.substring(2);
            for (String typed : List.of(swapped, name + "s", name.substring(1), "x" + name.substring(1))) {
                assertThat(CommandNames.suggestion(command.parent(), typed))
                        .contains("'" + command.qualifiedName() + "'");
            }
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "bucket lst | did you mean 'kvctl bucket ls'?",
                "bucket craete carts --type set | did you mean 'kvctl bucket create'?",
                "bucket rm carts | did you mean 'kvctl bucket drop'?",
                "-o json user create shop | did you mean 'kvctl user add'?",
                "link list | did you mean 'kvctl link status'?",
                "cluster STAT | did you mean 'kvctl cluster status'?",
                "buckets ls | did you mean 'kvctl bucket'?",
                "transfers | did you mean 'kvctl cluster transfers'?",
                "node frobnicate | the commands of kvctl node are status, compact"
            })
    @Tag("full")
    void aWordThatNamesNoCommandGetsASuggestion(String line, String suggestion) {
        Run run = kvctl(line);

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("\nnext: " + suggestion + "\n");
    }
}
