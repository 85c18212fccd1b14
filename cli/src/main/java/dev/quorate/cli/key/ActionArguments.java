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

    List<Action> actions(String bucket, Function<String, Key> keys, ValueReader values) {
        Map<String, Iterator<String>> arguments = Map.of(
                "--put",
                puts.iterator(),
                "--del",
                deletes.iterator(),
                "--incr",
                increments.iterator(),
                "--if-absent",
                absent.iterator(),
                "--if-present",
                present.iterator(),
                "--if-version",
                versions.iterator());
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
            boolean isCondition = option.startsWith("--if-");
            CommandFailure.require(
                    isCondition
                            ? action.getConditionCase() == Action.ConditionCase.CONDITION_NOT_SET
                            : action.getChangeCase() == Action.ChangeCase.CHANGE_NOT_SET,
                    "action " + List.copyOf(actions.keySet()).indexOf(key) + ": " + option + " gives the key " + key
                            + " a second " + (isCondition ? "condition" : "change")
                            + ", and it may have one; nothing was written");
            apply(option, argument.substring(Math.min(end + 1, argument.length())), action, values);
        }
        return actions.values().stream().map(Action.Builder::build).toList();
    }

    /** A value may have any character, and a number has no equals sign. */
    private static int endOfKey(String option, String form, String argument) {
        int end = option.equals("--put") ? argument.indexOf('=') : argument.lastIndexOf('=');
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
            default -> action.setIfVersion(number(option, operand, 0));
        }
    }

    private static long number(String option, String text, long min) {
        return TransactionFile.wholeNumber(text, min)
                .orElseThrow(() -> CommandFailure.usage(option + " needs a whole number from " + min + " to "
                        + Long.MAX_VALUE + " after the =, not '" + text + "'; nothing was written"));
    }
}
