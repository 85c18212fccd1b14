package dev.quorate.integration.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes picocli's model of a program as Markdown, with a section for each command. An inherited option stands only where it is declared. */
final class CommandsPage {
    /** In a footer, the indented lines are examples. */
    private static final Pattern EXAMPLES = Pattern.compile("(?m)(?:^ +.*\n)+");

    private final StringBuilder page = new StringBuilder();
    private final List<String> elsewhere;

    private CommandsPage(List<String> elsewhere) {
        this.elsewhere = elsewhere;
    }

    /** @param elsewhere the qualified names of the commands that another page describes */
    static String of(CommandLine program, String... elsewhere) {
        CommandsPage writer = new CommandsPage(List.of(elsewhere));
        writer.section(program.getCommandSpec(), 2);
        return writer.page.toString();
    }

    private void section(CommandSpec command, int depth) {
        List<CommandSpec> subcommands = command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(subcommand -> !subcommand.usageMessage().hidden())
                .filter(subcommand -> !elsewhere.contains(subcommand.qualifiedName()))
                .toList();
        List<ArgSpec> arguments = new ArrayList<>(command.positionalParameters());
        command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .forEach(arguments::add);
        arguments.removeIf(argument -> argument.hidden() || argument.inherited());

        block("#".repeat(depth) + " " + command.qualifiedName());
        block(escaped(expanded(command.usageMessage().description())));
        if (arguments.stream().anyMatch(argument -> argument.isPositional() || isRequired(argument))) {
            code(synopsis(command, arguments));
        }
        table("|Command|Purpose|", subcommands.stream().map(CommandsPage::row).toList());
        table("|Argument|Meaning|", arguments.stream().map(CommandsPage::row).toList());
        footer(expanded(command.usageMessage().footer()) + "\n");
        subcommands.forEach(subcommand -> section(subcommand, depth + 1));
    }

    /** A member of a group may be one of several alternatives. */
    private static boolean isRequired(ArgSpec argument) {
        return argument.required() && argument.group() == null;
    }

    private static String synopsis(CommandSpec command, List<ArgSpec> arguments) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        for (ArgSpec argument : arguments) {
            if (isRequired(argument)) {
                words.add(usage(argument));
            } else if (argument.isPositional()) {
                words.add("[" + usage(argument) + "]");
            }
        }
        return String.join(" ", words) + " [OPTIONS]";
    }

    private static String usage(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
        }
        String name = option.negatable() ? mainName(option).replaceFirst("^--(no-)?", "--[no-]") : mainName(option);
        if (option.arity().max() == 0) {
            return name;
        }
        String value = option.paramLabel() + (option.splitRegex().isEmpty() ? "" : option.splitRegex() + "...");
        return name + " " + (option.arity().min() == 0 ? "[" + value + "]" : value);
    }

    /** The first long name. Later ones are other words for it. */
    private static String mainName(OptionSpec option) {
        return Stream.of(option.names())
                .filter(name -> name.startsWith("--"))
                .findFirst()
                .orElseGet(option::longestName);
    }

    private static List<String> row(ArgSpec argument) {
        List<String> forms = new ArrayList<>(List.of(usage(argument)));
        if (argument instanceof OptionSpec option) {
            Stream.of(option.names())
                    .filter(name -> !name.equals(mainName(option)))
                    .forEach(name -> forms.add(name.startsWith("--") ? forms.size() : 0, name));
        }
        return List.of("`" + String.join("`, `", forms) + "`", escaped(expanded(argument.description())));
    }

    private static List<String> row(CommandSpec command) {
        String firstSentence = expanded(command.usageMessage().description()).split("(?<=\\.)\\s", 2)[0];
        return List.of("[`" + command.name() + "`](#" + command.qualifiedName("-") + ")", escaped(firstSentence));
    }

    private void footer(String text) {
        int from = 0;
        for (var examples : EXAMPLES.matcher(text).results().toList()) {
            block(escaped(text.substring(from, examples.start())));
            code(examples.group().stripTrailing().stripIndent());
            from = examples.end();
        }
        block(escaped(text.substring(from)));
    }

    private void table(String head, List<List<String>> rows) {
        if (!rows.isEmpty()) {
            block(head + "\n|---|---|");
            for (List<String> row : rows) {
                row.forEach(
                        cell -> page.append('|').append(cell.replace("|", "\\|").replace('\n', ' ')));
                page.append("|\n");
            }
        }
    }

    private void code(String lines) {
        block("```text\n" + lines + "\n```");
    }

    private void block(String text) {
        if (!text.isBlank()) {
            page.append('\n').append(text.strip()).append('\n');
        }
    }

    /** Picocli treats each line of help as a format string. */
    private static String expanded(String[] lines) {
        return String.join("\n", lines).replace("%n", "\n").replace("%%", "%");
    }

    private static String escaped(String text) {
        return text.replaceAll("[*<\\\\]", "\\\\$0");
    }
}
