package dev.quorate.integration.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.KvctlModel;
import dev.quorate.server.app.Kvnode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The subcommands and options of kvctl and kvnode that the README and the docs name are those that {@code --help} lists. */
final class DocumentedCommandsIT {
    private static final Path REPOSITORY = Path.of(System.getProperty("repository"));
    /** In backticks, on an indented line or after a prompt; without its comment. */
    private static final Pattern COMMAND =
            Pattern.compile("(?m)(?:`|^ {4,}|^\\$ )(?:\\./|bin/)?(kv(?:ctl|node) [^`#\\n]+)");

    private static final Map<String, CommandLine> PROGRAMS =
            Map.of("kvctl", KvctlModel.allCommands(), "kvnode", new CommandLine(new Kvnode()));

    @Test
    void everyCommandAndOptionExists() throws Exception {
        SortedSet<String> lines = documentedCommands();
        assertThat(lines).hasSizeGreaterThan(50);
        for (String line : lines) {
            assertThat(unknownWords(line)).as(line).isEmpty();
        }
    }

    @Test
    void misspeltCommandsAndOptionsAreFound() {
        assertThat(unknownWords("kvctl -e a:7400 cluster state")).containsExactly("state");
        assertThat(unknownWords("kvctl cluster commit --wai")).containsExactly("--wai");
        assertThat(unknownWords("kvctl bench --transport pipeline restar")).containsExactly("restar");
    }

    private static SortedSet<String> documentedCommands() throws IOException {
        SortedSet<String> lines = new TreeSet<>();
        try (Stream<Path> docs = Files.walk(REPOSITORY.resolve("docs"))) {
            for (Path page : Stream.concat(docs, Stream.of(REPOSITORY.resolve("README.md")))
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList()) {
                COMMAND.matcher(Files.readString(page))
                        .results()
                        .forEach(found -> lines.add(found.group(1).strip()));
            }
        }
        return lines;
    }

    private static List<String> unknownWords(String line) {
        // What follows -- is another program.
        List<String> words = List.of(line.replaceFirst(" -- .*", "").split(" +"));
        CommandLine command = PROGRAMS.get(words.get(0));
        List<String> unknown = new ArrayList<>();
        boolean isValue = false;
        for (String word : words.subList(1, words.size())) {
            boolean maybeCommand = !isValue;
            isValue = false;
            if (word.matches("--?[A-Za-z].*")) {
                OptionSpec option = command.getCommandSpec().optionsMap().get(word);
                if (option == null || option.hidden()) {
                    unknown.add(word);
                } else {
                    isValue = option.arity().min() > 0;
                }
            } else if (maybeCommand && !command.getSubcommands().isEmpty() && word.matches("[a-z][a-z-]*")) {
                CommandLine subcommand = command.getSubcommands().get(word);
                if (subcommand == null
                        || subcommand.getCommandSpec().usageMessage().hidden()) {
                    unknown.add(word);
                } else {
                    command = subcommand;
                }
            }
        }
        return unknown;
    }
}
