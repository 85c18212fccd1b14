package dev.quorate.cli.key;

import dev.quorate.cli.rows.TransactionFile;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Key;
import dev.quorate.proto.kv.v1.TransactWriteRequest.Action;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of {@code kvctl txn} that make actions: one for each key, in the order of first mention. */
final class ActionArguments {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--put",
            paramLabel = "KEY=VALUE",
            description =
                    "Write the key. VALUE is text, @FILE, or - for standard input. A key with = needs a file of actions.")
    private List<String> puts = new ArrayList<>();

    @Option(names = "--del", paramLabel = "KEY", description = "Delete the key.")
    private List<String> deletes = new ArrayList<>();

    @Option(names = "--incr", paramLabel = "KEY=AMOUNT", description = "Add to the number of the key.")
    private List<String> increments = new ArrayList<>();

    @Option(names = "--if-absent", paramLabel = "KEY", description = "Only if the key has no value.")
    private List<String> absent = new ArrayList<>();

    @Option(names = "--if-present", paramLabel = "KEY", description = "Only if the key has a value.")
    private List<String> present = new ArrayList<>();

    @Option(
            names = "--if-version",
            paramLabel = "KEY=VERSION",
            description = "Only if the key has this version, as get prints it; 0 means absent.")
    private List<String> versions = new ArrayList<>();

    @Option(
            names = "--if-value",
            paramLabel = "KEY=VALUE",
            description = "Only if the key has exactly this value, which is given as for --put.")
    private List<String> expectedValues = new ArrayList<>();

    @Option(
            names = "--at-least",
            paramLabel = "KEY=NUMBER",
            description = "Only if the number of the key is at least this after its --incr.")
    private List<String> lowest = new ArrayList<>();

    @Option(
            names = "--at-most",
            paramLabel = "KEY=NUMBER",
            description = "Only if the number of the key is at most this after its --incr.")
    private List<String> highest = new ArrayList<>();

    @Option(
            names = "--keep-ttl",
            paramLabel = "KEY",
            description = "Let the --put of the key keep its present expiry, or its lack of one.")
    private List<String> keptTtls = new ArrayList<>();

    List<Action> actions(String bucket, Function<String, Key> keys, ValueReader values) {
        Map<String, Iterator<String>> arguments = Map.ofEntries(
                Map.entry("--put", puts.iterator()),
                Map.entry("--del", deletes.iterator()),
                Map.entry("--incr", increments.iterator()),
                Map.entry("--if-absent", absent.iterator()),
                Map.entry("--if-present", present.iterator()),
                Map.entry("--if-version", versions.iterator()),
                Map.entry("--if-value", expectedValues.iterator()),
                Map.entry("--at-least", lowest.iterator()),
                Map.entry("--at-most", highest.iterator()),
                Map.entry("--keep-ttl", keptTtls.iterator()));
        Map<Key, Action.Builder> actions = new LinkedHashMap<>();
        for (ArgSpec matched : command.commandLine().getParseResult().matchedArgs()) {
            String option = matched instanceof OptionSpec named ? named.longestName() : "";
            Iterator<String> ofOption = arguments.get(option);
            if (ofOption == null) {
                continue;
            }
            String argument = ofOption.next();
            int end = matched.paramLabel().contains("=")
                    ? endOfKey(option, matched.paramLabel(), argument)
                    : argument.length();
            Key key = keys.apply(argument.substring(0, end));
            Action.Builder action = actions.computeIfAbsent(
                    key, first -> Action.newBuilder().setBucket(bucket).setKey(key.bytes()));
            String taken = takenPart(option, action);
            if (taken != null) {
                throw mistake(
                        actions,
                        key,
                        option + " gives the key " + key + " a second " + taken + ", and it may have one");
            }
            apply(option, argument.substring(Math.min(end + 1, argument.length())), action, values);
        }
        actions.forEach((key, action) -> {
            if ((action.hasAtLeast() || action.hasAtMost()) && !action.hasIncrement()) {
                throw mistake(
                        actions,
                        key,
                        "the key " + key + " has --at-least or --at-most, which need an --incr of the same key");
            }
            if (action.getKeepTtl() && !action.hasPut()) {
                throw mistake(actions, key, "the key " + key + " has --keep-ttl, which needs a --put of the same key");
            }
        });
        return actions.values().stream().map(Action.Builder::build).toList();
    }

    /** What the option would overwrite in the action; null if nothing. */
    private static @Nullable String takenPart(String option, Action.Builder action) {
        return switch (option) {
            case "--put", "--del", "--incr" ->
                action.getChangeCase() != Action.ChangeCase.CHANGE_NOT_SET ? "change" : null;
            case "--at-least" -> action.hasAtLeast() ? "lower bound" : null;
            case "--at-most" -> action.hasAtMost() ? "upper bound" : null;
            case "--keep-ttl" -> null;
            default -> action.getConditionCase() != Action.ConditionCase.CONDITION_NOT_SET ? "condition" : null;
        };
    }

    private static CommandFailure mistake(Map<Key, Action.Builder> actions, Key key, String problem) {
        return CommandFailure.usage(
                "action " + List.copyOf(actions.keySet()).indexOf(key) + ": " + problem + "; nothing was written");
    }

    /** A value may have any character, and a number has no equals sign. */
    private static int endOfKey(String option, String form, String argument) {
        int end = form.equals("KEY=VALUE") ? argument.indexOf('=') : argument.lastIndexOf('=');
        CommandFailure.require(end >= 0, option + " takes " + form + ", not '" + argument + "'; nothing was written");
        return end;
    }

    private static void apply(String option, String operand, Action.Builder action, ValueReader values) {
        switch (option) {
            case "--put" -> action.setPut(values.value(operand));
            case "--del" -> action.setDelete(true);
            case "--incr" -> action.setIncrement(number(option, operand, Long.MIN_VALUE));
            case "--if-absent" -> action.setIfVersion(0);
            case "--if-present" -> action.setIfPresent(true);
            case "--if-value" -> action.setIfValue(values.value(operand));
            case "--at-least" -> action.setAtLeast(number(option, operand, Long.MIN_VALUE));
            case "--at-most" -> action.setAtMost(number(option, operand, Long.MIN_VALUE));
            case "--keep-ttl" -> action.setKeepTtl(true);
            default -> action.setIfVersion(number(option, operand, 0));
        }
    }

    private static long number(String option, String text, long min) {
        return TransactionFile.wholeNumber(text, min)
                .orElseThrow(() -> CommandFailure.usage(option + " needs a whole number from " + min + " to "
                        + Long.MAX_VALUE + " after the =, not '" + text + "'; nothing was written"));
    }
}
