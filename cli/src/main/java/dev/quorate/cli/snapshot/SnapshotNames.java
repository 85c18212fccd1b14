package dev.quorate.cli.snapshot;

import dev.quorate.cli.terminal.CommandFailure;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The names of snapshots and of their nodes. */
final class SnapshotNames {
    static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";

    /** Puts n9 before n10. */
    static final Comparator<String> BY_NUMBER =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    private SnapshotNames() {}

    static void check(String name) {
        CommandFailure.require(
                name.matches(NAME),
                "the name '" + name + "' is not a letter or digit, and up to 63 of A-Z a-z 0-9 . _ -");
    }

    static <T> SortedMap<String, T> byNode() {
        return new TreeMap<>(BY_NUMBER);
    }

    /** An indented line for each node, to follow a sentence. */
    static String lines(Map<String, String> problems) {
        return problems.entrySet().stream()
                .map(problem -> "\n  " + problem.getKey() + ": " + problem.getValue())
                .collect(Collectors.joining());
    }
}
