package dev.quorate.cli;

import dev.quorate.cli.terminal.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The other names of commands, and the suggestions for a word that names none. Both follow from the names in the tree, so a new command declares nothing. */
final class CommandNames {
    private static final Map<String, String> SYNONYMS =
            Map.of("ls", "list", "list", "ls", "rm", "remove", "remove", "rm");

    /** Words that users try for each other. They are only suggested, because their commands may differ in what they destroy. */
    private static final List<Set<String>> RELATED = List.of(
            Set.of("rm", "remove", "del", "delete", "drop"),
            Set.of("ls", "list", "status", "show", "members", "scan"),
            Set.of("add", "create", "new"));

    /** Up to this length, two wrong letters make another word. */
    private static final int SHORT_WORD = 5;

    private CommandNames() {}

    static boolean areSynonyms(String name, String word) {
        return word.equals(SYNONYMS.get(name));
    }

    /** Gives all commands below this one their other name, unless a command beside them has it. */
    static void addSynonyms(CommandLine parent) {
        for (CommandSpec command : below(parent.getCommandSpec())) {
            String synonym = SYNONYMS.get(command.name());
            if (synonym != null && !parent.getSubcommands().containsKey(synonym)) {
                command.aliases(synonym);
            }
            addSynonyms(command.commandLine());
        }
    }

    /**
     * The first word that stands in place of a command and names none; null if there is no such word. The parser passes over it, and may take a later
     * argument for a command: in {@code bucket craete carts --type set}, it fails in {@code bucket set}.
     */
    static @Nullable CommandFailure unknownCommand(CommandLine failed) {
        CommandFailure earlier = failed.getParent() == null ? null : unknownCommand(failed.getParent());
        List<String> unmatched = failed.getUnmatchedArguments();
        if (earlier != null
                || failed.getSubcommands().isEmpty()
                || unmatched.isEmpty()
                || unmatched.get(0).startsWith("-")) {
            return earlier;
        }
        CommandSpec parent = failed.getCommandSpec();
        return CommandFailure.usage(
                "'" + unmatched.get(0) + "' is not a command of " + parent.qualifiedName(),
                suggestion(parent, unmatched.get(0)) + "\nsee '" + parent.qualifiedName() + " --help'");
    }

    /** The next step after a word that is none of the parent's commands. */
    static String suggestion(CommandSpec parent, String word) {
        String typed = word.toLowerCase(Locale.ROOT);
        List<CommandSpec> meant = new ArrayList<>();
        for (CommandSpec command : visibleBelow(parent)) {
            if (command.names().stream().anyMatch(name -> resembles(typed, name))) {
                meant.add(command);
            }
            // As in 'kvctl status', which lacks a word.
            visibleBelow(command).stream()
                    .filter(nested -> nested.names().contains(typed))
                    .forEach(meant::add);
        }
        return meant.isEmpty()
                ? visibleBelow(parent).stream()
                        .map(CommandSpec::name)
                        .collect(Collectors.joining(", ", "the commands of " + parent.qualifiedName() + " are ", ""))
                : meant.stream()
                        .map(command -> "'" + command.qualifiedName() + "'")
                        .collect(Collectors.joining(" or ", "did you mean ", "?"));
    }

    private static List<CommandSpec> below(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .toList();
    }

    private static List<CommandSpec> visibleBelow(CommandSpec parent) {
        return below(parent).stream()
                .filter(command -> !command.usageMessage().hidden())
                .toList();
    }

    private static boolean resembles(String typed, String name) {
        return (typed.length() > 1 && name.startsWith(typed))
                || RELATED.stream().anyMatch(words -> words.contains(typed) && words.contains(name))
                || isWithinEdits(typed, name, name.length() <= SHORT_WORD ? 1 : 2);
    }

    /** An edit adds, removes or replaces a letter, or swaps two. */
    private static boolean isWithinEdits(String a, String b, int edits) {
        if (a.isEmpty() || b.isEmpty()) {
            return a.length() + b.length() <= edits;
        }
        if (a.charAt(0) == b.charAt(0)) {
            return isWithinEdits(a.substring(1), b.substring(1), edits);
        }
        boolean swapped = a.length() > 1 && b.length() > 1 && a.charAt(0) == b.charAt(1) && a.charAt(1) == b.charAt(0);
        return edits > 0
                && (isWithinEdits(a.substring(1), b, edits - 1)
                        || isWithinEdits(a, b.substring(1), edits - 1)
                        || isWithinEdits(a.substring(1), b.substring(1), edits - 1)
                        || (swapped && isWithinEdits(a.substring(2), b.substring(2), edits - 1)));
    }
}
